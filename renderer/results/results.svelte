<script lang="ts">
  import { untrack } from 'svelte';
  import { maxResults, type ResultEntry, type ResultKind } from '../../shared/model/result.ts';
  import { buildResultsRoute } from '../lib/route.svelte.ts';
  import { getShell } from '../lib/shell.svelte.ts';
  import Empty from '../parts/empty.svelte';
  import { belongsToLab } from './links.ts';
  import ResultDetail from './result-detail.svelte';
  import ResultList from './result-list.svelte';
  import { buildResultRows } from './rows.ts';
  import { resultWords as words } from './words.ts';
  import { mergeWritingRuns } from './writing/merge.ts';

  /**
   * The Results page: a list of stored results, and the details of the selected one. It appears within a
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
  /** Whether the results of all labs are listed, even within a lab's screen. */
  let showsAll = $state(false);
  let kindFilter = $state<ResultKind | null>(null);
  const hasEngine = $derived(shell.canDeploy);

  /** Whether a lab is known to be destroyed. While no engine is available, a lab that is not listed can still exist. */
  const isGone = (name: string) => hasEngine && stores.labs !== null && stores.lab(name) === undefined;
  const allRows = $derived(buildResultRows(stores.results ?? [], isGone));
  const labRows = $derived(allRows.filter((row) => lab === null || showsAll || belongsToLab(row, lab)));
  /** Only its own kind, or a link to it, lists a run of Keep writing that its incidents stand for. */
  const listedResults = $derived(new Set(mergeWritingRuns(stores.results ?? [])));
  const rows = $derived(
    labRows.filter((row) =>
      kindFilter === null ? listedResults.has(row.result) || row.id === id : row.kind === kindFilter,
    ),
  );
  const shownRow = $derived(id === undefined ? rows[0] : allRows.find((row) => row.id === id));
  const shownId = $derived(shownRow?.id);

  // A link can lead to a result that the filters hide, so widen them.
  $effect.pre(() => {
    if (shownId === undefined) return;
    untrack(() => {
      if (!labRows.some((row) => row.id === shownId)) showsAll = true;
      if (!rows.some((row) => row.id === shownId)) kindFilter = null;
    });
  });

  /** Applies the list's filters, and clears the selection if they hide the selected result. */
  function applyFilter(filter: { readonly showsAllLabs: boolean; readonly kind: ResultKind | null }): void {
    ({ showsAllLabs: showsAll, kind: kindFilter } = filter);
    if (!rows.some((row) => row.id === id)) router.replace(buildResultsRoute(lab));
  }
</script>

<main id="main" tabindex="-1" data-region="main" aria-label={words.title}>
  <ResultList {lab} {rows} {shownId} showsAllLabs={showsAll} kind={kindFilter} onFilter={applyFilter} />
  {#if shownRow !== undefined}
    {#key shownRow.id}
      <ResultDetail row={shownRow} result={shownRow.result} {allRows} {lab} {onRunAgain} />
    {/key}
  {:else}
    <div class="none">
      <h1 class="unseen">{words.title}</h1>
      {#if stores.results === null}<p class="dim">{words.loading}</p>
      {:else if id !== undefined}<Empty
          title={words.resultNotFound.title}
          text={words.resultNotFound.text(maxResults)}
        />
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
