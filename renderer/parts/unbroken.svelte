<script lang="ts">
  /** Renders a text without line breaks inside names, options, durations and addresses. */
  interface Props {
    /** A sentence or a command. */
    text: string;
  }
  let { text }: Props = $props();

  /**
   * The text, split so that the odd indices hold what must not wrap, and the even indices the text in between. The
   * pattern's three alternatives match a duration (`1.5 ms`), a word with a hyphen (`node-2`), and an address with a
   * port (`10.0.0.1:6641`).
   */
  const parts = $derived(text.split(/(?<!\S)(-?[\d.]+ m?s\b|[^\s-]*-\S+|\S*\d\.\d+:\d\S*)/));
  /** Splits a long word after each equals sign or slash, where it may wrap, e.g. an option with a path. */
  const splitLongWord = (word: string) => (word.length > 28 ? word.split(/(?<=[=/])/) : [word]);
</script>

<!--
  Browsers wrap after a hyphen, which would split `node-2` and `--force`. A word that is longer than a line still wraps.
-->
{#each parts as part, at (at)}{#if at % 2 === 1}{#each splitLongWord(part) as piece, index (index)}<span>
        {piece}
      </span>{/each}{:else}{part}{/if}{/each}

<style>
  span {
    display: inline-block;
    max-width: 100%;
    word-break: break-all;
    text-indent: 0;
    text-decoration: inherit;
  }
  /* An ellipsis can only replace the end of inline text. */
  :global(.cut) span {
    display: inline;
  }
</style>
