<script lang="ts">
  import { isWholeCut } from '../../../../shared/links/reach.ts';
  import { formatNodeList } from '../../../../shared/text/link-summary.ts';
  import { findForecastDatabase, forecastPartitionSide } from '../../../../shared/verdict/side-forecast.ts';
  import { getLab } from '../../lab-state.svelte.ts';
  import { getCanvas } from '../canvas-state.svelte.ts';
  import Lines from '../lines.svelte';
  import { sideWords as words } from './words.ts';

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
    const cuts = new Set(
      lab.faults.all.filter(isWholeCut).flatMap(({ from, to }) => [`${from} ${to}`, `${to} ${from}`]),
    );
    return members.flatMap((a, at) => members.slice(0, at).flatMap((b) => (cuts.has(`${a} ${b}`) ? [] : [[a, b]])));
  });
  function buildLine(pair: readonly string[]): string {
    const ends = pair.flatMap((node) => canvas.positions.get(node) ?? []);
    return `M${ends.map(({ x, y }) => `${x} ${y}`).join('L')}`;
  }
  const buildPath = (pairs: readonly (readonly string[])[]): string => pairs.map(buildLine).join('');
  const focusedNode = $derived(canvas.hovered ?? lab.node ?? '');
  const neighboursPerMember = $derived((2 * workingPairs.length) / members.length);
  const note = $derived(words.ringNote(neighboursPerMember));
  /**
   * The largest ring that gets a forecast. Computing one per node for every new view would take too long in a larger
   * ring.
   */
  const maxForecastMembers = 9;
  const forecast = $derived.by(() => {
    const { view } = lab;
    const database = view === null ? undefined : findForecastDatabase(view, lab.recipe?.drills?.database);
    if (view === null || database === undefined || members.length > maxForecastMembers) return '';
    const writeForecasts = members.map((node) => forecastPartitionSide(view, database, [node]).writes);
    // The mark `todo` means that the forecast is unknown, and `danger` that writes fail.
    if (writeForecasts.some(({ mark }) => mark === 'todo')) return '';
    // `isLater` means that writes only work after something that is still to happen, such as an election.
    const writers = members.filter(
      (_node, at) => writeForecasts[at]?.mark !== 'danger' && writeForecasts[at]?.isLater !== true,
    );
    return `${words.forecast(database.short)}: ${writers.length === 0 ? words.ringNoWrites : words.ringWrites(formatNodeList(writers))}`;
  });
</script>

<Lines>
  <path class="links" class:many={workingPairs.length > 40} d={buildPath(workingPairs)} />
  <path class="own" d={buildPath(workingPairs.filter((pair) => pair.includes(focusedNode)))} />
</Lines>
<div class="title" role="group" aria-label={words.ring} style:width="{canvas.layout.bounds.width - 32}px">
  <p class="cut dim" title="{words.ring} {note}"><b>{words.ring}</b> {note}</p>
  <p class="cut sub t12" title={forecast}>{forecast}</p>
</div>

<style>
  .links {
    stroke-width: 2;
  }
  .many {
    stroke-width: 0.5;
  }
  .own {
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
