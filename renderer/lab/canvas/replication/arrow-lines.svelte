<script lang="ts">
  import { getLab } from '../../lab-state.svelte.ts';
  import { getCanvas } from '../canvas-state.svelte.ts';
  import Lines from '../lines.svelte';
  import { buildArrowPaths } from './arrows.ts';
  import type { ReplicationLink } from './links.ts';

  // The replication arrows in the Cluster view, from each source to its replicas.
  const arrowHeadSize = 9;
  const lab = getLab();
  const canvas = getCanvas();
  /**
   * Arrows with a higher number are drawn later, on top. The arrows from one source share their first segment, which
   * should look healthy if any of them is.
   */
  function getDrawingOrder({ key, state, synchronous }: ReplicationLink): number {
    const isSelected = key === lab.selectedLinkKey;
    if (isSelected) return 3;
    if (synchronous) return 2;
    return state === 'up' ? 1 : 0;
  }
  const arrows = $derived(
    canvas.replicationArrows.toSorted((a, b) => getDrawingOrder(a.link) - getDrawingOrder(b.link)),
  );
  const isFaded = ({ from, to }: ReplicationLink): boolean =>
    canvas.hoveredNode !== null && from !== canvas.hoveredNode && to !== canvas.hoveredNode;
</script>

<Lines>
  {#each arrows as arrow (arrow.link.key)}
    {@const { link } = arrow}
    {@const { line, head } = buildArrowPaths(arrow, arrowHeadSize * canvas.contentScale)}
    <!-- Mouse only: keyboard users select the link by its label, which is a button. -->
    <!-- svelte-ignore a11y_click_events_have_key_events, a11y_no_static_element_interactions -->
    <g
      class={['arrow', link.state, { synchronous: link.synchronous, selected: lab.selectedLinkKey === link.key }]}
      class:faded={isFaded(link)}
      onclick={(event) => {
        event.stopPropagation();
        lab.selectLink(link.key);
      }}
    >
      <path class="hit" d={line} />
      <path class="ground" d={line} />
      <path class="line" d={line} />
      <path class="head" d={head} />
    </g>
  {/each}
</Lines>

<style>
  .arrow {
    pointer-events: stroke;
    cursor: pointer;
    stroke: currentColor;
    stroke-linejoin: round;
    color: var(--edge);
  }
  .hit {
    stroke: transparent;
    stroke-width: 12;
  }
  /* Hides the dashes of a link that runs along this one. */
  .ground {
    stroke: var(--sunken);
    stroke-width: 2;
  }
  .head {
    fill: var(--sunken);
  }
  .synchronous {
    color: var(--ink-2);
  }
  .synchronous .line {
    stroke-width: 3;
  }
  .synchronous .head {
    fill: currentColor;
  }
  .unknown .line {
    stroke-dasharray: 6 4;
  }
  .down,
  .ignored {
    color: var(--edge);
  }
  :is(.down, .ignored) .line {
    stroke-dasharray: 4 4;
  }
  .arrow:hover,
  .arrow.selected {
    color: var(--accent);
  }
  .faded {
    opacity: 0.4;
  }
</style>
