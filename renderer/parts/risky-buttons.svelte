<script lang="ts">
  import Button from './button.svelte';

  interface Props {
    /** Title of the button that does harm. */
    go: string;
    /** Title of the button that cancels. */
    keep: string;
    /** Title of the safe way. Null if there is none. */
    instead: string | null;
    busy?: boolean;
    cancel?: HTMLButtonElement | null;
    onAnswer: (answer: 'yes' | 'no' | 'instead') => void;
  }
  let { go, keep, instead, busy = false, cancel = $bindable(null), onAnswer }: Props = $props();
</script>

<!-- The buttons of a dialog whose own action does harm: that one stands apart, and is never the primary one. -->
<span><Button kind="danger" {busy} onclick={() => onAnswer('yes')}>{go}</Button></span>
<Button bind:element={cancel} kind={instead === null ? 'primary' : 'plain'} onclick={() => onAnswer('no')}>
  {keep}
</Button>
{#if instead !== null}<Button kind="primary" onclick={() => onAnswer('instead')}>{instead}</Button>{/if}

<style>
  span {
    max-width: 100%;
    margin-right: auto;
  }
</style>
