<script lang="ts">
  import { getShell } from '../lib/shell.svelte.ts';
  import DraftDialog from './draft-dialog.svelte';
  import FileDialog from './file-dialog.svelte';

  // Mounts the walkthrough dialog that a page has requested: the review of a walkthrough file, or a recorded draft.
  const { walkthroughDialogs } = getShell();
  const shown = $derived(walkthroughDialogs.current);
  const onClose = () => walkthroughDialogs.close();
</script>

{#if shown?.kind === 'file'}
  {#key shown}<FileDialog {...shown} {onClose} />{/key}
{:else if shown?.kind === 'draft'}
  <DraftDialog {...shown} {onClose} />
{/if}
