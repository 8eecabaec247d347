<script lang="ts">
  import Camera from '@lucide/svelte/icons/camera';
  import ListChecks from '@lucide/svelte/icons/list-checks';
  import type { CheckedFile } from '../../shared/model/checked-file.ts';
  import { toWireError, type WireError } from '../../shared/errors.ts';
  import type { LabRequest } from '../../shared/model/request.ts';
  import type { RecipeCard } from '../../shared/model/recipe-card.ts';
  import { groupEngineNotes } from '../lib/engine-text.ts';
  import { buildResultsRoute } from '../lib/route.svelte.ts';
  import { getShell } from '../lib/shell.svelte.ts';
  import { words } from '../lib/words.ts';
  import Button from '../parts/button.svelte';
  import WalkthroughCards from '../walkthrough/cards.svelte';
  import { SnapshotList } from '../snapshots/snapshot-list.svelte.ts';
  import DamagedNote from './damaged-note.svelte';
  import DiskButton from './disk/disk-button.svelte';
  import EngineNote from './engine-note.svelte';
  import EngineNotice from './engine-notice.svelte';
  import FailureDialog from './failure-dialog.svelte';
  import FilterField from './filter-field.svelte';
  import HomeSection from './home-section.svelte';
  import ImportFile from './import-file.svelte';
  import { formatLabCounts } from './lab-row.ts';
  import Labs, { maxLabCards } from './labs.svelte';
  import Learn from './learn.svelte';
  import { listNextWalkthroughs } from './learn.ts';
  import Recipes from './recipes.svelte';
  import RefusedFile from './refused-file.svelte';

  /** The home page: notices about the engine, then the user's labs, the recipes to deploy, and the walkthroughs. */
  interface Props {
    onOpenDeployOptions: (recipe: RecipeCard, initialRequest?: Partial<LabRequest>, introduction?: string) => void;
    onShowScript: (lab: string) => void;
  }
  let { onOpenDeployOptions, onShowScript }: Props = $props();
  const shell = getShell();
  const snapshots = new SnapshotList(shell);
  snapshots.reloadOnChanges();

  let failure = $state.raw<{ readonly title: string; readonly error: WireError } | null>(null);
  /** The last imported file, if it has validation errors. */
  let refusedFile = $state.raw<{ readonly name: string; readonly checked: CheckedFile } | null>(null);
  let fileImporter = $state<ReturnType<typeof ImportFile> | null>(null);

  const engine = $derived(shell.stores.engine);
  const isEngineUnavailable = $derived(engine !== null && engine.state !== 'ready' && engine.state !== 'looking');
  const engineNoteGroups = $derived(engine?.state === 'ready' ? groupEngineNotes(engine.notes ?? []) : []);
  /** E.g. `2 running, 1 needs attention`. */
  const labCountsText = $derived(
    formatLabCounts(shell.stores.labs ?? [], shell.stores.runs ?? [], (lab) => snapshots.findPartialRestore(lab)),
  );

  const walkthroughs = $derived(shell.stores.walkthroughs);

  const nextWalkthroughs = $derived(listNextWalkthroughs(walkthroughs));
  const labCount = $derived(shell.stores.labs?.length);
  /** The walkthrough that replaces the list of labs while the user has no lab. */
  const featuredWalkthrough = $derived(
    !isEngineUnavailable && labCount === 0 ? nextWalkthroughs.find(({ shipped: isBuiltIn }) => isBuiltIn) : undefined,
  );

  /** With more labs than this, some are scrolled out of view, so a filter field is shown. */
  const maxLabsWithoutFilter = 5;
  const hasFilter = $derived((labCount ?? 0) > maxLabsWithoutFilter);
  let filterText = $state('');
  const labsNote = $derived.by(() => {
    if (featuredWalkthrough !== undefined) return words.home.startHereNote;
    return isEngineUnavailable ? '' : labCountsText;
  });

  /** Runs `work`, and shows its error in a dialog with this title. */
  async function runOrShowError(title: string, work: () => Promise<void>): Promise<void> {
    failure = null;
    try {
      await work();
    } catch (thrown) {
      const error = toWireError(thrown);
      if (error.code !== 'cancelled') failure = { title, error };
    }
  }

  /** Opens the file dialog to import a lab file. The command palette calls this. */
  export function pickFile(): void {
    fileImporter?.pick();
  }

  /** Imports a lab file that was dropped on the window. */
  export function takeFile(file: File): void {
    void fileImporter?.take(file);
  }
