<script lang="ts">
  import CopyButton from './copy-button.svelte';
  import Unbroken from './unbroken.svelte';

  interface Props {
    /** One or more lines, as a user would type them. */
    lines: readonly string[];
  }
  let { lines }: Props = $props();
</script>

<!-- A command with a copy button. It wraps instead of being truncated, because it has to be read in full. -->
<div class="typed">
  <div class="grow">
    {#each lines as line, index (index)}<code><Unbroken text={line} /></code>{/each}
  </div>
  <CopyButton text={lines.join('\n')} name="Copy the command" />
</div>

<style>
  .typed {
    display: flex;
    align-items: start;
    gap: 4px;
    padding: 2px 2px 2px 8px;
    border: 1px solid var(--line);
    border-radius: var(--r-4);
    background: var(--sunken);
  }
  code {
    display: block;
    margin: 4px 0;
    line-height: 16px;
    overflow-wrap: anywhere;
  }
</style>
