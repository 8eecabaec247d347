<script lang="ts">
  import Layers from '@lucide/svelte/icons/layers';
  import Plus from '@lucide/svelte/icons/plus';
  import { Popover } from 'bits-ui';
  import { hasElections } from '../../../shared/model/replication.ts';
  import type { GlyphKind } from '../../parts/glyph.svelte';
  import Glyph from '../../parts/glyph.svelte';
  import Icon from '../../parts/icon.svelte';
  import { getLab } from '../lab-state.svelte.ts';
  import { labWords } from '../words.ts';
  import { listCanvasLayers } from './layers.ts';
  import { getCanvas } from './canvas-state.svelte.ts';
  import Footnote from './footnote.svelte';
  import Segments from './segments.svelte';
  import ZoomButtons from './zoom-buttons.svelte';

  /**
   * The controls in the lower corner of the Cluster view: zoom, reset of the positions, the popover with layers and
   * legend, and Add node. The footnote takes the rest of their row.
   */
  interface Props {
    zoom: number;
    zoomBy: (factor: number) => void;
    fit: () => void;
    onAddNode: (() => void) | undefined;
  }
  let { zoom, zoomBy, fit, onAddNode }: Props = $props();

  const lab = getLab();
  const canvas = getCanvas();
  const words = labWords.layers;

  const drawsReplicationArrows = $derived(canvas.replicationArrows.length > 0);
  /** Whether the lab's current view is known, and no run is changing the lab. */
  const isLabIdle = $derived(lab.liveView?.runId === null);
  /** The layers that this lab has, with their titles. */
  const layers = $derived(listCanvasLayers(lab.view, lab.recipe));
  /**
   * The legend: each glyph that this lab can show, with its meaning. Before the first view arrives, a leader and voters
   * are assumed.
   */
  const legend = $derived.by((): readonly (readonly [GlyphKind, string])[] => {
    const replicaKinds = new Set(lab.view?.databases.flatMap(({ replicas }) => replicas.map(({ kind }) => kind)));
    const quorumDatabases = lab.view?.databases.filter(hasElections);
    const electsLeader = quorumDatabases?.some(({ traits }) => traits.leaderless !== true) ?? true;
    const hasVoters = quorumDatabases === undefined || quorumDatabases.length > 0;
    const replicationTerms = lab.view?.databases.find((one) => !hasElections(one))?.traits.words;
    return [
      ...(electsLeader ? ([['leader', 'leads']] as const) : []),
      ...(hasVoters ? ([['voter', 'votes']] as const) : []),
      ...(replicationTerms ? ([['active', replicationTerms.leader]] as const) : []),
      ['standby', replicationTerms?.follower ?? 'stand-by'],
      ...(replicaKinds.has('spare') ? ([['spare', 'spare']] as const) : []),
      ['unknown', 'unknown'],
    ];
  });
</script>

<div class="corner">
  <ZoomButtons {zoom} {zoomBy} {fit}>
    {#if canvas.hasCustomPositions && canvas.canMoveNodes}<button
        title="Reset the positions of all nodes"
        onclick={() => canvas.resetPositions()}
      >
        Arrange
      </button>{/if}
  </ZoomButtons>
  <Popover.Root>
    <Segments name={words.title}>
      <Popover.Trigger aria-label={words.title}>
        <Icon icon={Layers} size={14} /><span class="title">{words.title}</span>
      </Popover.Trigger>
    </Segments>
    <Popover.Portal>
      <Popover.Content
        class="menu"
        role="dialog"
        aria-label={words.title}
        side="top"
        align="start"
        sideOffset={6}
        collisionPadding={8}
      >
        <div class="lists">
          <div>
            <b>{words.layersHeading}</b>
            {#each layers as [layer, title] (layer)}
              <label>
                <input type="checkbox" checked={lab.layers[layer]} onchange={() => lab.toggleLayer(layer)} />{title}
              </label>
            {/each}
          </div>
          <div>
            <b>{words.legendHeading}</b>
            {#each legend as [kind, meaning] (kind)}<span><Glyph {kind} size={14} />{meaning}</span>{/each}
            {#if drawsReplicationArrows}
              {#each Object.entries(labWords.replication.legend) as [kind, meaning] (kind)}<span>
                  <i class={kind}></i>{meaning}
                </span>{/each}
            {/if}
          </div>
        </div>
      </Popover.Content>
    </Popover.Portal>
  </Popover.Root>
  {#if onAddNode !== undefined && lab.recipe?.canResize === true && lab.liveView?.forming === undefined}
    <Segments name={labWords.lab.addNode}>
      <button title={labWords.lab.addNodeWithShortcut} disabled={!isLabIdle} onclick={onAddNode}>
        <Icon icon={Plus} size={14} />{labWords.lab.addNode}
      </button>
    </Segments>
  {/if}
  <Footnote />
</div>

<style>
  .corner {
    position: absolute;
    z-index: 6;
    bottom: 12px;
    left: 16px;
    display: flex;
    right: 16px;
    gap: 8px;
    pointer-events: none;
  }
  .corner > :global([role='group']) {
    pointer-events: auto;
  }
  button:disabled {
    opacity: 0.5;
  }
  .lists {
    display: flex;
    gap: 32px;
    padding: 8px 12px;
  }
  label,
  span {
    display: flex;
    gap: 8px;
    align-items: center;
    min-height: 24px;
    overflow-wrap: normal;
    color: var(--ink-2);
  }
  input {
    margin: 0;
    accent-color: var(--accent);
  }
  i {
    width: 14px;
    border-top: 1.5px solid var(--accent);
  }
  i.sync {
    border-top: 4px solid var(--accent);
  }
  i.down {
    border-top: 1.5px dashed var(--danger-line);
  }
  /* A second row of controls would cover the nodes. */
  @container canvas (max-width: 500px) {
    .title {
      display: none;
    }
  }
</style>
