<script lang="ts" module>
  /** The card's style. `featured`: the main suggestion on Home. `next`: a small card. `row`: an entry in a list. */
  export type CardForm = 'featured' | 'next' | 'row';
</script>

<script lang="ts">
  import Check from '@lucide/svelte/icons/check';
  import Play from '@lucide/svelte/icons/play';
  import type { WalkthroughCard } from '../../shared/walkthrough/walkthrough.ts';
  import { words } from '../lib/words.ts';
  import Button from '../parts/button.svelte';
  import Icon from '../parts/icon.svelte';
  import { isWalkthroughInProgress, isWalkthroughFinished } from './walkthrough-tasks.ts';

  /** A walkthrough on Home: its title, summary, duration and progress, with a button that starts or continues it. */
  interface Props {
    card: WalkthroughCard;
    /** The walkthrough's position in the course, counted from 1. Omitted if it is not part of the course. */
    number?: number | undefined;
    form: CardForm;
    /** Whether it can be started. False while no engine is available. */
    enabled: boolean;
    busy: boolean;
    onStart: () => void;
  }
  let { card, number, form, enabled, busy, onStart }: Props = $props();

  const text = words.walkthrough;
  const doneSteps = $derived(card.progress?.done ?? 0);
  const finished = $derived(isWalkthroughFinished(card));
  const startLabel = $derived(finished ? text.again : text.start);
  const buttonLabel = $derived(isWalkthroughInProgress(card) ? text.resume : startLabel);
</script>

<li class={form === 'row' ? 'listed' : form}>
  {#if number !== undefined}
    <span class="number" class:finished aria-hidden="true">
      {#if finished}<Icon icon={Check} size={14} />{:else}{number}{/if}
    </span>
  {/if}
  <div class="grow">
    <b class="title" class:cut={form === 'next'} title={form === 'next' ? card.title : undefined}>{card.title}</b>
    <p class="sub" title={form === 'row' ? undefined : card.summary}>{card.summary}</p>
    <p class="facts">
      {text.minutes(card.minutes)} · {text.needs(card.needs.nodes, card.recipeTitle)}
      {#if finished}· {text.finished}{:else if doneSteps > 0}· {text.progress(doneSteps, card.steps.length)}{/if}
    </p>
  </div>
  <Button
    small={form === 'row'}
    kind={form === 'featured' ? 'primary' : 'plain'}
    {...form === 'row' ? {} : { icon: Play }}
    disabled={!enabled}
    {busy}
    aria-label="{buttonLabel}: {card.title}"
    onclick={onStart}
  >
    {buttonLabel}
  </Button>
</li>

<style>
  li {
    display: flex;
    gap: 12px;
    align-items: center;
  }
  .listed {
    align-items: start;
    padding: 10px 0;
    border-top: 1px solid var(--line);
  }
  .featured,
  .next {
    padding: 0 var(--inside);
    border: 1px solid var(--line);
    border-radius: var(--r-8);
    background: var(--surface);
    box-shadow: var(--e-1);
  }
  .featured {
    padding: 0 24px;
  }
  .title {
    display: block;
  }
  /* The title and the summary span the whole width, and the button is beside the facts. */
  .next {
    display: grid;
    grid-template-columns: minmax(0, 1fr) auto;
    gap: 2px 8px;
    align-content: center;
  }
  .next .grow {
    display: contents;
  }
  .next :is(.title, .sub) {
    grid-column: span 2;
  }
  .next .title {
    font-size: 15px;
  }
  .featured .title {
    margin-bottom: 4px;
    font-size: 20px;
    line-height: 24px;
    letter-spacing: -0.01em;
  }
  :is(.featured, .next) .sub {
    display: -webkit-box;
    overflow: hidden;
    -webkit-box-orient: vertical;
    -webkit-line-clamp: 2;
    line-clamp: 2;
  }
  .next .sub {
    margin-top: 2px;
    font: var(--t-12) var(--sans);
  }
  @media (max-height: 760px) {
    li.next .sub {
      -webkit-line-clamp: 1;
      line-clamp: 1;
    }
  }
  .featured > :global(.btn) {
    height: 36px;
    padding: 0 20px;
  }
  .number {
    display: grid;
    flex: none;
    place-items: center;
    width: 24px;
    height: 24px;
    border-radius: 50%;
    background: var(--hover);
    color: var(--ink-2);
    font: var(--t-12) var(--sans);
  }
  .finished {
    background: var(--accent-soft);
    color: var(--accent);
  }
  .title,
  .sub {
    overflow-wrap: anywhere;
  }
  .facts {
    margin-top: 4px;
    color: var(--ink-3);
    font: var(--t-12) var(--sans);
  }
</style>
