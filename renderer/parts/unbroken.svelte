<script lang="ts">
  interface Props {
    /** A sentence or a command. */
    text: string;
  }
  let { text }: Props = $props();

  /**
   * Words with a hyphen, times with their unit, and addresses at the odd places, and the text between them at the even
   * ones.
   */
  const parts = $derived(text.split(/(?<!\S)(-?[\d.]+ m?s\b|[^\s-]*-\S+|\S*\d\.\d+:\d\S*)/));
  /** A long word can wrap after an equals sign or a slash, e.g. an option with a path. */
  const piecesOf = (word: string) => (word.length > 28 ? word.split(/(?<=[=/])/) : [word]);
</script>

<!--
  Browsers wrap after a hyphen, which tears `node-2` and `--force` apart. A word that is longer than a line still wraps.
-->
{#each parts as part, at (at)}{#if at % 2 === 1}{#each piecesOf(part) as piece, index (index)}<span>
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
