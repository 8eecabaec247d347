<script lang="ts">
  import { summaryOf } from '../../../shared/links/overview.ts';
  import Button from '../../parts/button.svelte';
  import Mark from '../../parts/mark.svelte';
  import { getLab } from '../lab-state.svelte.ts';
  import { labWords } from '../words.ts';
  import { healCommand } from './commands.ts';
  import { getLinks } from './link-tasks.svelte.ts';

  const lab = getLab();
  const links = getLinks();
  const words = labWords.links;
  const summary = $derived(summaryOf(lab.faults));
  const ends = $derived(lab.faults.all.map(({ until }) => until ?? Infinity));
  const next = $derived(Math.min(...ends));

  function showAll(): void {
    while (lab.deselect());
    lab.resize({ sideShown: true });
  }
</script>

<!-- On the canvas, so that no fault is forgotten. -->
{#if summary !== ''}
  <div class="notice" role="group" aria-label={words.bad}>
    <Mark kind={links.isChanging || links.isHealing ? 'run' : 'warn'} size={14} />
    <button class="summary cut" title={summary} onclick={showAll}>{summary}</button>
    {#if next !== Infinity}
      <span class="sub" role="timer"
        >{(ends.every((end) => end === next) ? words.endsIn : words.someEndIn)(next - lab.now)}</span
      >
    {/if}
    {#if lab.past.shown === null && links.canHeal}
      <Button small title={healCommand(lab.name)} busy={links.isHealing} onclick={() => void links.heal()}
        >{words.heal}</Button
      >
    {/if}
  </div>
{:else if links.isChanging}
  <div class="notice working">
    <Mark kind="run" size={14} />{links.buildLine === null ? words.applying : words.buildingShort}
  </div>
{/if}

<style>
  .notice {
    display: flex;
    gap: 8px;
    align-items: center;
    min-width: 0;
    height: 30px;
    padding: 0 8px;
    border: 1px solid var(--warn-line);
    border-radius: var(--r-4);
    background: var(--warn-soft);
    font: var(--t-12) var(--sans);
    white-space: nowrap;
    pointer-events: auto;
  }
  .working {
    border-color: var(--line-2);
    background: var(--surface);
  }
  .notice > :global(.btn) {
    flex: none;
    margin-right: -6px;
  }
  .summary {
    min-width: 0;
    padding: 4px 0;
    border: 0;
    background: none;
    font: var(--strong) var(--t-12) var(--sans);
    cursor: pointer;
  }
  .summary:hover {
    text-decoration: underline;
  }
</style>
