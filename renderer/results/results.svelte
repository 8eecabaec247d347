<script lang="ts">
  import Camera from '@lucide/svelte/icons/camera';
  import { untrack } from 'svelte';
  import { maxResults, type Result } from '../../shared/model/result.ts';
  import { resultsRoute, snapshotsId } from '../lib/route.svelte.ts';
  import { getShell } from '../lib/shell.svelte.ts';
  import { words as pageWords } from '../lib/words.ts';
  import Button from '../parts/button.svelte';
  import Empty from '../parts/empty.svelte';
  import { SnapshotList } from '../snapshots/snapshot-list.svelte.ts';
  import { SnapshotTasks } from '../snapshots/snapshot-tasks.ts';
  import { isOfLab } from './links.ts';
  import ResultDetail from './result-detail.svelte';
  import ResultList from './result-list.svelte';
  import { rowsOf, type RowKind } from './rows.ts';
  import SnapshotDetail from './snapshot-detail.svelte';
  import { resultWords as words } from './words.ts';

  interface Props {
    /** The lab in whose screen it is shown. Null for the page of all labs. */
    lab: string | null;
    /** The result in the route. Without one, the newest is shown. */
    id: string | undefined;
    /** Without it, there is no "Run again…". It is offered for drills, proofs and experiments. */
    onRunAgain?: (result: Result) => void;
  }
  let { lab, id, onRunAgain }: Props = $props();

  const shell = getShell();
  const { stores, router } = shell;
  const snapshots = new SnapshotList(shell);
  snapshots.follow();
  let showsAll = $state(false);
  let kind = $state<RowKind | null>(null);
  let main = $state<HTMLElement | null>(null);

  /** Without an engine, a lab that is not listed can still exist. */
  const isGone = (name: string) => shell.canDeploy && stores.labs !== null && stores.lab(name) === undefined;
  const all = $derived(rowsOf(stores.results ?? [], snapshots.all ?? [], isGone));
  const own = $derived(all.filter((row) => lab === null || showsAll || isOfLab(row, lab)));
  const rows = $derived(own.filter((row) => kind === null || row.kind === kind));
  const wanted = $derived(id === snapshotsId ? undefined : id);
  const shown = $derived(wanted === undefined ? rows[0] : all.find((row) => row.id === wanted));
  const shownId = $derived(shown?.id);
  const awaitsSnapshots = $derived(snapshots.all === null && snapshots.error === null && shell.canDeploy);
  const isLoading = $derived(stores.results === null || awaitsSnapshots);

  $effect.pre(() => {
    if (id === snapshotsId) [kind, showsAll] = ['snapshot', false];
  });
  // A link can lead to a result that the filters hide.
  $effect.pre(() => {
    if (shownId === undefined) return;
    untrack(() => {
      if (!own.some((row) => row.id === shownId)) showsAll = true;
      if (!rows.some((row) => row.id === shownId)) kind = null;
    });
  });

  function filter(next: { readonly showsAll: boolean; readonly kind: RowKind | null }): void {
    ({ showsAll, kind } = next);
    if (!rows.some((row) => row.id === id)) router.replace(resultsRoute(lab));
  }

  async function onRemoved(): Promise<void> {
    await snapshots.read();
    router.replace(resultsRoute(lab));
    // The button that had the focus is gone.
    main?.focus();
  }
</script>

<main id="main" tabindex="-1" data-region="main" aria-label={words.title} bind:this={main}>
  <ResultList
    {lab}
    {rows}
    {shownId}
    {showsAll}
    {kind}
    note={snapshots.error === null ? null : words.list.noSnapshots(snapshots.error.message)}
    onFilter={filter}
  />
  {#if shown !== undefined}
    {#key shown.id}
      {#if 'result' in shown.source}
        <ResultDetail row={shown} result={shown.source.result} {all} {lab} {onRunAgain} />
      {:else}
        <SnapshotDetail row={shown} snapshot={shown.source.snapshot} isGone={isGone(shown.lab)} {onRemoved} />
      {/if}
    {/key}
  {:else}
    <div class="none">
      <h1 class="unseen">{words.title}</h1>
      {#if isLoading}<p class="dim">{words.loading}</p>
      {:else if wanted !== undefined}<Empty title={words.unknown.title} text={words.unknown.text(maxResults)} />
      {:else if kind === 'snapshot' && lab !== null && !isGone(lab)}
        {@const take = () => void shell.attempt(new SnapshotTasks(shell).take(lab))}
        <Empty title={pageWords.snapshots.none} text={pageWords.snapshots.noneText(lab)}>
          {#snippet action()}<Button kind="primary" icon={Camera} onclick={take}>
              {pageWords.snapshots.take}
            </Button>{/snippet}
        </Empty>
      {:else}
        <Empty title={words.none.title(kind === null ? undefined : words.kinds[kind][1])} text={words.none.text} />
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
