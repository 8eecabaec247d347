<script lang="ts">
  import Button from './button.svelte';

  interface Props {
    /** The title of the button that does the harmful action. */
    confirmTitle: string;
    /** The title of the button that cancels. */
    cancelTitle: string;
    /** The title of the safe alternative, or null if there is none. */
    alternativeTitle: string | null;
    busy?: boolean;
    /** Bound to the element of the cancel button, so that the dialog can focus it. */
    cancelButton?: HTMLButtonElement | null;
    onAnswer: (answer: 'yes' | 'no' | 'instead') => void;
  }
  let {
    confirmTitle,
    cancelTitle,
    alternativeTitle,
    busy = false,
    cancelButton = $bindable(null),
    onAnswer,
  }: Props = $props();
</script>

<!--
  The buttons of a dialog whose action is harmful. The button for that action is set apart, and is never the primary
  one.
-->
<span><Button kind="danger" {busy} onclick={() => onAnswer('yes')}>{confirmTitle}</Button></span>
<Button
  bind:element={cancelButton}
  kind={alternativeTitle === null ? 'primary' : 'plain'}
  onclick={() => onAnswer('no')}
>
  {cancelTitle}
</Button>
{#if alternativeTitle !== null}<Button kind="primary" onclick={() => onAnswer('instead')}>
    {alternativeTitle}
  </Button>{/if}

<style>
  span {
    max-width: 100%;
    margin-right: auto;
  }
</style>
