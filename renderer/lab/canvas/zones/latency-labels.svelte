<script lang="ts">
  import { getLab } from '../../lab-state.svelte.ts';
  import { getCanvas } from '../canvas-state.svelte.ts';
  import { formatRectStyle } from '../rects.ts';
  import { canvasWords } from '../words.ts';
  import { findLatencyGap } from './latencies.ts';

  // The latencies in the gaps between adjacent zones. Each is a button that selects one of its links.
  const lab = getLab();
  const canvas = getCanvas();
  const words = canvasWords.zones;
</script>

{#each canvas.zoneLatencies as latency (latency.links[0].key)}
  {@const gap = findLatencyGap(latency, canvas.layout)}
  {@const [link] = latency.links}
  {#if gap !== null}
    <button
      class="nopan t11"
      style={formatRectStyle(gap)}
      aria-label="{words.link(latency.from, latency.to, link.short)} {words.eachWay}"
      onclick={(event) => {
        event.stopPropagation();
        lab.selectPair(link.from, link.to);
      }}
    >
      <b>{link.short}</b>
      {words.eachWay}
    </button>
  {/if}
{/each}

<style>
  button {
    position: absolute;
    padding: 0;
    border: 0;
    background: none;
    color: var(--ink-2);
    white-space: nowrap;
    pointer-events: auto;
    cursor: pointer;
  }
  b {
    display: block;
    border-bottom: 1.5px solid var(--warn-line);
    color: var(--warn);
    font-size: 12px;
  }
</style>
