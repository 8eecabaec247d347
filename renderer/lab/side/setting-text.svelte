<script lang="ts">
  import CopyButton from '../../parts/copy-button.svelte';

  /** A multi-line setting in the side panel's Settings section, collapsed at first and with a copy button. */
  interface Props {
    title: string;
    /** The setting's value, e.g. a preseed file. */
    text: string;
  }
  let { title, text }: Props = $props();
</script>

<details>
  <summary>{title}</summary>
  <span class="copy"><CopyButton {text} name={title} /></span>
  <!-- A region that scrolls must be reachable by keyboard. -->
  <!-- svelte-ignore a11y_no_noninteractive_tabindex -->
  <pre tabindex="0" role="group" aria-label={title}>{text}</pre>
</details>

<style>
  details {
    margin-top: 4px;
    font: var(--regular) var(--t-12) var(--sans);
  }
  summary {
    color: var(--ink-2);
    cursor: pointer;
  }
  .copy {
    float: right;
  }
  pre {
    max-height: 240px;
    overflow: auto;
    padding: 6px 8px;
    border: 1px solid var(--line);
    border-radius: var(--r-4);
    background: var(--term-bg);
    color: var(--term-ink);
    font: 12px/16px var(--mono);
  }
</style>
