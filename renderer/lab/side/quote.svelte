<script lang="ts">
  import type { Quote } from '../../../shared/model/quote.ts';
  import { quoteSource } from '../../../shared/text/quote-words.ts';
  import { getLogs } from '../dock/logs-state.svelte.ts';
  import { labWords } from '../words.ts';

  interface Props {
    quote: Quote;
  }
  let { quote }: Props = $props();

  const logs = getLogs();
</script>

<figure>
  <figcaption>
    {quoteSource(quote)}:
    {#if quote.log !== undefined}
      <button type="button" onclick={() => logs.openAt(quote)}>{labWords.side.showInLogs}</button>
    {/if}
  </figcaption>
  <blockquote>{quote.text}</blockquote>
</figure>

<style>
  figure {
    margin: 2px 0 4px;
  }
  figcaption {
    display: flex;
    flex-wrap: wrap;
    align-items: center;
    justify-content: space-between;
    column-gap: 8px;
    color: var(--ink-2);
  }
  blockquote {
    margin: 0;
    padding: 4px 8px;
    border-radius: var(--r-4);
    background: var(--surface);
    font: 12px/16px var(--mono);
    overflow-wrap: anywhere;
    user-select: text;
  }
  button {
    min-height: 24px;
    padding: 0;
    border: 0;
    background: none;
    color: var(--ink);
    font: inherit;
    text-decoration: underline;
    cursor: pointer;
  }
</style>
