<script lang="ts">
  import Mark from '../../parts/mark.svelte';
  import Unbroken from '../../parts/unbroken.svelte';
  import { getLab } from '../lab-state.svelte.ts';
  import { labWords } from '../words.ts';
  import type { PresentState } from './present.ts';

  /** The last row of the incident card's story. It does not scroll with the timeline. */
  interface Props {
    present: PresentState;
  }
  let { present }: Props = $props();

  const lab = getLab();
  const words = labWords.incident;
  const { timer } = $derived(present);
  /** When the first timed link fault heals by itself, or Infinity if no link fault has a duration. */
  const linksHealAt = $derived(Math.min(...lab.faults.allFaults.map(({ until }) => until ?? Infinity)));
  const describeHealing = $derived(
    lab.faults.allFaults.every(({ until }) => until === linksHealAt)
      ? labWords.links.endsIn
      : labWords.links.nextEndsIn,
  );
</script>

<div class="now" role="group" aria-label={words.now}>
  <h3>{words.now}</h3>
  <span class="icon"><Mark kind={present.mark} /></span>
  <p class="key"><Unbroken text={present.text} /></p>
  {#each present.risks as { mark, text }, index (index)}
    <p class="sub t12" class:lost={mark === 'danger'}><Unbroken {text} /></p>
  {/each}
  {#if linksHealAt !== Infinity}
    <p class="sub t12 figures" role="timer">
      {labWords.links.faultyLinksTitle}: {describeHealing(linksHealAt - lab.shownTime)}
    </p>
  {/if}
  {#if timer !== undefined}
    {@const elapsedMs = Math.min(Math.max(0, lab.shownTime - timer.startedAt), timer.ms)}
    <div class="timer t12" role="timer">
      <b>{timer.name}</b>
      <span class="figures">{words.timerProgress(elapsedMs, timer.ms)}</span>
      <i style:--share="{(100 * elapsedMs) / timer.ms}%"></i>
      <p class="sub">{timer.note}</p>
    </div>
  {/if}
</div>

<style>
  .now {
    display: grid;
    flex: none;
    grid-template-columns: 52px 16px minmax(0, 1fr);
    gap: 0 7px;
    padding: 10px 16px;
    border-top: 1px solid var(--line);
    overflow-wrap: anywhere;
  }
  .now > :is(p, div) {
    grid-column: 3;
  }
  h3 {
    font: var(--strong) 12px/20px var(--sans);
    text-align: right;
  }
  .icon {
    padding-top: 2px;
  }
  .key,
  .lost {
    font-weight: var(--strong);
  }
  .lost {
    color: var(--danger);
  }
  .timer {
    display: grid;
    grid-template-columns: minmax(0, 1fr) auto;
    gap: 4px 8px;
    margin-top: 4px;
    padding: 6px 10px;
    border-radius: var(--r-4);
    background: var(--accent-soft);
  }
  .timer > :is(i, p) {
    grid-column: 1 / -1;
  }
  i {
    height: 4px;
    border-radius: 2px;
    background: linear-gradient(to right, var(--accent) var(--share), var(--surface) 0);
  }
  @media (max-height: 620px) {
    .now {
      grid-template-columns: auto 16px minmax(0, 1fr);
      padding-block: 4px;
    }
    .timer > :is(i, p) {
      display: none;
    }
  }
</style>
