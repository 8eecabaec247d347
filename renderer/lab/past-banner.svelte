<script lang="ts">
  import Button from '../parts/button.svelte';
  import Empty from '../parts/empty.svelte';
  import { getLab } from './lab-state.svelte.ts';
  import { labWords } from './words.ts';

  const lab = getLab();
  const words = labWords.past;
</script>

<!-- Shown on the canvas during a past view: a frame, the time, and a button back to live. -->
{#if lab.past.shown !== null}
  <div class="frame"></div>
  <div class="past-label" role="status">
    <b>{(lab.past.why === '' ? words.asItWas : words.unseen)(lab.past.shown)}</b>
    <Button small onclick={() => lab.past.live()}>{words.backToLive}</Button>
  </div>
  {#if lab.past.why !== ''}
    <div class="why"><Empty title={words.notRecorded} text={lab.past.why} /></div>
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
  .past-label {
    position: absolute;
    left: 50%;
    top: 8px;
    z-index: 7;
    display: flex;
    gap: 12px;
    align-items: center;
    padding: 4px 4px 4px 12px;
    border: 1px solid var(--accent);
    border-radius: var(--r-4);
    background: var(--accent-soft);
    white-space: nowrap;
    transform: translateX(-50%);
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
