<script lang="ts">
  import ChevronDown from '@lucide/svelte/icons/chevron-down';
  import type { Snippet } from 'svelte';
  import Icon from '../../parts/icon.svelte';
  import { labWords } from '../words.ts';

  /**
   * A scrolling part of the incident panel. If content is hidden below, a button lists its headings and scrolls down.
   */
  interface Props {
    label: string;
    /** The content. Each `h3` in it is the heading of the element that follows it. */
    children: Snippet;
  }
  let { label, children }: Props = $props();

  /** Overflow up to this size is only a margin, and does not count as hidden content. */
  const marginPx = 16;
  let scrollBox = $state<HTMLElement | null>(null);
  let content = $state<HTMLElement | null>(null);
  /** The headings of the sections that extend below the visible area, or null if nothing is hidden there. */
  let hiddenHeadings = $state.raw<readonly string[] | null>(null);

  function updateHiddenHeadings(): void {
    if (scrollBox === null || content === null) return;
    const { bottom } = scrollBox.getBoundingClientRect();
    const extendsBelowBox = (element: Element | null) => (element?.getBoundingClientRect().bottom ?? 0) > bottom + 1;
    const headings = [...content.querySelectorAll('h3')].filter((heading) =>
      extendsBelowBox(heading.nextElementSibling),
    );
    const hasMore = scrollBox.scrollHeight - scrollBox.clientHeight - scrollBox.scrollTop > marginPx;
    hiddenHeadings = hasMore ? headings.map(({ textContent }) => textContent) : null;
  }

  $effect(() => {
    if (scrollBox === null || content === null) return;
    let animationFrameId = 0;
    // Measure in the next frame: showing the button resizes the box, which is not allowed inside a ResizeObserver
    // callback.
    const observer = new ResizeObserver(() => {
      cancelAnimationFrame(animationFrameId);
      animationFrameId = requestAnimationFrame(updateHiddenHeadings);
    });
    for (const element of [scrollBox, content]) observer.observe(element);
    return () => {
      observer.disconnect();
      cancelAnimationFrame(animationFrameId);
    };
  });

  /** Scrolls down by one page. The button disappears at the end, so the focus moves to the box first. */
  function scrollDownOnePage(): void {
    scrollBox?.focus();
    scrollBox?.scrollBy({ top: scrollBox.clientHeight - marginPx });
  }
</script>

<!-- Focusable, so that it can be scrolled with the keyboard. -->
<!-- svelte-ignore a11y_no_noninteractive_tabindex -->
<div
  class="box"
  data-scrolls
  bind:this={scrollBox}
  tabindex="0"
  role="group"
  aria-label={label}
  onscroll={updateHiddenHeadings}
>
  <div bind:this={content}>{@render children()}</div>
</div>
{#if hiddenHeadings !== null}
  <button type="button" onclick={scrollDownOnePage}>
    <Icon icon={ChevronDown} size={14} />{labWords.incident.moreBelow(hiddenHeadings)}
  </button>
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
    padding: 0 16px;
    border: 0;
    background: var(--sunken);
    color: var(--accent);
    font: var(--t-12) var(--sans);
    text-align: left;
    outline-offset: -2px;
    cursor: pointer;
  }
</style>
