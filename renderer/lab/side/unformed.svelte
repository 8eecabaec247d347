<script lang="ts">
  import Mark from '../../parts/mark.svelte';
  import { getLab } from '../lab-state.svelte.ts';
  import { labWords } from '../words.ts';
  import Unbroken from '../../parts/unbroken.svelte';

  // A note in the lab's side panel that no cluster has been formed, either on request or because the deploy is
  // unfinished.
  const lab = getLab();
  const words = labWords.entities;
  const isIntended = $derived(lab.view?.state !== 'incomplete');
  /** The product's command that creates a cluster. */
  const command = $derived(lab.recipe?.console.find((line) => / init\b/.test(line)));
</script>

<div class="unformed" role="note">
  <Mark kind="todo" />
  <p>
    <b>{words.unformed}</b>
    {isIntended ? words.unformedText : words.unfinished}
    {#if isIntended && command !== undefined}{words.unformedTry} <code><Unbroken text={command} /></code>.{/if}
  </p>
</div>

<style>
  .unformed {
    display: grid;
    grid-template-columns: 16px minmax(0, 1fr);
    gap: 8px;
    padding: 8px 16px;
    border-bottom: 1px solid var(--line);
    background: var(--sunken);
    font-size: 12px;
    line-height: 18px;
  }
  p {
    color: var(--ink-2);
  }
  b {
    color: var(--ink);
  }
</style>
