<script lang="ts">
  import { words } from '../lib/words.ts';

  /** A block of command output in the walkthrough pane. */
  interface Props {
    /** What a command printed. */
    text: string;
  }
  let { text }: Props = $props();
</script>

<!-- svelte-ignore a11y_no_noninteractive_tabindex -->
<pre role="group" aria-label={words.walkthrough.output} tabindex="0">{text}</pre>

<style>
  pre {
    overflow-y: auto;
    max-height: 160px;
    padding: 6px 8px;
    border-radius: var(--r-4);
    background: var(--term-bg);
    color: var(--ink);
    font: 12px/16px var(--mono);
    white-space: pre-wrap;
    overflow-wrap: anywhere;
  }
</style>
