<script lang="ts">
  import { getLab } from '../lab-state.svelte.ts';
  import { getCanvas } from './canvas-state.svelte.ts';
  import { buildHostFrames } from './hosts.ts';

  // The labelled frames in the Cluster view around nodes that run on the same host.
  const lab = getLab();
  const canvas = getCanvas();
  const frames = $derived(buildHostFrames(lab.cards, canvas.positions, canvas.nodeWorldSize, canvas.layout.pitch));
</script>

{#each frames as { id, host, x, y, width, height, areAllNodesUnreachable: isAway } (id)}
  <div
    class="host"
    class:away={isAway}
    style="left:{x}px;top:{y}px;width:{width}px;height:{height}px"
    title={isAway ? `${host} does not respond` : `Host ${host}`}
  >
    {#if canvas.nodeForm !== 'cell'}<span>{host}</span>{/if}
  </div>
{/each}

<style>
  .host {
    position: absolute;
    border: 1px solid var(--line-2);
    border-radius: var(--r-8);
    background: color-mix(in srgb, var(--surface) 45%, transparent);
  }
  .away {
    border-style: dashed;
    border-color: var(--warn-line);
  }
  span {
    position: absolute;
    left: 8px;
    top: 2px;
    color: var(--ink-2);
    font-size: 11px;
    line-height: 14px;
    transform: scale(var(--inverse));
    transform-origin: left top;
  }
  .away span {
    color: var(--warn);
  }
</style>
