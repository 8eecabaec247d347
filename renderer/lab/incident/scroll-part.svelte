<script lang="ts">
  import ChevronDown from '@lucide/svelte/icons/chevron-down';
  import type { Snippet } from 'svelte';
  import Icon from '../../parts/icon.svelte';
  import { labWords } from '../words.ts';

  interface Props {
    name: string;
    /** Each `h3` among them names the element after it. */
    children: Snippet;
  }
  let { name, children }: Props = $props();

  /** In pixels: a margin that is out of view hides nothing. */
  const margin = 16;
  let box = $state<HTMLElement | null>(null);
  let content = $state<HTMLElement | null>(null);
  /** The headings of what is not wholly in view below. Null if nothing is. */
  let below = $state.raw<readonly string[] | null>(null);

  function measure(): void {
    if (box === null || content === null) return;
    const { bottom } = box.getBoundingClientRect();
    const isBelow = (element: Element | null) => (element?.getBoundingClientRect().bottom ?? 0) > bottom + 1;
    const headings = [...content.querySelectorAll('h3')].filter((one) => isBelow(one.nextElementSibling));
    const hasMore = box.scrollHeight - box.clientHeight - box.scrollTop > margin;
    below = hasMore ? headings.map(({ textContent }) => textContent) : null;
  }

  $effect(() => {
    if (box === null || content === null) return;
    let frame = 0;
    // The cue changes the size of the box, which an observer may not do while it is called.
    const observer = new ResizeObserver(() => {
      cancelAnimationFrame(frame);
      frame = requestAnimationFrame(measure);
    });
    for (const element of [box, content]) observer.observe(element);
    return () => {
      observer.disconnect();
      cancelAnimationFrame(frame);
    };
  });

  /** The button goes away at the end, so the keyboard moves into what it scrolls. */
  function scroll(): void {
    box?.focus();
    box?.scrollBy({ top: box.clientHeight - margin });
  }
</script>

<!-- It can be focused, so that the keyboard can scroll it. -->
<!-- svelte-ignore a11y_no_noninteractive_tabindex -->
<div class="box" bind:this={box} tabindex="0" role="group" aria-label={name} onscroll={measure}>
  <div bind:this={content}>{@render children()}</div>
</div>
{#if below !== null}
  <button type="button" onclick={scroll}><Icon icon={ChevronDown} size={14} />{labWords.incident.more(below)}</button>
{/if}

<style>
  .box {
    min-height: 0;
    overflow-y: auto;
    scrollbar-width: thin;
    outline-offset: -2px;
  }
  button {
    display: flex;
    flex: none;
    gap: 6px;
    align-items: center;
    min-height: 24px;
    padding: 0 20px;
    border: 0;
    background: var(--sunken);
    color: var(--accent);
    font: var(--t-12) var(--sans);
    text-align: left;
    outline-offset: -2px;
    cursor: pointer;
  }
</style>
