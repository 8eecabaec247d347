<script lang="ts">
  import { advisePlacement } from '../../../shared/verdict/placement.ts';
  import { getShell } from '../../lib/shell.svelte.ts';
  import Glyph from '../../parts/glyph.svelte';
  import { getLab } from '../lab-state.svelte.ts';
  import { labWords } from '../words.ts';
  import { listVirtualIpAddresses } from './addresses.ts';
  import { barHeightPx, getCanvas } from './canvas-state.svelte.ts';
  import { describeReplication, describeUsualLinks } from './replication/caption.ts';
  import { canvasWords as words } from './words.ts';
  import { findLatencyGap } from './zones/latencies.ts';

  // The bar above the nodes. It names the drawn database, and says how that replicates and where its replicas should
  // be. It also lists what has no place in the drawing: addresses on no node, and latencies between distant frames.
  const shell = getShell();
  const lab = getLab();
  const canvas = getCanvas();

  const drawn = $derived(lab.drawnDatabase);
  const caption = $derived(drawn === undefined ? '' : describeReplication(drawn, canvas.drawnLinks));
  const legend = $derived(describeUsualLinks(canvas.replicationArrows.map(({ link }) => link)));
  const advice = $derived(
    lab.view === null || canvas.partitionPicture !== null ? undefined : advisePlacement(lab.view)?.advice,
  );
  const unassignedAddresses = $derived(
    lab.view === null ? [] : listVirtualIpAddresses(lab.view).filter(({ nodes }) => nodes.length === 0),
  );
  const latencies = $derived(
    canvas.zoneLatencies
      .filter((latency) => findLatencyGap(latency, canvas.layout) === null)
      .map(({ from, to, links }) => words.zones.link(from, to, links[0].short))
      .join(' · '),
  );
</script>

<div class="database-bar t12" style:height="{barHeightPx}px">
  {#if drawn !== undefined}<b>{drawn.title}</b>{/if}
  <p class="method text sub" class:secondary={advice !== undefined} title={caption}>{caption}</p>
  {#if legend !== ''}<p class="legend sub" class:secondary={advice !== undefined}>{legend}</p>{/if}
  {#each unassignedAddresses as { name, address, isKnown } (name)}
    <p class="unassigned" class:unknown={!isKnown}>
      <Glyph kind={isKnown ? 'gone' : 'unknown'} size={12} />
      <span class="cut">
        {name}
        {address}
        {isKnown ? labWords.entities.onNoNode : labWords.entities.locationUnknown}
      </span>
    </p>
  {/each}
  {#if latencies !== ''}<p class="text c-warn" title={latencies}>{latencies}</p>{/if}
  {#if advice !== undefined}<p class="advice text" title={advice}>{advice}</p>
    <p class="how">
      <button onclick={() => shell.openManual('docs/faults.md', 'survive-the-loss-of-a-zone')}>
        {words.zones.showHow}
      </button>
    </p>{/if}
</div>

<style>
  .database-bar {
    position: absolute;
    z-index: 6;
    inset: 0 calc(16px + var(--incident-width, 0px)) auto 16px;
    container: database-bar / inline-size;
    display: flex;
    gap: 12px;
    align-items: center;
    padding-top: 6px;
    pointer-events: none;
  }
  .database-bar > :global(*) {
    pointer-events: auto;
  }
  b {
    flex: none;
    font-size: 13px;
  }
  .text {
    display: -webkit-box;
    -webkit-box-orient: vertical;
    -webkit-line-clamp: 2;
    line-clamp: 2;
    overflow: hidden;
    background: var(--sunken);
  }
  .legend {
    display: flex;
    flex: none;
    gap: 8px;
    align-items: center;
    background: var(--sunken);
  }
  .legend::before {
    content: '';
    width: 20px;
    border-top: 4px solid var(--accent);
  }
  .method.secondary {
    flex: none;
    max-width: 30%;
  }
  .advice {
    margin-left: auto;
    text-align: right;
  }
  .how {
    flex: none;
  }
  .how button {
    padding: 0;
    border: 0;
    background: none;
    color: var(--accent);
    font: inherit;
    text-decoration: underline;
    cursor: pointer;
  }
  .unassigned {
    display: flex;
    gap: 4px;
    align-items: center;
    min-width: 0;
    padding: 0 8px;
    border: 1px dashed var(--warn-line);
    border-radius: 8px;
    background: var(--warn-soft);
    color: var(--warn);
  }
  .unknown {
    border-color: var(--edge);
    background: var(--sunken);
    color: var(--ink-2);
  }
  @container database-bar (max-width: 1200px) {
    .method.secondary {
      display: none;
    }
  }
  @container database-bar (max-width: 800px) {
    .secondary {
      display: none;
    }
  }
  @container database-bar (max-width: 560px) {
    .method {
      display: none;
    }
  }
  @container database-bar (max-width: 380px) {
    .legend {
      display: none;
    }
  }
  @container database-bar (max-width: 160px) {
    b,
    p {
      display: none !important;
    }
  }
</style>
