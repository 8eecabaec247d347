<script lang="ts">
  import type { Snippet } from 'svelte';

  /** A section of the home page: a heading with a note and buttons, above the content. */
  interface Props {
    /** The id of the section, unique on the page. */
    id: string;
    title: string;
    /** A short text beside the title. */
    note?: string;
    /** Whether F6, which moves the focus between the regions of the window, stops at this section. */
    isRegion?: boolean;
    /** Buttons at the right of the title. */
    actions?: Snippet;
    children: Snippet;
  }
  let { id, title, note = '', isRegion = false, actions, children }: Props = $props();
</script>

<section {id} aria-labelledby="{id}-title" tabindex="-1" data-region={isRegion ? id : undefined}>
  <div class="head">
    <h1 id="{id}-title">{title}</h1>
    <span class="dim cut" title={note}>{note}</span>
    {#if actions}<span class="right row">{@render actions()}</span>{/if}
  </div>
  {@render children()}
</section>

<style>
  section {
    display: grid;
    grid-template: 24px minmax(0, 1fr) / minmax(0, 1fr);
    gap: var(--below-title);
    min-width: 0;
    outline: none;
  }
  h1 {
    font: var(--strong) var(--t-15) var(--sans);
    letter-spacing: 0;
  }
  h1,
  .right {
    flex: none;
  }
  .head {
    display: flex;
    align-items: center;
    gap: 12px;
  }
</style>
