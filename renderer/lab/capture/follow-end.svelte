<script lang="ts">
  import type { Snippet } from 'svelte';
  import Button from '../../parts/button.svelte';
  import { captureWords as words } from './words.ts';

  /** A scrolling region of the Capture tab that stays at its end as content arrives, like `tail -f`. */
  interface Props {
    label: string;
    /** Whether the region follows its end. Scrolling up stops that, and a button resumes it. */
    isFollowing: boolean;
    /** The scroll offset and the visible height, in CSS pixels. */
    scrollOffset?: number;
    visibleHeight?: number;
    children: Snippet;
  }
  let {
    label,
    isFollowing = $bindable(),
    scrollOffset = $bindable(0),
    visibleHeight = $bindable(0),
    children,
  }: Props = $props();

  const endTolerancePx = 4;
  let box = $state<HTMLElement | null>(null);
  let contentHeight = $state(0);

  $effect(() => {
    if (isFollowing && visibleHeight > 0) box?.scrollTo({ top: contentHeight });
  });

  function onscroll({
    currentTarget: { scrollTop, scrollHeight, clientHeight },
  }: {
    currentTarget: HTMLElement;
  }): void {
    const isAtEnd = scrollHeight - scrollTop - clientHeight < endTolerancePx;
    const hasScrolledUp = scrollTop < scrollOffset;
    if (isAtEnd) isFollowing = true;
    else if (hasScrolledUp) isFollowing = false;
    scrollOffset = scrollTop;
  }

  function resumeFollowing(): void {
    isFollowing = true;
    box?.focus();
  }
</script>

<!-- A region that scrolls must be reachable by keyboard. -->
<!-- svelte-ignore a11y_no_noninteractive_tabindex -->
<div
  bind:this={box}
  bind:clientHeight={visibleHeight}
  class="box"
  role="region"
  aria-label={label}
  tabindex="0"
  {onscroll}
>
  <div bind:offsetHeight={contentHeight}>{@render children()}</div>
</div>
{#if !isFollowing}<footer><Button small onclick={resumeFollowing}>{words.goToNewest}</Button></footer>{/if}

<style>
  .box {
    container-type: inline-size;
    position: relative;
    flex: 1;
    min-height: 0;
    overflow: auto;
    overflow-anchor: none;
    outline-offset: -2px;
    scrollbar-width: thin;
  }
  footer {
    padding: 4px 16px;
    border-top: 1px solid var(--line);
  }
</style>
