<script lang="ts">
  import Plus from '@lucide/svelte/icons/plus';
  import { words } from '../lib/words.ts';
  import Button from '../parts/button.svelte';
  import AddRemoteDialog from './add-remote-dialog.svelte';

  /** A button for a form that chooses an engine target. It opens the dialog that adds a remote. */
  interface Props {
    /** Called with the name of the new engine target. */
    onAdded: (target: string) => void;
  }
  let { onAdded }: Props = $props();
  let isOpen = $state(false);
</script>

<Button small kind="quiet" icon={Plus} onclick={() => (isOpen = true)}>{words.remote.openDialog}</Button>
{#if isOpen}<AddRemoteDialog {onAdded} onClose={() => (isOpen = false)} />{/if}
