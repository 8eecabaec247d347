<script lang="ts">
  import ChevronRight from '@lucide/svelte/icons/chevron-right';
  import type { Snippet } from 'svelte';
  import Icon from '../../parts/icon.svelte';

  interface Props {
    title: string;
    /** How many things it holds. It is left out if there are none. */
    count: number;
    open?: boolean;
    children: Snippet;
  }
  let { title, count, open = false, children }: Props = $props();
</script>

{#if count > 0}
  <details {open}>
    <summary><Icon icon={ChevronRight} size={14} />{title} <span class="dim figures">{count}</span></summary>
    <ul>{@render children()}</ul>
  </details>
{/if}

<style>
  details {
    border-top: 1px solid var(--line);
  }
  summary {
    display: flex;
    align-items: center;
    gap: 6px;
    padding: 8px 20px;
    color: var(--ink-2);
    outline-offset: -2px;
    cursor: pointer;
  }
  summary:hover {
    background: var(--hover);
  }
  details[open] > summary > :global(svg) {
    transform: rotate(90deg);
  }
  ul {
    display: grid;
    grid-template-columns: minmax(0, 1fr);
    gap: 12px;
    padding: 0 20px 14px;
  }
</style>
