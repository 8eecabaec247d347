<script lang="ts">
  interface Props {
    /** A command. Its lines wrap between words only, not at the hyphens of `--force` or `node-2`. */
    text: string;
  }
  let { text }: Props = $props();
</script>

{#each text.split(/(\s+)/) as part, index (index)}{#if index % 2 === 0}<span>{part}</span>{:else}{part}{/if}{/each}

<style>
  /* A word that is longer than a line fills its lines. */
  span {
    display: inline-block;
    max-width: 100%;
    word-break: break-all;
  }
</style>
