<script lang="ts">
  /** Renders a text without line breaks inside names, options, durations and addresses. */
  interface Props {
    /** A sentence or a command. */
    text: string;
  }
  let { text }: Props = $props();

  /** Matches a duration (`1.5 ms`), a word with a hyphen (`node-2`), an address with a port, or a long path. */
  const unbreakablePattern = /(?<!\S)(-?[\d.]+ m?s\b|[^\s-]*-\S+|\S*\d\.\d+:\d\S*|\/\S{28,})/;
  const parts = $derived(text.split(unbreakablePattern));
  /** `split` puts the matches of the pattern at the odd indices. */
  const isUnbreakable = (partIndex: number) => partIndex % 2 === 1;
  /** Splits a long word after each equals sign or slash, where it may wrap, e.g. an option with a path. */
  const splitLongWord = (word: string) => (word.length > 28 ? word.split(/(?<=[=/])/) : [word]);
</script>

<!--
  Browsers wrap after a hyphen, which would split `node-2` and `--force`. The text in a span only wraps if it is longer
  than a line.
-->
{#each parts as part, partIndex (partIndex)}{#if isUnbreakable(partIndex)}{#each splitLongWord(part) as piece, pieceIndex (pieceIndex)}<span>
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
