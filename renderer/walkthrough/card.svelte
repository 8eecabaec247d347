<script lang="ts" module>
  /**
   * How a walkthrough is presented. `featured`: as the main suggestion on Home. `next`: as a small box that suggests
   * what to do next. `row`: as an entry in a list.
   */
  export type WalkthroughCardVariant = 'featured' | 'next' | 'row';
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
    walkthrough: WalkthroughCard;
    /** The walkthrough's position in the course, counted from 1. Omitted if it is not part of the course. */
    courseNumber?: number | undefined;
    variant: WalkthroughCardVariant;
    /** False while no engine is available, or a walkthrough is starting. */
    canStart: boolean;
    isStarting: boolean;
    onStart: () => void;
  }
  let { walkthrough, courseNumber, variant, canStart, isStarting, onStart }: Props = $props();

  const text = words.walkthrough;
  const isRow = $derived(variant === 'row');
  const isTitleTruncated = $derived(variant === 'next');
  const doneStepCount = $derived(walkthrough.progress?.done ?? 0);
  const finished = $derived(isWalkthroughFinished(walkthrough));
  const startLabel = $derived(finished ? text.startAgain : text.start);
  const buttonLabel = $derived(isWalkthroughInProgress(walkthrough) ? text.resume : startLabel);
</script>

<li class={isRow ? 'listed' : variant}>
  {#if courseNumber !== undefined}
    <span class="number" class:finished aria-hidden="true">
      {#if finished}<Icon icon={Check} size={14} />{:else}{courseNumber}{/if}
    </span>
  {/if}
  <div class="grow">
    <b class="title" class:cut={isTitleTruncated} title={isTitleTruncated ? walkthrough.title : undefined}>
      {walkthrough.title}
    </b>
    <p class="sub" title={isRow ? undefined : walkthrough.summary}>{walkthrough.summary}</p>
    <p class="facts">
      {text.minutes(walkthrough.minutes)} · {text.requiredLab(walkthrough.needs.nodes, walkthrough.recipeTitle)}
      {#if finished}· {text.finished}{:else if doneStepCount > 0}· {text.progress(
          doneStepCount,
          walkthrough.steps.length,
        )}{/if}
    </p>
  </div>
  <Button
    small={isRow}
    kind={variant === 'featured' ? 'primary' : 'plain'}
    {...isRow ? {} : { icon: Play }}
    disabled={!canStart}
    busy={isStarting}
    aria-label="{buttonLabel}: {walkthrough.title}"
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
