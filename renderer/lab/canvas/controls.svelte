<script lang="ts">
  import { hasVotes } from '../../../shared/model/database.ts';
  import type { GlyphKind } from '../../parts/glyph.svelte';
  import Glyph from '../../parts/glyph.svelte';
  import { getLab } from '../lab-state.svelte.ts';
  import { labWords } from '../words.ts';
  import { layersOf } from './layers.ts';
  import { getCanvas } from './canvas-state.svelte.ts';
  import Segments from './segments.svelte';
  import ZoomButtons from './zoom-buttons.svelte';

  interface Props {
    zoom: number;
    zoomBy: (factor: number) => void;
    fit: () => void;
  }
  let { zoom, zoomBy, fit }: Props = $props();

  const lab = getLab();
  const canvas = getCanvas();
  /** Only the layers that this lab has. */
  const layers = $derived(layersOf(lab.view, lab.recipe));
  const legend = $derived.by((): readonly (readonly [GlyphKind, string])[] => {
    const kinds = new Set(lab.view?.databases.flatMap(({ replicas }) => replicas.map(({ kind }) => kind)));
    const voting = lab.view?.databases.filter(hasVotes);
    const elects = voting?.some(({ traits }) => traits.leaderless !== true) !== false;
    const copies = lab.view?.databases.find((one) => !hasVotes(one))?.traits.words;
    return [
      ...(elects ? ([['leader', 'leads']] as const) : []),
      ...(voting?.length === 0 ? [] : ([['voter', 'votes']] as const)),
      ...(copies ? ([['active', copies.leader]] as const) : []),
      ['standby', copies?.follower ?? 'stand-by'],
      ...(kinds.has('spare') ? ([['spare', 'spare']] as const) : []),
      ['unknown', 'unknown'],
    ];
  });
</script>

<div class="float left">
  <ZoomButtons {zoom} {zoomBy} {fit}>
    {#if canvas.arranged}<button title="Reset the positions of all nodes" onclick={() => canvas.rearrange()}
        >Arrange</button
      >{/if}
  </ZoomButtons>
  <Segments name="Layers">
    {#each layers as [layer, title] (layer)}
      <button aria-pressed={lab.layers[layer]} onclick={() => lab.toggleLayer(layer)}>
        <span class="box"
          >{#if lab.layers[layer]}<svg width="10" height="10" viewBox="0 0 16 16" aria-hidden="true"
              ><use href="#m-ok" /></svg
            >{/if}</span
        >{title}
      </button>
    {/each}
  </Segments>
</div>
<div
  class="float right legend"
  class:crowded={layers.length > 3}
  class:yields={lab.faults.all.length > 0}
  aria-hidden="true"
>
  {#if canvas.layout.links?.shape === 'tree'}
    {#each Object.entries(labWords.replication.legend) as [kind, word] (kind)}
      <span><i class={kind}></i>{word}</span>
    {/each}
  {:else}
    {#each legend as [kind, word] (kind)}
      <span><Glyph {kind} size={14} />{word}</span>
    {/each}
  {/if}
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
  i {
    width: 20px;
    border-top: 1.5px solid var(--edge);
  }
  i.sync {
    border-top: 3px solid var(--ink-2);
  }
  i.down {
    border-top: 1.5px dashed var(--danger-line);
  }
  /* Next to the steps of a run, there is no room for both in one row. */
  @container canvas (max-width: 800px) {
    .legend {
      top: 8px;
      right: 40px;
      bottom: auto;
    }
    /* The notice of bad links is there. */
    .legend.yields {
      display: none;
    }
  }
  @container canvas (max-width: 1040px) {
    .crowded {
      top: 8px;
      right: 40px;
      bottom: auto;
    }
    .crowded.yields {
      display: none;
    }
  }
  @media (max-width: 1200px) {
    .legend {
      display: none;
    }
  }
</style>
