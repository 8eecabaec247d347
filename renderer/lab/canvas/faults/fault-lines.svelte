<script lang="ts">
  import { getLab } from '../../lab-state.svelte.ts';
  import { getCanvas } from '../canvas-state.svelte.ts';
  import Lines from '../lines.svelte';
  import { formatArrowhead, formatRoundedPath } from '../paths.ts';

  // The arrows between nodes in the Cluster view that mark links with an injected fault, such as loss or delay.
  const lab = getLab();
  const canvas = getCanvas();
  const arrowheadSize = 8;
</script>

<Lines>
  {#each canvas.faultLines as { link, points } (link.key)}
    {@const line = formatRoundedPath(points)}
    {@const dropsAllPackets = link.loss === 100}
    <!-- Mouse only: keyboard users select the link by its label, which is a button, or in the side panel. -->
    <!-- svelte-ignore a11y_click_events_have_key_events, a11y_no_static_element_interactions -->
    <g
      class={['fault', { lost: dropsAllPackets, selected: lab.isPairSelected(link.from, link.to) }]}
      onclick={(event) => {
        event.stopPropagation();
        lab.selectPair(link.from, link.to);
      }}
    >
      <path class="hit" d={line} />
      <path class="line" d={line} />
      <path class="heads" d={formatArrowhead(points, arrowheadSize)} />
      {#if link.isBothWays}<path class="heads" d={formatArrowhead(points.toReversed(), arrowheadSize)} />{/if}
    </g>
  {/each}
</Lines>

<style>
  .fault {
    color: var(--warn-line);
    stroke: currentColor;
    stroke-linejoin: round;
    pointer-events: stroke;
    cursor: pointer;
  }
  .hit {
    stroke: transparent;
    stroke-width: 12;
  }
  .line {
    stroke-width: 2;
  }
  .heads {
    fill: currentColor;
    stroke-width: 1;
  }
  .lost {
    color: var(--danger-line);
  }
  .lost .line {
    stroke-dasharray: 5 4;
  }
  .fault:hover,
  .fault.selected {
    color: var(--accent);
  }
</style>
