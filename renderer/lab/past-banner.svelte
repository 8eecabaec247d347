<script lang="ts">
  import Empty from '../parts/empty.svelte';
  import { getLab } from './lab-state.svelte.ts';
  import { labWords } from './words.ts';

  const lab = getLab();
  const words = labWords.past;
</script>

<!-- Frames the canvas while it shows a past view. If nothing was recorded at that time, it says why. -->
{#if lab.pastViews.shownTime !== null}
  <div class="frame"></div>
  {#if lab.pastViews.noViewReason !== ''}
    <div class="why"><Empty title={words.notRecorded} text={lab.pastViews.noViewReason} /></div>
  {/if}
{/if}

<style>
  .frame {
    position: absolute;
    inset: 0;
    z-index: 6;
    border: 2px solid var(--accent);
    pointer-events: none;
  }
  .why {
    position: absolute;
    left: 50%;
    top: 50%;
    z-index: 6;
    width: min(480px, 90%);
    background: var(--surface);
    transform: translate(-50%, -50%);
  }
</style>
