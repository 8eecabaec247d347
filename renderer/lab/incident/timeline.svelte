<script lang="ts">
  import { tick } from 'svelte';
  import { formatTimeOfDay } from '../../lib/format.ts';
  import Glyph from '../../parts/glyph.svelte';
  import Mark from '../../parts/mark.svelte';
  import Unbroken from '../../parts/unbroken.svelte';
  import { labWords } from '../words.ts';
  import FaultNumber from './fault-number.svelte';
  import type { TimelineRow } from './timeline.ts';
  import WarningText from './warning-text.svelte';

  /**
   * The timeline of the incident card. A rail joins its rows, and is red while writes fail. Where it does not fit into
   * the box that scrolls it, the oldest reactions are folded.
   */
  interface Props {
    rows: readonly TimelineRow[];
    commandsWithButton: readonly string[];
  }
  let { rows, commandsWithButton }: Props = $props();

  const words = labWords.incident;
  let list = $state<HTMLElement | null>(null);
  let foldedCount = $state(0);
  let isUnfolded = $state(false);
  const reactions = $derived(rows.filter(({ afterMs }) => afterMs !== undefined));
  const folded = $derived(reactions.slice(0, isUnfolded ? 0 : foldedCount));
  const rowCount = $derived(rows.length);

  /** Folds as few reactions as needed. All steps come before the next paint. */
  async function foldToFit(element: HTMLElement, box: Element): Promise<void> {
    const overflows = () =>
      element.getBoundingClientRect().bottom + box.scrollTop > box.getBoundingClientRect().bottom + 1;
    foldedCount = 0;
    await tick();
    // The row that stands for the folded ones takes the room of one.
    for (let count = 2; count <= reactions.length && overflows(); count++) {
      foldedCount = count;
      await tick();
    }
  }

  $effect(() => {
    const element = list;
    const box = element?.closest('[data-scrolls]');
    if (element == null || box == null || isUnfolded || rowCount === 0) return;
    let frame = 0;
    const observer = new ResizeObserver(() => {
      cancelAnimationFrame(frame);
      frame = requestAnimationFrame(() => void foldToFit(element, box));
    });
    for (const one of [element, box, document.documentElement]) observer.observe(one);
    return () => {
      observer.disconnect();
      cancelAnimationFrame(frame);
    };
  });

  /** The button disappears, so the focus moves to the box that scrolls. */
  function unfold(): void {
    list?.closest<HTMLElement>('[data-scrolls]')?.focus();
    isUnfolded = true;
  }
</script>

<ol class:untimed={rows.every(({ at }) => at === null)} bind:this={list}>
  {#each rows as row, index (index)}
    {@const { text, details, at, afterMs, icon, warnings, explanation, areWritesFailing } = row}
    {#if row === folded[0]}
      <li class="entry" class:failing={areWritesFailing}>
        <span class="icon"><i></i></span>
        <button type="button" onclick={unfold}>{words.earlierReactions(folded.length)}</button>
      </li>
    {:else if !folded.includes(row)}
      <li class="entry" class:failing={areWritesFailing}>
        {#if at !== null}<time class="figures">
            {afterMs === undefined ? formatTimeOfDay(at) : words.after(afterMs)}
          </time>{/if}
        <span class="icon">
          {#if typeof icon === 'number'}<FaultNumber number={icon} />
          {:else if icon === 'leader' || icon === 'active'}<Glyph kind={icon} />
          {:else if icon === 'dot' || icon === 'step'}<i class={icon}></i>
          {:else}<Mark kind={icon} />{/if}
        </span>
        {#if text !== ''}<p class:key={typeof icon === 'number' || icon === 'step'}><Unbroken {text} /></p>{/if}
        {#if details.length > 0}<p class="sub t12"><Unbroken text={details.join(' ')} /></p>{/if}
        {#each warnings ?? [] as warning, warningIndex (warningIndex)}<WarningText
            {warning}
            {commandsWithButton}
          />{/each}
        {#if explanation !== undefined}
          <p class="why t12"><b>{words.whyWait(explanation.ms)}</b> {explanation.text}</p>
        {/if}
      </li>
    {/if}
  {/each}
</ol>

<style>
  ol {
    --time: 58px;
  }
  .untimed {
    --time: 0px;
  }
  .entry {
    position: relative;
    padding: 0 0 6px calc(var(--time) + 24px);
    overflow-wrap: anywhere;
  }
  .entry:not(:last-child)::before {
    content: '';
    position: absolute;
    inset: 20px auto 0 calc(var(--time) + 7px);
    width: 2px;
    background: var(--line-2);
  }
  .entry.failing:not(:last-child)::before {
    background: var(--danger);
  }
  button {
    padding: 0;
    border: 0;
    background: none;
    color: var(--accent);
    font: inherit;
    cursor: pointer;
  }
  time {
    position: absolute;
    right: calc(100% - var(--time) + 6px);
    color: var(--ink-2);
    font-size: 12px;
    white-space: nowrap;
  }
  .icon {
    position: absolute;
    top: 2px;
    left: var(--time);
    display: flex;
  }
  i {
    width: 16px;
    height: 16px;
    background: radial-gradient(circle, var(--edge) 3px, transparent 3.5px);
  }
  .step {
    background: radial-gradient(circle, var(--ink) 4px, transparent 4.5px);
  }
  .entry > :global([role='note'] + [role='note']) {
    margin-top: 8px;
  }
  .key {
    font-weight: var(--strong);
  }
  .why {
    margin-top: 4px;
    padding: 6px 10px;
    border-radius: var(--r-4);
    background: var(--accent-soft);
  }
  @media (max-width: 1200px) {
    .entry {
      padding-bottom: 4px;
      font: var(--t-12) var(--sans);
    }
    .icon {
      top: 0;
    }
    .entry:not(:last-child)::before {
      top: 17px;
    }
  }
</style>
