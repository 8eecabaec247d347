<script lang="ts">
  import { getLab } from '../../lab-state.svelte.ts';
  import { getCanvas } from '../canvas-state.svelte.ts';
  import { formatRectStyle } from '../rects.ts';
  import ClientLines from './client-lines.svelte';
  import ClientNode from './client-node.svelte';

  // The client nodes of `quorate run` for which the canvas has room, with a line for each server that they use.
  const lab = getLab();
  const canvas = getCanvas();
</script>

{#each canvas.clientNodes as { name, box, isCompact, lines } (name)}
  {@const client = lab.view?.clients?.find((one) => one.name === name)}
  {#if client !== undefined}
    <ClientLines {lines} />
    <div style={formatRectStyle(box)}><ClientNode {client} {isCompact} /></div>
  {/if}
{/each}

<style>
  div {
    position: absolute;
  }
</style>
