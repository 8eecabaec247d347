<script lang="ts">
  import { shortenHash, type RecipeVersion } from '../../../shared/model/recipe-folder.ts';
  import { formatShellLine } from '../../../shared/text/shell-line.ts';
  import { formatTimeWithDay } from '../../lib/format.ts';
  import { getShell } from '../../lib/shell.svelte.ts';
  import { words as pageWords } from '../../lib/words.ts';
  import Button from '../../parts/button.svelte';
  import RichText from '../../parts/rich-text.svelte';
  import TypedCommand from '../../parts/typed-command.svelte';
  import { getLab } from '../lab-state.svelte.ts';
  import { labWords } from '../words.ts';
  import Facts, { type Fact } from './facts.svelte';
  import Section from './section.svelte';

  /**
   * The side panel's section on the version of the recipe folder that the lab uses: its hash, its last test, and
   * whether the folder has changed since.
   */
  interface Props {
    version: RecipeVersion;
  }
  let { version }: Props = $props();

  const shell = getShell();
  const lab = getLab();
  const words = labWords.creation.recipe;
  const { hash, origin, folder, test: lastTest } = $derived(version);
  const isUsersOwn = $derived(origin !== 'shipped');
  /** The note that the folder has changed since the deploy, or undefined if it has not. */
  const changeNote = $derived(lab.recipeNotes.changed);
  const hasFolderChanged = $derived(changeNote !== undefined);
  const hasOwnRecipeFailed = $derived(isUsersOwn && lastTest?.passed === false);
  const needsAttention = $derived(hasFolderChanged || hasOwnRecipeFailed);
  /**
   * The test needs the unchanged folder. A recipe with the origin `lab` is only known from the lab, and has no folder.
   */
  const canTestThisVersion = $derived(!hasFolderChanged && origin !== 'lab');
  const facts = $derived<readonly Fact[]>([
    { name: pageWords.recipe.version, value: shortenHash(hash) },
    ...(folder === undefined ? [] : [{ name: pageWords.recipe.folder, value: folder }]),
    ...(lastTest === undefined
      ? []
      : [
          {
            name: words.testLabel,
            value: words.testResult(
              pageWords.recipe.testResult(lastTest),
              lastTest.cases,
              formatTimeWithDay(lastTest.endedAt, lab.presentTime),
            ),
            plain: true,
          },
        ]),
    ...(lastTest?.failed.length
      ? [{ name: words.failedCasesLabel, value: lastTest.failed.join('; '), plain: true }]
      : []),
    ...(lastTest?.warnings.length
      ? [{ name: words.warningsLabel, value: lastTest.warnings.join(' '), plain: true }]
      : []),
  ]);
</script>

<Section
  title={words.title}
  note={hasFolderChanged ? words.changedSinceDeploy : shortenHash(hash)}
  startsCollapsed={!needsAttention}
>
  <div class="parts">
    {#if changeNote !== undefined}<p class="t12"><RichText text={changeNote} /></p>{/if}
    <Facts {facts} />
    {#if isUsersOwn && lastTest?.passed !== true}
      <p class="sub t12">{lastTest === undefined ? words.headlineUntested : words.headlineMayBeWrong}</p>
      {#if canTestThisVersion}
        <TypedCommand lines={[formatShellLine(['quorate', 'recipe', 'test', folder ?? lab.recipe?.kind ?? ''])]} />
      {/if}
    {/if}
    <div>
      <Button small onclick={() => void shell.recipeDialogs.review({ source: { hash }, purpose: 'show' })}>
        {pageWords.recipe.showFiles}
      </Button>
    </div>
  </div>
</Section>

<style>
  .parts {
    display: grid;
    grid-template-columns: minmax(0, 1fr);
    gap: 6px;
    overflow-wrap: anywhere;
  }
</style>
