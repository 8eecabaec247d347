<script lang="ts">
  import type { Snippet } from 'svelte';
  import RichText from './rich-text.svelte';

  /** The placeholder that is shown instead of an empty list. */
  interface Props {
    title: string;
    /** Why the list is empty, and what to do next. */
    text: string;
    /** A drawing to the left of the text. */
    picture?: Snippet;
    action?: Snippet;
  }
  let { title, text, picture, action }: Props = $props();
</script>

<div class="empty">
  {@render picture?.()}
  <div class="grow"><b>{title}</b><RichText {text} /></div>
  {@render action?.()}
</div>

<style>
  .empty {
    display: flex;
    gap: 24px;
    align-items: center;
    padding: 24px;
    border: 1.5px dashed var(--edge);
    border-radius: var(--r-8);
    color: var(--ink-2);
  }
  b {
    display: block;
    margin-bottom: 2px;
    color: var(--ink);
    font: var(--strong) var(--t-15) var(--sans);
  }
</style>
