<script lang="ts">
  import Download from '@lucide/svelte/icons/download';
  import { maxUserFileBytes, type CheckedFile } from '../../shared/model/checked-file.ts';
  import type { LabRequest } from '../../shared/model/request.ts';
  import type { RecipeCard } from '../../shared/model/recipe-card.ts';
  import { toBase64 } from '../lib/base64.ts';
  import { getShell } from '../lib/shell.svelte.ts';
  import { words } from '../lib/words.ts';
  import Button from '../parts/button.svelte';
  import { isRecipeFile, openRecipeFile } from '../recipes/open-folder.ts';
  import { openWalkthrough } from '../walkthrough/open-file.ts';

  /**
   * The button on the home page that imports a file. A lab file opens the deploy dialog, a recipe opens its review, and
   * a walkthrough is started.
   */
  interface Props {
    /** Opens the deploy dialog, filled in from the file. */
    onOpenDeployDialog: (recipe: RecipeCard, request: Partial<LabRequest>, lead: string) => void;
    /** Called with a file that cannot be deployed as it is, and with null when another file is chosen. */
    onRefused: (file: { readonly name: string; readonly checked: CheckedFile } | null) => void;
    /** Runs `work`, and shows its error under that title. */
    runReportingErrors: (title: string, work: () => Promise<void>) => Promise<void>;
  }
  let { onOpenDeployDialog, onRefused, runReportingErrors }: Props = $props();
  const shell = getShell();
  let fileInput = $state<HTMLInputElement | null>(null);

  /** Has the backend identify and validate the file, and opens the dialog for its kind. Experiments are refused. */
  async function checkAndOpenFile(file: File): Promise<void> {
    if (isRecipeFile(file)) return openRecipeFile(shell, file);
    if (file.size > maxUserFileBytes) throw new Error(words.home.fileTooLarge(maxUserFileBytes / 1024));
    const content = toBase64(new Uint8Array(await file.arrayBuffer()));
    const path = shell.desktop?.pathOf(file) ?? '';
    const checked = await shell.client.call('file.check', {
      content,
      fileName: file.name,
      ...(path === '' ? {} : { path }),
    });
    // Opening a walkthrough also shows its validation errors.
    if (checked.kind === 'walkthrough') return openWalkthrough(shell, { file, handle: null });
    const { lab: deployRequest, problems } = checked;
    const isValid = problems.length === 0;
    if (checked.kind === 'experiment' && isValid) throw new Error(words.home.fileIsExperiment);
    if (deployRequest === null || !isValid) return onRefused({ name: file.name, checked });
    const hasUserDeclinedRecipe = !(await ensureRecipeListed(deployRequest));
    if (hasUserDeclinedRecipe) return;
    const recipe = shell.stores.recipe(deployRequest.recipe);
    if (recipe === undefined) return onRefused({ name: file.name, checked });
    onOpenDeployDialog(recipe, deployRequest, [words.options.filledFromFile(file.name), ...checked.notes].join(' '));
  }

  /**
   * Makes sure that the lab file's recipe is in the list of recipes. A lab file names a recipe folder by the hash of
   * its version. If that version is not listed, the user is asked to add it. Returns false if they decline.
   */
  async function ensureRecipeListed({
    recipe,
    recipeVersion: hash,
  }: NonNullable<CheckedFile['lab']>): Promise<boolean> {
    if (hash === undefined || hash === shell.stores.recipe(recipe)?.version?.hash) return true;
    if (!(await shell.recipeDialogs.review({ source: { hash }, purpose: 'add' }))) return false;
    await shell.stores.loadRecipes();
    return true;
  }

  async function onFileChosen(file: File | undefined): Promise<void> {
    if (file === undefined) return;
    await take(file);
    // Reset the input, so that choosing the same file again fires another change event.
    if (fileInput !== null) fileInput.value = '';
  }

  /** Imports a file, and reports any error. */
  export function take(file: File): Promise<void> {
    onRefused(null);
    return runReportingErrors(words.home.cannotImport(file.name), () => checkAndOpenFile(file));
  }

  /** Opens the file dialog. */
  export function pick(): void {
    fileInput?.click();
  }
</script>

<Button small kind="quiet" icon={Download} disabled={shell.stores.recipes === null} onclick={pick}>
  {words.home.importFile}
</Button>
<input
  bind:this={fileInput}
  type="file"
  hidden
  accept=".yaml,.yml,.json,.txt,.md"
  aria-hidden="true"
  tabindex="-1"
  onchange={(event) => void onFileChosen(event.currentTarget.files?.[0])}
/>
