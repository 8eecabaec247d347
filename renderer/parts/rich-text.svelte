<script lang="ts">
  import { readRemedy } from '../../shared/remedy.ts';
  import { pieces } from '../lib/pieces.ts';
  import RemedyLink from '../lib/remedy-link.svelte';
  import Unbroken from './unbroken.svelte';

  interface Props {
    /** A sentence. Text in backticks is shown as code, or as a button if it is a command of Quorate. */
    text: string;
  }
  let { text }: Props = $props();
</script>

{#each pieces(text) as piece, index (index)}{@const found = piece.code
    ? readRemedy(piece.text)
    : null}{#if found !== null}<RemedyLink {...found} />{:else if piece.code}<code><Unbroken text={piece.text} /></code
    >{:else}<Unbroken text={piece.text} />{/if}{/each}

<style>
  code {
    overflow-wrap: anywhere;
  }
</style>
