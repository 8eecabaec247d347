<script lang="ts">
  import type { PlacedFigure } from './figures.ts';
  import type { SvgShape } from './shapes.ts';

  /**
   * One figure of the Network view's diagram in SVG: a box (a switch or router) or a line. Each target (a selectable
   * part, such as the header or a port's row) gets a focusable button.
   */
  interface Props {
    placedFigure: PlacedFigure;
    scale: number;
    /** The id of the selected switch, router or port. */
    selectedId: string | null;
    /** The key of the diagram's only tab stop. */
    tabStopKey: string | null;
  }
  let { placedFigure, scale, selectedId, tabStopKey }: Props = $props();

  const figure = $derived(placedFigure.draw(scale));
  const mainTarget = $derived(figure.targets[0]);
  const showsPortRows = $derived(figure.targets.length !== 1);
  /**
   * The objects whose selection outlines the whole figure. They include its ports if those have no rows of their own.
   */
  const outliningIds = $derived(showsPortRows ? mainTarget.objectIds : placedFigure.objectIds);
  const isOutlined = $derived(outliningIds.includes(selectedId ?? ''));
</script>

{#snippet renderShapes(shapes: readonly SvgShape[])}
  {#each shapes as { tag, attributes, text, hopNumber: hop }, index (index)}
    <svelte:element
      this={tag}
      xmlns="http://www.w3.org/2000/svg"
      {...attributes}
      class:hop={hop !== undefined}
      style:--hop={hop}
    >
      {text}
    </svelte:element>
  {/each}
{/snippet}

<!-- picture.svelte handles clicks and keys, using the `data-` attributes. -->
<g
  class={placedFigure.kind}
  data-select={mainTarget.objectIds[0]}
  data-key={mainTarget.key}
  style:--scale={Math.min(scale, 8)}
>
  {#if isOutlined}<path class="halo" d={figure.selectionOutline} />{/if}
  {#if figure.clickPath !== undefined}<path class="reach" d={figure.clickPath} />{/if}
  <g aria-hidden="true">
    {@render renderShapes([...figure.backgroundShapes, ...figure.targets.flatMap(({ shapes }) => shapes)])}
  </g>
  {#if isOutlined}<path class="outline" d={figure.selectionOutline} />{/if}
  {#each figure.targets as { key, objectIds: ids, name, bounds } (key)}
    <rect
      class:row={key !== mainTarget.key}
      class="target"
      rx="4"
      {...bounds}
      role="button"
      tabindex={key === tabStopKey ? 0 : -1}
      aria-label={name}
      aria-pressed={ids.includes(selectedId ?? '')}
      data-select={ids[0]}
      data-key={key}
    >
      <title>{name}</title>
    </rect>
  {/each}
</g>

<style>
  g {
    cursor: pointer;
  }
  .halo,
  .outline,
  .reach {
    fill: none;
    stroke: var(--accent);
    stroke-width: calc(2px * var(--scale));
  }
  .halo {
    stroke: var(--accent-soft);
    stroke-width: calc(8px * var(--scale));
  }
  /* A bold, solid line would look like the traced path. */
  .line .outline {
    stroke-dasharray: calc(2px * var(--scale)) calc(4px * var(--scale));
  }
  .reach {
    stroke: transparent;
    stroke-width: 10px;
  }
  .target {
    fill: transparent;
    outline: none;
    stroke-width: calc(1.5px * var(--scale));
  }
  .row:hover {
    stroke: var(--line-2);
  }
  .row[aria-pressed='true'] {
    stroke: var(--accent);
  }
  rect.target:focus-visible {
    stroke: var(--accent);
    stroke-width: calc(3px * var(--scale));
  }
  .hop {
    animation: reached var(--m-move) calc(var(--m-state) * (var(--hop) - 1)) backwards;
  }
  @keyframes reached {
    from {
      opacity: 0;
    }
  }
</style>
