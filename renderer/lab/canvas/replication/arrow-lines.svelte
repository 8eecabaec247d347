<script lang="ts">
  import { getLab } from '../../lab-state.svelte.ts';
  import { getCanvas } from '../canvas-state.svelte.ts';
  import Lines from '../lines.svelte';
  import { formatArrowhead, formatRoundedPath } from '../paths.ts';
  import { isArrowSelected, selectArrow } from './select-arrow.ts';

  // The replication arrows of the drawn database, from each source to its replicas.
  const lab = getLab();
  const canvas = getCanvas();
</script>

<Lines>
  {#each canvas.replicationArrows as arrow (arrow.link.key)}
    {@const { link, points, endsAtCut, cross, bracket } = arrow}
    {@const headSize = link.synchronous ? 14 : 10}
    {@const line = formatRoundedPath(points, endsAtCut ? 0 : headSize - 1)}
    <!-- Mouse only: keyboard users select the link by its label, or else its replica's node. -->
    <!-- svelte-ignore a11y_click_events_have_key_events, a11y_no_static_element_interactions -->
    <g
      class={['arrow', link.state, { synchronous: link.synchronous, selected: isArrowSelected(lab, arrow) }]}
      data-link={link.key}
      onclick={(event) => {
        event.stopPropagation();
        selectArrow(lab, arrow);
      }}
    >
      <path class="hit" d={line} />
      <path class="line" d={line} />
      {#if !endsAtCut}<path class="head" d={formatArrowhead(points, headSize)} />{/if}
      {#if bracket !== null}<path d={formatRoundedPath(bracket)} />{/if}
      {#if cross !== null}
        <circle cx={cross.x} cy={cross.y} r="8" />
        <path d="M{cross.x - 3} {cross.y - 3}l6 6m0 -6l-6 6" />
      {/if}
    </g>
  {/each}
</Lines>

<style>
  .arrow {
    pointer-events: stroke;
    cursor: pointer;
    stroke: currentColor;
    color: var(--accent);
  }
  .hit {
    stroke: transparent;
    stroke-width: 12;
  }
  .arrow:hover .hit,
  .selected .hit {
    stroke: currentColor;
    stroke-opacity: 0.16;
  }
  .head {
    fill: currentColor;
    pointer-events: fill;
    stroke: none;
  }
  circle {
    fill: var(--surface);
  }
  .synchronous .line {
    stroke-width: 4;
  }
  .unknown {
    color: var(--edge);
  }
  .down,
  .ignored {
    color: var(--danger-line);
  }
  .arrow:not(.up) .line {
    stroke-dasharray: 6 5;
  }
</style>
