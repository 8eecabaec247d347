<script lang="ts">
  import { words as pageWords } from '../../lib/words.ts';
  import Button from '../../parts/button.svelte';
  import Mark from '../../parts/mark.svelte';
  import { labWords } from '../words.ts';
  import { getLinks } from './link-tasks.svelte.ts';

  // The progress line in the link and partition forms while faults are applied. If an image must be built first, it
  // shows the build's output and a Cancel button.
  const linkTasks = getLinks();
  const words = labWords.links;
  const isBuildingImage = $derived(linkTasks.imageBuildLine !== null);
</script>

{#if linkTasks.isChanging}
  <div class="progress t12">
    <Mark kind="run" size={14} />
    <span role="status">{isBuildingImage ? words.buildingImage : words.applying}</span>
    {#if isBuildingImage}
      <Button small onclick={() => linkTasks.cancel()}>{pageWords.common.cancel}</Button>
      <code class="cut dim" title={linkTasks.imageBuildLine}>{linkTasks.imageBuildLine}</code>
    {/if}
  </div>
{/if}

<style>
  .progress {
    display: grid;
    grid-template-columns: 14px minmax(0, 1fr) auto;
    gap: 2px 6px;
    align-items: center;
  }
  code {
    grid-column: 2 / -1;
    font-size: 11px;
  }
</style>
