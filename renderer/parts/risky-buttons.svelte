<script lang="ts">
  import Button from './button.svelte';

  interface Props {
    /** The title of the button that does the harmful action. */
    go: string;
    /** The title of the button that cancels. */
    keep: string;
    /** The title of the safe alternative, or null if there is none. */
    instead: string | null;
    busy?: boolean;
    /** Bound to the element of the cancel button, so that the dialog can focus it. */
    cancel?: HTMLButtonElement | null;
    onAnswer: (answer: 'yes' | 'no' | 'instead') => void;
  }
  let { go, keep, instead, busy = false, cancel = $bindable(null), onAnswer }: Props = $props();
</script>

<!--
  The buttons of a dialog whose action is harmful. The button for that action is set apart, and is never the primary
  one.
-->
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
