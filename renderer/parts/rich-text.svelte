<script lang="ts">
  import { readRemedy } from '../../shared/verdict/remedy.ts';
  import { pieces } from '../lib/pieces.ts';
  import RemedyLink from '../lib/remedy-link.svelte';
  import Unbroken from './unbroken.svelte';

  interface Props {
    /** A sentence. Text in backticks is shown as code. */
    text: string;
    /**
     * The text is Quorate's own advice, so its commands of Quorate become buttons. Not for text that quotes a file or a
     * command.
     */
    advice?: boolean;
    /** Commands that have a button nearby. They are named, but get no second one. */
    offered?: readonly string[];
  }
  let { text, advice = false, offered = [] }: Props = $props();
</script>

{#each pieces(text) as piece, index (index)}{@const found =
    advice && piece.code ? readRemedy(piece.text) : null}{#if found !== null}<RemedyLink
      {...found}
      isName={offered.includes(piece.text)}
    />{:else if piece.code}<code><Unbroken text={piece.text} /></code>{:else}<Unbroken text={piece.text} />{/if}{/each}

<style>
  code {
    overflow-wrap: anywhere;
  }
</style>
