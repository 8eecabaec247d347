import type { PaletteAction } from '../lib/actions.svelte.ts';
import { formatShortcut } from '../lib/keys.ts';
import { LabTasks } from '../lib/lab-tasks.ts';
import type { Shell } from '../lib/shell.svelte.ts';
import { themeChoices } from '../lib/theme.svelte.ts';
import { words } from '../lib/words.ts';
import { chooseRecipeFolder } from '../recipes/open-folder.ts';
import { confirmAndRemoveRecipe } from '../recipes/remove-recipe.ts';
import { buildResultsPaletteActions } from '../results/links.ts';
import { buildSnapshotPaletteActions } from '../snapshots/items.ts';
import type { LabSummary } from '../../shared/model/lab.ts';
import { isUserRecipe } from '../../shared/model/recipe-folder.ts';
import type { RecipeCard } from '../../shared/model/recipe-card.ts';
import { WalkthroughTasks } from '../walkthrough/walkthrough-tasks.ts';
import { buildLabDialogPaletteActions } from './lab-dialog-items.ts';
import { manualPages } from './manual/pages.ts';
import { buildManualSectionActions } from './manual/section-actions.ts';

/** The callbacks with which palette entries open the page's dialogs. */
export interface DialogOpeners {
  openDeployOptions(recipe: RecipeCard): void;
  openScript(lab: string): void;
  openDocuments(lab: string, recipe: RecipeCard): void;
  openImport(): void;
  openAddRemote(): void;
  openManual(page?: string, anchor?: string): void;
  openShortcuts(): void;
  openAbout(): void;
}

const { groups } = words.palette;

/**
 * Builds the command palette's entries that exist on all screens: for labs, recipes, help and the page itself. Screens
 * add their own. The order matters: if a search matches two entries equally well, the earlier one comes first.
 * @param openLab the lab whose screen is shown. It gets no navigation entries here, since its screen has its own
 */
export function buildGlobalPaletteActions(
  shell: Shell,
  dialogs: DialogOpeners,
  openLab: string | null,
): readonly PaletteAction[] {
  const tasks = new LabTasks(shell);
  const labs = shell.stores.labs ?? [];
  const engineAvailability = shell.canDeploy ? {} : { unavailableReason: words.engine.notFound };
  return [
    { id: 'home', group: groups.go, title: words.palette.goHome, run: () => shell.router.go({ page: 'home' }) },
    ...buildResultsPaletteActions(shell, openLab),
    ...labs.filter(({ name }) => name !== openLab).flatMap((lab) => buildNavigationActions(shell, lab)),
    ...(shell.stores.recipes ?? []).flatMap((recipe) => [
      {
        id: `deploy:${recipe.kind}`,
        group: groups.deploy,
        title: words.palette.deploy(recipe.title),
        ...engineAvailability,
        run: () => void shell.awaitOrShowError(tasks.deploy({ recipe: recipe.kind })),
      },
      {
        id: `options:${recipe.kind}`,
        group: groups.deploy,
        title: words.palette.deployOptions(recipe.title),
        ...engineAvailability,
        run: () => dialogs.openDeployOptions(recipe),
      },
    ]),
    { id: 'import', group: groups.deploy, title: words.palette.importFile, run: () => dialogs.openImport() },
    ...buildRecipeFolderActions(shell),
    {
      id: 'remote:add',
      group: groups.deploy,
      title: words.remote.openDialog,
      keywords: words.remote.paletteKeywords,
      run: () => dialogs.openAddRemote(),
    },
    ...labs.flatMap((lab) =>
      buildLabOperationActions(shell, lab, dialogs).map((action) => ({ ...action, lab: lab.name })),
    ),
    ...new WalkthroughTasks(shell).listPaletteActions(shell.stores.walkthroughs),
    {
      id: 'challenge',
      group: words.walkthrough.paletteGroup,
      title: words.challenge.paletteTitle,
      run: () => (shell.isChallengeDialogOpen = true),
    },
    {
      id: 'manual',
      group: groups.help,
      title: words.manual.title,
      keyboardShortcuts: formatShortcut('page', 'manual'),
      run: () => dialogs.openManual(),
    },
    {
      id: 'keys',
      group: groups.help,
      title: words.palette.showShortcuts,
      keyboardShortcuts: formatShortcut('page', 'keys'),
      run: () => dialogs.openShortcuts(),
    },
    ...manualPages.map(({ path, title }) => ({
      id: `manual:${path}`,
      group: groups.help,
      title: words.manual.pageTitle(title),
      isReadOnly: true as const,
      run: () => dialogs.openManual(path),
    })),
    ...buildManualSectionActions(manualPages, (path, anchor) => dialogs.openManual(path, anchor)),
    {
      id: 'look',
      group: groups.page,
      title: words.palette.refreshEngineStatus,
      run: () => void shell.awaitOrShowError(shell.stores.recheckEngine()),
    },
    ...themeChoices.map((choice) => ({
      id: `theme:${choice}`,
      group: groups.page,
      title: words.palette.theme[choice],
      run: () => shell.theme.choose(choice),
    })),
    { id: 'about', group: groups.page, title: words.topBar.about, run: () => dialogs.openAbout() },
  ];
}