</script>

<main class="home" id="main" data-region="main" tabindex="-1">
  {#if engine !== null && isEngineUnavailable}<EngineNotice health={engine} />{/if}
  {#each engineNoteGroups as notes (notes[0].message)}<EngineNote {notes} />{/each}
  {#each shell.stores.damagedFiles as file (file.path)}<DamagedNote {file} />{/each}

  <div class="sections" class:rows={(labCount ?? 0) > maxLabCards} style:--labs={labCount}>
    <HomeSection
      id="labs"
      title={featuredWalkthrough === undefined ? words.home.labs : words.home.startHere}
      note={labsNote}
    >
      {#snippet actions()}
        <DiskButton {snapshots} />
        {#if hasFilter}<FilterField name={words.home.filterLabs} bind:value={filterText} />{/if}
        <Button small kind="quiet" icon={ListChecks} onclick={() => shell.router.go(buildResultsRoute(null))}>
          {words.home.results}
        </Button>
        {#if (snapshots.all ?? []).length > 0}
          <Button small kind="quiet" icon={Camera} onclick={() => shell.snapshotDialogs.showList(null)}>
            {words.home.snapshots}
          </Button>
        {/if}
        <ImportFile
          bind:this={fileImporter}
          onOpenDeployDialog={onOpenDeployOptions}
          runReportingErrors={runOrShowError}
          onRefused={(file) => (refusedFile = file)}
        />
      {/snippet}
      {#if featuredWalkthrough === undefined}
        <Labs {isEngineUnavailable} {snapshots} filter={hasFilter ? filterText : ''} onScript={onShowScript} />
      {:else}
        <WalkthroughCards cards={[featuredWalkthrough]} variant="featured" runReportingErrors={runOrShowError} />
      {/if}
    </HomeSection>

    <Recipes runAndShowError={runOrShowError} onShowOptions={onOpenDeployOptions} />

    {#if walkthroughs.length > 0}
      <Learn
        cards={walkthroughs}
        nextWalkthrough={nextWalkthroughs.find((card) => card !== featuredWalkthrough)}
        runReportingErrors={runOrShowError}
      />
    {/if}
  </div>
</main>
{#if failure !== null}<FailureDialog {...failure} onClose={() => (failure = null)} />{/if}
{#if refusedFile !== null}<RefusedFile
    {...refusedFile}
    onOptions={onOpenDeployOptions}
    onClose={() => (refusedFile = null)}
  />{/if}

<style>
  .home {
    --apart: 24px;
    --between: 16px;
    --inside: 16px;
    --below-title: 10px;
    --cards: 148px;
    --most-rows: 5.5;
    --recipes: minmax(306px, 390px);
    --learn: 124px;
    display: flex;
    flex-direction: column;
    gap: var(--between);
    overflow: auto;
    padding: var(--apart) max(var(--margin, 48px), (100% - 1440px) / 2);
    outline: none;
  }
  /* Each section has its height before its content arrives, so nothing moves. Only notices make the page scroll. */
  .sections {
    --title: calc(24px + var(--below-title));
    --top: var(--cards);
    display: grid;
    flex: 1 1 0;
    grid-template: calc(var(--title) + var(--top)) var(--recipes) calc(var(--title) + var(--learn)) / minmax(0, 1fr);
    gap: var(--apart);
    min-height: calc(3 * var(--title) + var(--top) + var(--least-recipes, 272px) + var(--learn) + 2 * var(--apart));
  }
  /* Half a row stays visible, to show that the list has more rows. */
  .rows {
    --top: calc(min(var(--labs), var(--most-rows)) * 36px + 2px);
  }
  @media (max-width: 1200px) {
    .home {
      --margin: 16px;
      --between: 12px;
      --inside: 12px;
    }
  }
  @media (max-height: 860px) {
    .home {
      --apart: 12px;
      --below-title: 4px;
      --most-rows: 4.5;
      --least-recipes: 256px;
      --recipes: minmax(284px, 384px);
    }
  }
  @media (max-height: 760px) {
    .home {
      --cards: 112px;
      --most-rows: 3.5;
      --learn: 96px;
    }
  }
  /* The page has to scroll anyway, so the columns get room for their recipes instead of scrolling too. */
  @media (max-height: 699px) {
    .home {
      --least-recipes: 312px;
    }
  }
</style>
