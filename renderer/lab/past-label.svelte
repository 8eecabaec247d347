<script lang="ts">
  import Button from '../parts/button.svelte';
  import { getLab } from './lab-state.svelte.ts';
  import { labWords } from './words.ts';

  const lab = getLab();
  const words = labWords.past;
</script>

<!-- A label on the canvas with the time of the past view being shown, and a button that returns to the live view. -->
{#if lab.pastViews.shownTime !== null}
  {@const hasRecordedView = lab.pastViews.noViewReason === ''}
  <div class="past-label" role="status">
    <b>{hasRecordedView ? words.asItWasAt(lab.pastViews.shownTime) : words.notObservedAt(lab.pastViews.shownTime)}</b>
    <Button small onclick={() => lab.pastViews.returnToLive()}>{words.backToLive}</Button>
  </div>
{/if}

<style>
  .past-label {
    display: flex;
    flex: none;
    gap: 12px;
    align-items: center;
    padding: 2px 2px 2px 12px;
    border: 1px solid var(--accent);
    border-radius: var(--r-4);
    background: var(--accent-soft);
    white-space: nowrap;
    pointer-events: auto;
  }
</style>
