<script lang="ts">
  import Download from '@lucide/svelte/icons/download';
  import { trackLatestResponse } from '../lib/latest-response.svelte.ts';
  import { saveFile } from '../lib/save-file.ts';
  import { getShell } from '../lib/shell.svelte.ts';
  import { words } from '../lib/words.ts';
  import Button from '../parts/button.svelte';
  import CopyButton from '../parts/copy-button.svelte';
  import ErrorNotice from '../parts/error-notice.svelte';
  import Notice from '../parts/notice.svelte';
  import TaskDialog from '../parts/task-dialog.svelte';

  /** The dialog that shows the lab file of an existing lab, for saving or copying. */
  interface Props {
    lab: string;
    onClose: () => void;
  }
  let { lab, onClose }: Props = $props();
  const shell = getShell();
  const labFileWords = words.labFile;
  const exported = trackLatestResponse(() => shell.client.call('labFile.export', { lab }));
</script>

<TaskDialog title={labFileWords.saveTitle(lab)} lead={labFileWords.saveLead} canCancel={false} {onClose}>
  {#if exported.error !== null}
    <ErrorNotice error={exported.error} />
  {:else}
    {#if exported.value !== null && exported.value.warnings.length > 0}
      <Notice kind="warn" title={labFileWords.notReproducible} text={exported.value.warnings.join(' ')} />
    {/if}
    <!-- A region that scrolls must be reachable by keyboard. -->
    <!-- svelte-ignore a11y_no_noninteractive_tabindex -->
    <pre class="listing" tabindex="0" aria-label={labFileWords.saveTitle(lab)}>{exported.value?.text ?? ''}</pre>
  {/if}
  {#snippet buttons()}
    {#if exported.value !== null}
      {@const { text } = exported.value}
      <CopyButton {text} showsLabel small={false} />
      <Button kind="primary" icon={Download} onclick={() => void saveFile(shell, `${lab}.quorate.yaml`, text)}>
        {labFileWords.save}
      </Button>
    {/if}
  {/snippet}
</TaskDialog>

<style>
  pre {
    min-height: 120px;
    max-height: 48vh;
  }
</style>
