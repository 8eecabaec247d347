<script lang="ts">
  import FaultNumber from '../../incident/fault-number.svelte';
  import { getIncident, hasIncident } from '../../incident/incident-state.svelte.ts';
  import { getLab } from '../../lab-state.svelte.ts';
  import { getWriting } from '../../writing/writing-state.svelte.ts';
  import { getCanvas } from '../canvas-state.svelte.ts';
  import Lines from '../lines.svelte';
  import type { PartitionZone } from '../layout.ts';
  import Side from './side.svelte';
  import { buildStraightArrowPath, buildPartitionNetworkPath } from './lines.ts';
  import { partitionWords as words } from './words.ts';

  /**
   * Depicts a partition in the Cluster view: a frame for each side, the cuts between the sides, and either the
   * replication arrows or the network. A zone is the area of one side. A middle zone holds the nodes that reach all
   * sides.
   */
  interface Props {
    zones: readonly PartitionZone[];
  }
  let { zones }: Props = $props();
  const lab = getLab();
  const writing = getWriting();
  const canvas = getCanvas();

  const incidentState = hasIncident() ? getIncident() : null;
  const isMiddleZone = (zone: PartitionZone) => zone.side === null;
  /** The number of the link faults in the incident's list of faults, counted from 1. It is 0 if there are none. */
  const faultNumber = $derived((incidentState?.incident?.faults.findIndex(({ kind }) => kind === 'links') ?? -1) + 1);
  /** The cuts are vertical lines. One runs through the centre of a middle zone, or between two adjacent sides. */
  const cuts = $derived(
    zones.flatMap((zone, index) => {
      const previousZone = zones[index - 1];
      if (isMiddleZone(zone)) return [{ zone, x: (zone.left + zone.right) / 2 }];
      const followsAnotherSide = previousZone !== undefined && !isMiddleZone(previousZone);
      return followsAnotherSide ? [{ zone, x: (previousZone.right + zone.left) / 2 }] : [];
    }),
  );
  const arrows = $derived(
    (lab.layers.replication ? lab.replicationLinks : []).flatMap((link) => {
      const [from, to] = [canvas.positions.get(link.from ?? ''), canvas.positions.get(link.to)];
      return from === undefined || to === undefined
        ? []
        : [{ link, path: buildStraightArrowPath(from, to, canvas.nodeWorldSize) }];
    }),
  );
  const showsNetwork = $derived(lab.layers.management && arrows.length === 0);
</script>

{#each zones as zone, index (index)}
  {#if zone.side !== null}
    {@const showsPresent = lab.pastViews.shownTime === null}
    <Side {zone} index={zone.side} client={showsPresent ? writing.findSideClient(zone.nodes) : null} />
  {/if}
{/each}
<Lines>
  {#each cuts as { zone, x }, index (index)}<path class="gap" d="M{x} {zone.top + 36}V{zone.bottom}" />{/each}
  {#if showsNetwork}<path class="network" d={buildPartitionNetworkPath(zones, canvas.positions)} />{/if}
  {#each arrows as { link, path } (link.key)}<path class={['copy', link.state]} d={path} />{/each}
</Lines>
{#each cuts as { zone, x }, index (index)}
  <b class="label t12" style="left:{x}px;top:{zone.top + 15}px">
    {#if faultNumber > 0}<FaultNumber number={faultNumber} />{/if}{words.cutLabel}
  </b>
  <!-- Label a middle zone, if it is wide enough and has space above its topmost node. -->
  {#if isMiddleZone(zone) && zone.right - zone.left > 140}
    {@const nodesTop =
      Math.min(...zone.nodes.map((node) => canvas.positions.get(node)?.y ?? 0)) - canvas.nodeWorldSize.height / 2}
    {#if nodesTop > zone.top + 60}<span class="label between t12" style="left:{x}px;top:{nodesTop - 22}px">
        {words.reachesAllSides}
      </span>{/if}
  {/if}
{/each}

<style>
  .gap {
    stroke: var(--danger-line);
    stroke-dasharray: 4 4;
  }
  .network {
    stroke-width: 2;
    stroke-linecap: round;
  }
  .copy:not(.up) {
    stroke-dasharray: 5 4;
  }
  .label {
    display: flex;
    gap: 4px;
    align-items: center;
    position: absolute;
    color: var(--danger);
    font-weight: var(--strong);
    white-space: nowrap;
    transform: translateX(-50%);
  }
  .between {
    padding: 2px 6px;
    background: var(--sunken);
    color: var(--ink-2);
    font-weight: var(--regular);
  }
</style>
