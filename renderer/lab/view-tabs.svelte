<script lang="ts">
  import { buildResultsRoute } from '../lib/route.svelte.ts';
  import { getShell } from '../lib/shell.svelte.ts';
  import { countResults } from '../results/links.ts';
  import { getLab, type CanvasMode } from './lab-state.svelte.ts';
  import { networkWords } from './network/words.ts';
  import { labWords } from './words.ts';

  // The tabs in the top bar that switch between a lab's Cluster view, Network view and results.
  const shell = getShell();
  const lab = getLab();
  const words = networkWords.views;
  const canvasViews = $derived<readonly CanvasMode[]>(
    lab.recipe?.hasNetwork === true ? ['cluster', 'network'] : ['cluster'],
  );
  // Only the route of a lab's results has the key `view`.
  const isShowingResults = $derived('view' in shell.router.route);
  const resultCount = $derived(countResults(shell, lab.name));

  function showCanvasView(view: CanvasMode): void {
    lab.setCanvasMode(view);
    shell.router.go({ page: 'lab', lab: lab.name });
  }
</script>

<div role="group" aria-label={words.name}>
  {#each canvasViews as view (view)}
    <button aria-pressed={!isShowingResults && lab.canvasMode === view} onclick={() => showCanvasView(view)}>
      {words[view]}
    </button>
  {/each}
  <button aria-pressed={isShowingResults} onclick={() => shell.router.go(buildResultsRoute(lab.name))}>
    {labWords.lab.results}
    {#if resultCount > 0}<span class="dim figures">{resultCount}</span>{/if}
  </button>
</div>

<style>
  div {
    display: flex;
    flex: none;
    gap: 2px;
    margin-left: 8px;
  }
  button {
    height: 28px;
    padding: 0 10px;
    border: 0;
    border-radius: var(--r-4);
    background: none;
    color: var(--ink-2);
    cursor: pointer;
  }
  button:hover,
  button[aria-pressed='true'] {
    background: var(--hover);
    color: var(--ink);
  }
  button[aria-pressed='true'] {
    font-weight: var(--strong);
  }
  span {
    margin-left: 2px;
    font-weight: var(--regular);
  }
</style>
