<script lang="ts">
  interface Props {
    /** A text with long words, e.g. names of parameters, addresses, ids. */
    text: string;
  }
  let { text }: Props = $props();
</script>

<!--
  Renders a text so that a long word moves to the next line whole if possible, otherwise breaks after an underscore, and
  only then anywhere.
-->
{#each text.split(' ') as word, wordIndex (wordIndex)}{wordIndex > 0 ? ' ' : ''}<span>
    {#each word.split(/(?<=_)/) as part, partIndex (partIndex)}{#if partIndex > 0}<wbr />{/if}{part}{/each}
  </span>{/each}

<style>
  span {
    display: inline-block;
    max-width: 100%;
  }
</style>
