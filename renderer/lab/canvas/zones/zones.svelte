<script lang="ts">
  import { getLab } from '../../lab-state.svelte.ts';
  import { getCanvas } from '../canvas-state.svelte.ts';
  import { describeGroupLosses } from './summaries.ts';
  import Zone from './zone.svelte';

  // The frames of the lab's zones or, in a lab without zones, of its hosts.
  const lab = getLab();
  const canvas = getCanvas();
  const forecasts = $derived(
    lab.view === null || lab.drawnDatabase === undefined
      ? null
      : describeGroupLosses(lab.view, lab.drawnDatabase, canvas.groupKey),
  );
</script>

{#each canvas.layout.blocks as block, index (index)}
  {#if block.group !== null}
    <Zone
      {block}
      name={block.group}
      forecast={canvas.partitionPicture === null ? forecasts?.get(block.group) : undefined}
    />
  {/if}
{/each}
