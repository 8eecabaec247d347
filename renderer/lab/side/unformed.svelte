<script lang="ts">
  import Mark from '../../parts/mark.svelte';
  import { getLab } from '../lab-state.svelte.ts';
  import { labWords } from '../words.ts';

  // A note in the lab's side panel that no cluster has been formed: the lab was deployed with `form=false`, or its
  // deploy is unfinished.
  const lab = getLab();
  const words = labWords.entities;
  const isUnformedOnPurpose = $derived(lab.view?.state !== 'incomplete');
</script>

<div class="unformed" role="note">
  <Mark kind="todo" />
  <p>
    <b>{words.unformedTitle}</b>
    {isUnformedOnPurpose ? words.unformedOnPurpose : words.unformedAfterStoppedDeploy}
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
