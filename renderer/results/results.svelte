<script lang="ts">
  import Camera from '@lucide/svelte/icons/camera';
  import { untrack } from 'svelte';
  import { maxResults, type ResultEntry } from '../../shared/model/result.ts';
  import { buildResultsRoute, snapshotsResultId } from '../lib/route.svelte.ts';
  import { getShell } from '../lib/shell.svelte.ts';
  import { words as pageWords } from '../lib/words.ts';
  import Button from '../parts/button.svelte';
  import Empty from '../parts/empty.svelte';
  import { SnapshotList } from '../snapshots/snapshot-list.svelte.ts';
  import { SnapshotTasks } from '../snapshots/snapshot-tasks.ts';
  import { belongsToLab } from './links.ts';
  import ResultDetail from './result-detail.svelte';
  import ResultList from './result-list.svelte';
  import { buildResultRows, type ResultRowKind } from './rows.ts';
  import SnapshotDetail from './snapshot-detail.svelte';
  import { resultWords as words } from './words.ts';

  /**
   * The Results page: a list of stored results and snapshots, and the details of the selected one. It appears within a
   * lab's screen, or on its own for all labs.
   */
  interface Props {
    /** The lab in whose screen the page is shown, or null for the page of all labs. */
    lab: string | null;
    /** The id of the result in the route. If undefined, the newest is shown. */
    id: string | undefined;
    /**
     * The handler of "Run again…", which is offered for drills, proofs and experiments. If omitted, there is no such
     * button.
     */
    onRunAgain?: (result: ResultEntry) => void;
  }
  let { lab, id, onRunAgain }: Props = $props();

  const shell = getShell();
  const { stores, router } = shell;
  const snapshots = new SnapshotList(shell);
  snapshots.reloadOnChanges();
  /** Whether the results of all labs are listed, even within a lab's screen. */
  let showsAll = $state(false);
  let kindFilter = $state<ResultRowKind | null>(null);
  let mainElement = $state<HTMLElement | null>(null);
  const hasEngine = $derived(shell.canDeploy);

  /** Whether a lab is known to be destroyed. While no engine is available, a lab that is not listed can still exist. */
  const isGone = (name: string) => hasEngine && stores.labs !== null && stores.lab(name) === undefined;
  const allRows = $derived(buildResultRows(stores.results ?? [], snapshots.all ?? [], isGone));
  const labRows = $derived(allRows.filter((row) => lab === null || showsAll || belongsToLab(row, lab)));
  const rows = $derived(labRows.filter((row) => kindFilter === null || row.kind === kindFilter));
  /** The id of the row that the route selects, if any. The special id `snapshotsResultId` selects none. */
  const requestedId = $derived(id === snapshotsResultId ? undefined : id);
  const shownRow = $derived(requestedId === undefined ? rows[0] : allRows.find((row) => row.id === requestedId));
  const shownId = $derived(shownRow?.id);
  const awaitsSnapshots = $derived(snapshots.all === null && snapshots.error === null && hasEngine);
  const isLoading = $derived(stores.results === null || awaitsSnapshots);

  // The special id sets the filters to show the lab's snapshots.
  $effect.pre(() => {
    if (id !== snapshotsResultId) return;
    kindFilter = 'snapshot';
    showsAll = false;
  });
  // A link can lead to a result that the filters hide, so widen them.
  $effect.pre(() => {
    if (shownId === undefined) return;
    untrack(() => {
      if (!labRows.some((row) => row.id === shownId)) showsAll = true;
      if (!rows.some((row) => row.id === shownId)) kindFilter = null;
    });
  });

  /** Applies the list's filters, and clears the selection if they hide the selected result. */
  function applyFilter(filter: { readonly showsAllLabs: boolean; readonly kind: ResultRowKind | null }): void {
    ({ showsAllLabs: showsAll, kind: kindFilter } = filter);
    if (!rows.some((row) => row.id === id)) router.replace(buildResultsRoute(lab));
  }

  async function onRemoved(): Promise<void> {
    await snapshots.reload();
    router.replace(buildResultsRoute(lab));
    // The button that had the focus has disappeared with the snapshot.
    mainElement?.focus();
  }
</script>

<main id="main" tabindex="-1" data-region="main" aria-label={words.title} bind:this={mainElement}>
  <ResultList
    {lab}
    {rows}
    {shownId}
    showsAllLabs={showsAll}
    kind={kindFilter}
    note={snapshots.error === null ? null : words.list.noSnapshots(snapshots.error.message)}
    onFilter={applyFilter}
  />
  {#if shownRow !== undefined}
    {#key shownRow.id}
      {#if 'result' in shownRow.source}
        <ResultDetail row={shownRow} result={shownRow.source.result} {allRows} {lab} {onRunAgain} />
      {:else}
        <SnapshotDetail
          row={shownRow}
          snapshot={shownRow.source.snapshot}
          isLabDestroyed={isGone(shownRow.lab)}
          {onRemoved}
        />
      {/if}
    {/key}
  {:else}
    <div class="none">
      <h1 class="unseen">{words.title}</h1>
      {#if isLoading}<p class="dim">{words.loading}</p>
      {:else if requestedId !== undefined}<Empty
          title={words.resultNotFound.title}
          text={words.resultNotFound.text(maxResults)}
        />
      {:else if kindFilter === 'snapshot' && lab !== null && !isGone(lab)}
        {@const takeSnapshot = () => void shell.awaitOrShowError(new SnapshotTasks(shell).take(lab))}
        <Empty title={pageWords.snapshots.emptyTitle} text={pageWords.snapshots.emptyText(lab)}>
          {#snippet action()}<Button kind="primary" icon={Camera} onclick={takeSnapshot}>
              {pageWords.snapshots.take}
            </Button>{/snippet}
        </Empty>
      {:else}
        {@const [, pluralKindLabel] = kindFilter === null ? [] : words.kinds[kindFilter]}
        <Empty title={words.emptyList.title(pluralKindLabel)} text={words.emptyList.text} />
      {/if}
    </div>
  {/if}
</main>

<style>
  main {
    display: grid;
    flex: 1;
    grid-template-columns: 408px minmax(0, 1fr);
    grid-template-rows: minmax(0, 1fr);
    min-height: 0;
    background: var(--surface);
    outline: none;
  }
  .none {
    padding: 32px;
  }
  @media (max-width: 1200px) {
    main {
      grid-template-columns: 320px minmax(0, 1fr);
    }
  }
</style>
