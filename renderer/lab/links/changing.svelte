<script lang="ts">
  import Mark from '../../parts/mark.svelte';
  import { labWords } from '../words.ts';
  import { getLinks } from './link-tasks.svelte.ts';

  const links = getLinks();
  const words = labWords.links;
</script>

<!--
  A notice on the canvas while link faults are being applied. It is shown there because the form that started the change
  may have been closed.
-->
{#if links.isChanging}
  {@const isBuildingImage = links.imageBuildLine !== null}
  <p><Mark kind="run" size={14} />{isBuildingImage ? words.buildingImageShort : words.applying}</p>
{/if}

<style>
  p {
    display: flex;
    gap: 8px;
    align-items: center;
    height: 30px;
    padding: 0 8px;
    border: 1px solid var(--line-2);
    border-radius: var(--r-4);
    background: var(--surface);
    font: var(--t-12) var(--sans);
    white-space: nowrap;
  }
</style>
