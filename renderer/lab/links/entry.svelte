<script lang="ts">
  import type { Snippet } from 'svelte';

  interface Props {
    title: string;
    /** It takes both columns of its form. */
    wide?: boolean;
    /** A field or a list to select from. */
    children: Snippet;
  }
  let { title, wide = false, children }: Props = $props();
</script>

<!-- A control below its title, for forms that have to fit into the side panel. -->
<label class:wide><span class="sub t12">{title}</span>{@render children()}</label>

<style>
  label {
    display: grid;
    grid-template-columns: minmax(0, 1fr);
    gap: 2px;
  }
  .wide {
    grid-column: 1 / -1;
  }
  label :global(:is(input, select)) {
    width: 100%;
    height: 26px;
    padding: 0 6px;
    border: 1px solid var(--edge);
    border-radius: var(--r-4);
    background: var(--surface);
  }
  label :global(::placeholder) {
    color: var(--ink-3);
  }
</style>
