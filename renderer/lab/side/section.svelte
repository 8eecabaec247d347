<script lang="ts">
  import ChevronRight from '@lucide/svelte/icons/chevron-right';
  import type { Snippet } from 'svelte';
  import Icon from '../../parts/icon.svelte';

  /** A titled section of the side panel, which can be collapsible. */
  interface Props {
    title: string;
    /** A note at the right of the title, such as the source or the age of the content. */
    note?: Snippet | string;
    /** Marks the content as possibly outdated. The note then says when it was observed. */
    isStale?: boolean;
    /** Whether a collapsible section is collapsed at first. If omitted, the section is not collapsible. */
    startsCollapsed?: boolean;
    children: Snippet;
  }
  let { title, note, isStale = false, startsCollapsed, children }: Props = $props();

  /** Derived separately from `isOpen`, so that the user's choice is reset only when this value changes. */
  const beginsOpen = $derived(startsCollapsed === false);
  let isOpen = $derived(beginsOpen);
  const isCollapsible = $derived(startsCollapsed !== undefined);
</script>

{#snippet heading()}
  <h3>
    {#if isCollapsible}<span class="arrow"><Icon icon={ChevronRight} size={14} /></span>{/if}
    {title}{#if note !== undefined}<small>
        {#if typeof note === 'string'}{note}{:else}{@render note()}{/if}
      </small>{/if}
  </h3>
{/snippet}

<section class:old={isStale} aria-label={title}>
  {#if !isCollapsible}
    {@render heading()}
    {@render children()}
  {:else}
    <details bind:open={isOpen}>
      <summary>{@render heading()}</summary>
      {@render children()}
    </details>
  {/if}
</section>

<style>
  section {
    padding: 10px 16px 12px;
    border-bottom: 1px solid var(--line);
  }
  .old {
    background: repeating-linear-gradient(135deg, var(--surface) 0 7px, var(--hover) 7px 8px);
  }
  .old :global(dd),
  .old :global(dt) {
    color: var(--ink-3);
  }
  section:last-child {
    border-bottom: 0;
  }
  h3 {
    display: flex;
    align-items: baseline;
    gap: 8px;
    margin-bottom: 6px;
    color: var(--ink-2);
    font: var(--strong) var(--t-12) var(--sans);
  }
  small {
    margin-left: auto;
    color: var(--ink-3);
    font: var(--regular) var(--t-11) var(--sans);
    text-align: right;
  }
  .old h3 {
    display: block;
  }
  .old small {
    display: block;
    color: var(--ink);
    font: var(--strong) var(--t-12) var(--sans);
    text-align: left;
  }
  summary {
    margin: -10px -16px;
    padding: 10px 16px;
    list-style: none;
    cursor: pointer;
  }
  summary::-webkit-details-marker {
    display: none;
  }
  summary:hover {
    background: var(--hover);
  }
  summary h3 {
    margin: 0;
  }
  details[open] > summary {
    margin-bottom: -4px;
  }
  .arrow {
    align-self: center;
    display: flex;
    margin: 0 -4px 0 -2px;
  }
  details[open] .arrow {
    transform: rotate(90deg);
  }
  @media (max-width: 1200px) {
    section {
      padding-left: 12px;
      padding-right: 12px;
    }
    summary {
      margin-inline: -12px;
      padding-inline: 12px;
    }
  }
</style>