/** Builds the entries that add a recipe folder, and that show or remove each of the user's own recipes. */
function buildRecipeFolderActions(shell: Shell): readonly PaletteAction[] {
  const group = groups.deploy;
  return [
    {
      id: 'recipe:add',
      group,
      title: words.recipe.addFolder,
      run: () => void shell.awaitOrShowError(chooseRecipeFolder(shell)),
    },
    ...(shell.stores.recipes ?? []).filter(isUserRecipe).flatMap((recipe) => [
      {
        id: `recipe:show:${recipe.kind}`,
        group,
        title: words.recipe.showRecipe(recipe.title),
        run: () => void shell.recipeDialogs.review({ source: { name: recipe.kind }, purpose: 'show' }),
      },
      {
        id: `recipe:remove:${recipe.kind}`,
        group,
        title: words.recipe.removeRecipe(recipe.title),
        run: () => void confirmAndRemoveRecipe(shell, recipe),
      },
    ]),
  ];
}

/** Builds the entries that go to a lab, or to one of its nodes. */
function buildNavigationActions(shell: Shell, { name: lab, nodes }: LabSummary): readonly PaletteAction[] {
  const goToLab = () => shell.router.go({ page: 'lab', lab });
  return [
    { id: `open:${lab}`, lab, group: groups.go, title: words.palette.openLab(lab), run: goToLab },
    ...nodes.map(({ name }) => ({
      id: `node:${lab}:${name}`,
      lab,
      group: groups.go,
      title: words.palette.showNode(name, lab),
      run: () => {
        shell.actions.runWhenRegistered(`select:${name}`);
        goToLab();
      },
    })),
  ];
}

/**
 * Builds the entries that operate on a lab: start, stop, snapshots, destroy and so on. Entries that change the lab are
 * marked with `changesLab`. While another lab is open, the palette does not preselect those for Enter.
 */
function buildLabOperationActions(
  shell: Shell,
  { name: lab, state, recipe: kind }: LabSummary,
  dialogs: DialogOpeners,
): readonly PaletteAction[] {
  const tasks = new LabTasks(shell);
  const group = groups.labs;
  const snapshotAvailability =
    shell.stores.findSnapshotRun(lab) === undefined
      ? {}
      : { unavailableReason: words.snapshots.unavailableWhileTaking };
  const labChangingActions: readonly PaletteAction[] = [
    ...(state === 'incomplete'
      ? [{ id: `finish:${lab}`, group, title: words.palette.finishLab(lab), run: () => void tasks.finish(lab) }]
      : []),
    {
      id: `start:${lab}`,
      group,
      title: words.palette.startLab(lab),
      ...snapshotAvailability,
      run: () => void tasks.start(lab),
    },
    {
      id: `stop:${lab}`,
      group,
      title: words.palette.stopLab(lab),
      ...snapshotAvailability,
      run: () => void tasks.stop(lab),
    },
    ...buildSnapshotPaletteActions(shell, lab),
    { id: `destroy:${lab}`, group, title: words.palette.destroyLab(lab), run: () => void tasks.destroy(lab) },
  ];
  return [
    { id: `script:${lab}`, group, title: words.palette.showLabAsScript(lab), run: () => dialogs.openScript(lab) },
    ...listRecipeIfItHasDocuments(shell, kind).map((recipe) => ({
      id: `documents:${lab}`,
      group,
      title: words.documents.showAction(recipe.documents?.title ?? '', lab),
      run: () => dialogs.openDocuments(lab, recipe),
    })),
    ...labChangingActions.map((action): PaletteAction => ({ ...action, changesLab: true })),
    ...buildLabDialogPaletteActions(shell, lab, shell.stores.recipe(kind)),
  ];
}

/**
 * Returns a list with the recipe if its labs are deployed with documents (files such as preseeds), and otherwise an
 * empty list.
 */
function listRecipeIfItHasDocuments(shell: Shell, kind: string): readonly RecipeCard[] {
  const recipe = shell.stores.recipe(kind);
  return recipe?.documents === undefined ? [] : [recipe];
}
