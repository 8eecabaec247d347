<script lang="ts">
  import Maximize from '@lucide/svelte/icons/maximize';
  import Minus from '@lucide/svelte/icons/minus';
  import Plus from '@lucide/svelte/icons/plus';
  import { hasVotes } from '../../../shared/database.ts';
  import type { GlyphKind } from '../../parts/glyph.svelte';
  import Glyph from '../../parts/glyph.svelte';
  import Icon from '../../parts/icon.svelte';
  import { getLab } from '../lab-state.svelte.ts';
  import { layersOf } from './layers.ts';
  import { getCanvas } from './canvas-state.svelte.ts';

  interface Props {
    zoom: number;
    zoomBy: (factor: number) => void;
    fit: () => void;
  }
  let { zoom, zoomBy, fit }: Props = $props();

  const lab = getLab();
  const canvas = getCanvas();
  /** Only the layers that this lab has. */
  const layers = $derived(layersOf(lab.view));
  const legend = $derived.by((): readonly (readonly [GlyphKind, string])[] => {
    const kinds = new Set(lab.view?.databases.flatMap(({ replicas }) => replicas.map(({ kind }) => kind)));
    const elects = lab.view?.databases.some(({ protocol }) => hasVotes(protocol)) !== false;
    const copies = lab.view?.databases.some(({ protocol }) => !hasVotes(protocol)) === true;
    const streams = copies && lab.view?.databases.every(({ protocol }) => protocol === 'postgres-stream') === true;
    return [
      ...(elects
        ? ([
            ['leader', 'leads'],
            ['voter', 'votes'],
          ] as const)
        : []),
      ...(copies ? ([['active', streams ? 'primary' : 'active']] as const) : []),
      ['standby', streams ? 'standby' : copies ? 'backup' : 'stand-by'],
      ...(kinds.has('spare') ? ([['spare', 'spare']] as const) : []),
      ['unknown', 'unknown'],
    ];
  });
</script>

<div class="float left">
  <div class="seg" role="group" aria-label="Zoom">
    <button aria-label="Zoom out" title="Zoom out (-)" onclick={() => zoomBy(0.8)}
      ><Icon icon={Minus} size={14} /></button
    >
    <button
      class="figure"
      title="Zoom to 100 %"
      aria-label="Zoom {Math.round(zoom * 100)} %, set to 100 %"
      onclick={() => zoomBy(1 / zoom)}>{Math.round(zoom * 100)} %</button
    >
    <button aria-label="Zoom in" title="Zoom in (+)" onclick={() => zoomBy(1.25)}><Icon icon={Plus} size={14} /></button
    >
    <button aria-label="Show everything" title="Show everything (0)" onclick={fit}
      ><Icon icon={Maximize} size={14} /></button
    >
    {#if canvas.arranged}<button title="Reset the positions of all nodes" onclick={() => canvas.rearrange()}
        >Arrange</button
      >{/if}
  </div>
  <div class="seg" role="group" aria-label="Layers">
    {#each layers as [layer, title] (layer)}
      <button aria-pressed={lab.layers[layer]} onclick={() => lab.toggleLayer(layer)}>
        <span class="box"
          >{#if lab.layers[layer]}<svg width="10" height="10" viewBox="0 0 16 16" aria-hidden="true"
              ><use href="#m-ok" /></svg
            >{/if}</span
        >{title}
      </button>
    {/each}
  </div>
</div>
<div class="float right legend" aria-hidden="true">
  {#each legend as [kind, word] (kind)}
    <span><Glyph {kind} size={14} />{word}</span>
  {/each}
</div>

<style>
  .float {
    position: absolute;
    z-index: 6;
    bottom: 12px;
    display: flex;
    gap: 8px;
    align-items: center;
  }
  .left {
    left: 16px;
  }
  .right {
    right: 16px;
  }
  .seg {
    display: inline-flex;
    border: 1px solid var(--line-2);
    border-radius: var(--r-4);
    background: var(--surface);
  }
  .seg button {
    display: flex;
    gap: 6px;
    align-items: center;
    height: 26px;
    padding: 0 9px;
    border: 0;
    border-right: 1px solid var(--line);
    background: none;
    font: var(--regular) var(--t-12) var(--sans);
    color: var(--ink-2);
    white-space: nowrap;
    cursor: pointer;
  }
  .seg button:hover {
    background: var(--hover);
  }
  .seg button:last-child {
    border-right: 0;
  }
  .seg button[aria-pressed='true'] {
    color: var(--ink);
    font-weight: var(--strong);
  }
  .figure {
    min-width: 52px;
    justify-content: center;
  }
  .box {
    width: 12px;
    height: 12px;
    border: 1.5px solid var(--edge);
    border-radius: 3px;
    display: grid;
    place-items: center;
  }
  [aria-pressed='true'] .box {
    background: var(--accent);
    border-color: var(--accent);
    color: var(--on-accent);
  }
  .legend {
    gap: 14px;
    padding: 5px 10px;
    border: 1px solid var(--line-2);
    border-radius: var(--r-4);
    background: var(--surface);
    color: var(--ink-2);
    font-size: 12px;
    line-height: 16px;
  }
  .legend span {
    display: flex;
    gap: 5px;
    align-items: center;
  }
  /* Next to the steps of a run, there is no room for both in one row. */
  @container canvas (max-width: 800px) {
    .legend {
      top: 12px;
      right: auto;
      bottom: auto;
      left: 16px;
    }
  }
  @media (max-width: 1200px) {
    .legend {
      display: none;
    }
  }
</style>
