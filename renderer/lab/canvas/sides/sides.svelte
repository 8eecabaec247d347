<script lang="ts">
  import FaultNumber from '../../incident/fault-number.svelte';
  import { getIncident, hasIncident } from '../../incident/incident-state.svelte.ts';
  import { getLab } from '../../lab-state.svelte.ts';
  import { getWriting } from '../../writing/writing-state.svelte.ts';
  import { getCanvas } from '../canvas-state.svelte.ts';
  import Lines from '../lines.svelte';
  import { listCuts } from '../layout.ts';
  import Side from './side.svelte';
  import { partitionWords as words } from './words.ts';

  // Depicts a partition in the Cluster view: a frame for each side, and the cuts between the sides.
  const lab = getLab();
  const writing = getWriting();
  const canvas = getCanvas();

  const incidentState = hasIncident() ? getIncident() : null;
  /** The number of the link faults in the incident's list of faults, counted from 1. It is 0 if there are none. */
  const faultNumber = $derived(
    (incidentState?.incident?.faults.findIndex(({ kind, endedAt }) => kind === 'links' && endedAt === undefined) ??
      -1) + 1,
  );
  const cuts = $derived(listCuts(canvas.layout));
</script>

{#each canvas.layout.sides as area, index (index)}
  {#if area.side !== null}
    {@const showsPresent = lab.pastViews.shownTime === null}
    <Side {area} index={area.side} client={showsPresent ? writing.findSideClient(area.nodes) : null} />
  {/if}
{/each}
<Lines>
  {#each cuts as { area, x }, index (index)}
    <!-- The nodes that reach all sides interrupt the cut. -->
    {@const top = area.side === null ? area.bottom - area.footerHeight + 28 : area.top + 36}
    <path class="gap" d="M{x} {top}V{area.bottom}" />
  {/each}
</Lines>
{#each cuts as { area, x }, index (index)}
  <b class="label t12" style="left:{x}px;top:{area.top + 12}px">
    {#if faultNumber > 0}<FaultNumber number={faultNumber} />{/if}{words.cutLabel}
  </b>
  {#if area.side === null}
    <span class="label between t12" style="left:{x}px;top:{area.bottom - area.footerHeight + 4}px">
      {words.reachesAllSides}
    </span>
  {/if}
{/each}

<style>
  .gap {
    stroke: var(--danger-line);
    stroke-dasharray: 4 4;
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
