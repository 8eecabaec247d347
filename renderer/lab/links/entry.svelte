<script lang="ts">
  import type { Snippet } from 'svelte';

  interface Props {
    title: string;
    /** Spans both columns of the form. */
    wide?: boolean;
    /** An input or a select element. */
    children: Snippet;
  }
  let { title, wide = false, children }: Props = $props();
</script>

<!-- A form control with its label above it, compact enough for the link forms in the side panel. -->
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
