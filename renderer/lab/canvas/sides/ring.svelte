<script lang="ts">
  import { cutsAllPorts } from '../../../../shared/links/reach.ts';
  import { formatNodeList } from '../../../../shared/text/link-summary.ts';
  import { findForecastDatabase, forecastPartitionSide } from '../../../../shared/verdict/side-forecast.ts';
  import { getLab } from '../../lab-state.svelte.ts';
  import { getCanvas } from '../canvas-state.svelte.ts';
  import Lines from '../lines.svelte';
  import { partitionWords as words } from './words.ts';

  /**
   * Depicts a ring partition in the Cluster view, in which each member reaches only some neighbours. It draws the links
   * that still work, and a title that forecasts which nodes accept writes.
   */
  interface Props {
    members: readonly string[];
  }
  let { members }: Props = $props();
  const lab = getLab();
  const canvas = getCanvas();

  /** The pairs of members whose link is not cut. Each pair is listed once. */
  const workingPairs = $derived.by(() => {
    const cutPairKeys = new Set(
      lab.faults.allFaults.filter(cutsAllPorts).flatMap(({ from, to }) => [`${from} ${to}`, `${to} ${from}`]),
    );
    const allPairs = members.flatMap((a, index) => members.slice(0, index).map((b) => [a, b]));
    return allPairs.filter(([a, b]) => !cutPairKeys.has(`${a} ${b}`));
  });
  /** Returns the SVG path data of a straight line between two nodes. */
  function buildLine(pair: readonly string[]): string {
    const ends = pair.flatMap((node) => canvas.positions.get(node) ?? []);
    return `M${ends.map(({ x, y }) => `${x} ${y}`).join('L')}`;
  }
  const buildPath = (pairs: readonly (readonly string[])[]): string => pairs.map(buildLine).join('');
  const focusedNode = $derived(canvas.hoveredNode ?? lab.selectedNode ?? '');
  const neighboursPerMember = $derived((2 * workingPairs.length) / members.length);
  const note = $derived(words.ringNote(neighboursPerMember));
  /**
   * The largest ring that gets a forecast. Computing one per node for every new view would take too long in a larger
   * ring.
   */
  const maxForecastMembers = 9;
  /** Says from which nodes a client can write right now. Empty if there is no forecast. */
  const forecastText = $derived.by(() => {
    const { view } = lab;
    const database = view === null ? undefined : findForecastDatabase(view, lab.recipe?.drills?.database);
    if (view === null || database === undefined || members.length > maxForecastMembers) return '';
    // A ring has no sides, because each member reaches different nodes. So each is forecast as a side of its own.
    const writeForecasts = members.map((node) => forecastPartitionSide(view, database, [node]).writes);
    // A forecast's `mark` is its status symbol: `todo` if the database's state is unknown, and `danger` if writes fail.
    if (writeForecasts.some(({ mark }) => mark === 'todo')) return '';
    const writableNodes = members.filter((_node, index) => {
      const writesFail = writeForecasts[index]?.mark === 'danger';
      // For example, only after an election.
      const writesWorkOnlyLater = writeForecasts[index]?.isDelayed === true;
      return !writesFail && !writesWorkOnlyLater;
    });
    const outcome = writableNodes.length === 0 ? words.ringNoWrites : words.ringWrites(formatNodeList(writableNodes));
    return `${words.forecastFor(database.short)}: ${outcome}`;
  });
</script>

<Lines>
  <path class="links" class:dense={workingPairs.length > 40} d={buildPath(workingPairs)} />
  <path class="focused" d={buildPath(workingPairs.filter((pair) => pair.includes(focusedNode)))} />
</Lines>
<div class="title" role="group" aria-label={words.ringTitle} style:width="{canvas.layout.bounds.right - 32}px">
  <p class="cut dim" title="{words.ringTitle} {note}"><b>{words.ringTitle}</b> {note}</p>
  <p class="cut sub t12" title={forecastText}>{forecastText}</p>
</div>

<style>
  .links {
    stroke-width: 2;
  }
  .dense {
    stroke-width: 0.5;
  }
  .focused {
    stroke: var(--accent);
    stroke-width: 2;
  }
  .title {
    position: absolute;
    left: 16px;
    top: 16px;
  }
  b {
    margin-right: 4px;
    color: var(--ink);
    font-size: 15px;
  }
</style>
