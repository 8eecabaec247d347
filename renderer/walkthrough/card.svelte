<script lang="ts">
  import Check from '@lucide/svelte/icons/check';
  import type { WalkthroughCard } from '../../shared/walkthrough/walkthrough.ts';
  import { words } from '../lib/words.ts';
  import Button from '../parts/button.svelte';
  import Icon from '../parts/icon.svelte';
  import { isBegun } from './walkthrough-tasks.ts';

  interface Props {
    card: WalkthroughCard;
    /** Its place in the course, counted from 1. Missing if it has none. */
    number?: number | undefined;
    /** The only card of its section, and the main thing to do on the page. */
    featured: boolean;
    /** False while there is no engine. */
    enabled: boolean;
    busy: boolean;
    onStart: () => void;
  }
  let { card, number, featured, enabled, busy, onStart }: Props = $props();

  const text = words.walkthrough;
  const done = $derived(card.progress?.done ?? 0);
  const isFinished = $derived(done === card.steps.length);
  const button = $derived(isBegun(card) ? text.resume : isFinished ? text.again : text.start);
</script>

<li class:featured>
  {#if number !== undefined}
    <span class="number" class:finished={isFinished} aria-hidden="true">
      {#if isFinished}<Icon icon={Check} size={14} />{:else}{number}{/if}
    </span>
  {/if}
  <div class="grow">
    <svelte:element this={featured ? 'h2' : 'h3'} class="title">{card.title}</svelte:element>
    <p class="sub">{card.summary}</p>
    <p class="facts">
      {text.minutes(card.minutes)} · {text.needs(card.needs.nodes, card.recipeTitle)}
      {#if isFinished}· {text.finished}{:else if done > 0}· {text.progress(done, card.steps.length)}{/if}
    </p>
  </div>
  <Button
    small={!featured}
    kind={featured ? 'primary' : 'plain'}
    disabled={!enabled}
    {busy}
    aria-label="{button}: {card.title}"
    onclick={onStart}>{button}</Button
  >
</li>

<style>
  li {
    display: flex;
    gap: 12px;
    align-items: start;
    padding: 12px;
    border: 1px solid var(--line-2);
    border-radius: var(--r-8);
    background: var(--surface);
  }
  .featured {
    align-items: center;
    padding: 16px;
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
