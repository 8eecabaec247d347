<script lang="ts">
  import type { Snippet } from 'svelte';
  import Button from '../../parts/button.svelte';
  import { captureWords as words } from './words.ts';

  /** A scrolling region of the Capture tab that stays at its end as content arrives, like `tail -f`. */
  interface Props {
    name: string;
    /** Whether the region follows its end. Scrolling up stops that, and a button resumes it. */
    follows: boolean;
    /** The scroll offset (`top`) and the visible height, in CSS pixels. */
    top?: number;
    height?: number;
    children: Snippet;
  }
  let { name, follows = $bindable(), top = $bindable(0), height = $bindable(0), children }: Props = $props();

  let box = $state<HTMLElement | null>(null);
  let contentHeight = $state(0);

  $effect(() => {
    if (follows && height > 0) box?.scrollTo({ top: contentHeight });
  });

  function onscroll({
    currentTarget: { scrollTop, scrollHeight, clientHeight },
  }: {
    currentTarget: HTMLElement;
  }): void {
    const isAtEnd = scrollHeight - scrollTop - clientHeight < 4;
    const hasScrolledUp = scrollTop < top;
    if (isAtEnd) follows = true;
    else if (hasScrolledUp) follows = false;
    top = scrollTop;
  }

  function follow(): void {
    follows = true;
    box?.focus();
  }
</script>

<!-- A region that scrolls must be reachable by keyboard. -->
<!-- svelte-ignore a11y_no_noninteractive_tabindex -->
<div bind:this={box} bind:clientHeight={height} class="box" role="region" aria-label={name} tabindex="0" {onscroll}>
  <div bind:offsetHeight={contentHeight}>{@render children()}</div>
</div>
{#if !follows}<footer><Button small onclick={follow}>{words.follow}</Button></footer>{/if}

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
