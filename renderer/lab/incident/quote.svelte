<script lang="ts">
  import type { Quote } from '../../../shared/model/quote.ts';
  import { describeQuoteSource } from '../../../shared/text/quote-source.ts';
  import { getLogs } from '../dock/logs-state.svelte.ts';
  import { labWords } from '../words.ts';
  import { shortenQuote } from './quote-text.ts';

  /**
   * A quotation of the product's own message under a warning, with its source and, if it is from a log, a link to that
   * line. It takes at most three lines.
   */
  interface Props {
    quote: Quote;
    /** Replaces the quote's source. */
    caption?: string | undefined;
  }
  let { quote, caption }: Props = $props();

  const logs = getLogs();
</script>

<figure>
  <blockquote title={quote.text}>{shortenQuote(quote.text)}</blockquote>
  <figcaption>
    {caption ?? describeQuoteSource(quote)}
    {#if quote.log !== undefined}
      <button type="button" onclick={() => logs.openAtQuote(quote)}>{labWords.side.showInLogs}</button>
    {/if}
  </figcaption>
</figure>

<style>
  figure {
    padding: 8px 10px 4px;
    border: 1px solid var(--line);
    border-radius: var(--r-4);
    background: var(--sunken);
  }
  figcaption {
    display: flex;
    flex-wrap: wrap;
    align-items: center;
    justify-content: space-between;
    column-gap: 8px;
    min-height: 24px;
    color: var(--ink-3);
    font: var(--t-12) var(--sans);
  }
  blockquote {
    margin: 0;
    font: 12px/16px var(--mono);
    overflow-wrap: anywhere;
    user-select: text;
    display: -webkit-box;
    overflow: hidden;
    -webkit-box-orient: vertical;
    -webkit-line-clamp: 3;
    line-clamp: 3;
  }
  button {
    min-height: 24px;
    padding: 0;
    border: 0;
    background: none;
    color: var(--accent);
    font: inherit;
    cursor: pointer;
  }
</style>
