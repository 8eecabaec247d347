<script lang="ts">
  import { onDestroy, tick, untrack } from 'svelte';
  import { formatDiskSize } from '../../../shared/text/disk-size.ts';
  import { sumPickedBytes, listPickedNames, pickFiles } from '../../lib/picked-files.ts';
  import { getShell } from '../../lib/shell.svelte.ts';
  import { words as pageWords } from '../../lib/words.ts';
  import Button from '../../parts/button.svelte';
  import Dialog from '../../parts/dialog.svelte';
  import Field from '../../parts/field.svelte';
  import Notice from '../../parts/notice.svelte';
  import { labWords } from '../words.ts';
  import type { UploadState } from './upload.svelte.ts';

  /**
   * The dialog that copies files from the user's computer into a folder on a node. It shows the progress, and asks
   * before replacing existing files.
   */
  interface Props {
    /** The upload's state. It is read once, so another upload needs a new instance of this component. */
    upload: UploadState;
    onClose: () => void;
  }
  let { upload: initialUpload, onClose }: Props = $props();

  const upload = untrack(() => initialUpload);
  const shell = getShell();
  const words = labWords.upload;
  const pickedNames = $derived(listPickedNames(upload.pickedEntries));
  const totalBytes = $derived(sumPickedBytes(upload.pickedEntries));
  const isCopying = $derived(upload.stage === 'sending' || upload.stage === 'placing');
  const isWaitingForUser = $derived(upload.stage === 'asking');
  const hasConflicts = $derived(upload.conflictingNames.length > 0);
  // The other entries are folders.
  const fileCount = $derived(upload.pickedEntries.filter(({ file }) => file !== null).length);
  const isFolderRelative = $derived(!upload.folder.startsWith('/'));
  const folderError = $derived(upload.error?.field === 'folder' ? upload.error.message : undefined);
  let cancelButton = $state<HTMLButtonElement | null>(null);
  let chooseFilesButton = $state<HTMLButtonElement | null>(null);
  let folderInput = $state<HTMLInputElement | null>(null);
  // While an upload moves the arrived files into the folder (`placing`), it cannot be cancelled. So it can finish after
  // the dialog has closed.
  let isOpen = true;

  onDestroy(() => {
    isOpen = false;
    upload.cancel();
  });

  /**
   * Runs the upload. An error becomes a toast if the dialog has closed. An error about the folder focuses its field.
   */
  async function copy(): Promise<void> {
    if (pickedNames.length === 0 || isFolderRelative || !isWaitingForUser) return;
    // Move the focus to Cancel, so that a second Enter does not replace files.
    cancelButton?.focus();
    if (await upload.copy()) {
      shell.toasts.show({ mark: 'ok', title: words.filesCopied(pickedNames, upload.folder, upload.node) });
      if (isOpen) onClose();
    } else if (!isOpen && upload.error !== null) shell.showError(upload.error);
    else if (folderError !== undefined) await tick().then(() => folderInput?.focus());
  }

  const choose = (kind: 'files' | 'folder') =>
    void pickFiles(kind).then((picked) => upload.setFiles(Promise.resolve(picked)));
</script>

<Dialog
  open
  title={words.title(upload.node)}
  width={520}
  {onClose}
  focus={() => (isWaitingForUser && pickedNames.length === 0 ? chooseFilesButton : folderInput)}
>
  <form
    id="upload"
    novalidate
    onsubmit={(event) => {
      event.preventDefault();
      // Only the Replace button replaces files.
      if (!hasConflicts) void copy();
    }}
  >
    <div class="files" role="group" aria-label={words.files}>
      <b>{words.files}</b>
      <div>
        <p role="status">
          {#if upload.stage === 'listing'}{words.readingFolders}
          {:else if pickedNames.length === 0}<span class="sub">{words.noFilesChosen}</span>
          {:else}{words.fileNames(pickedNames)}
            <span class="dim">
              {words.countAndSize(fileCount, totalBytes)}
            </span>{/if}
        </p>
        <div class="row">
          <Button small bind:element={chooseFilesButton} disabled={isCopying} onclick={() => choose('files')}>
            {words.chooseFiles}
          </Button>
          <Button small disabled={isCopying} onclick={() => choose('folder')}>{words.chooseFolder}</Button>
        </div>
      </div>
    </div>
    <Field
      title={words.targetFolder}
      help={words.targetFolderHelp}
      error={isFolderRelative ? words.relativePathError : folderError}
    >
      {#snippet control({ id, describedBy, invalid })}
        <input
          {id}
          class="mono"
          bind:this={folderInput}
          bind:value={upload.folder}
          readonly={isCopying}
          spellcheck="false"
          autocomplete="off"
          aria-describedby={describedBy}
          aria-invalid={invalid}
        />
      {/snippet}
    </Field>
    {#if isCopying}
      <div>
        <progress aria-label={words.title(upload.node)} max={Math.max(1, totalBytes)} value={upload.sentBytes}
        ></progress>
        <p class="sub t12">
          {upload.stage === 'placing'
            ? words.movingFiles
            : words.progress(formatDiskSize(upload.sentBytes), formatDiskSize(totalBytes))}
        </p>
      </div>
    {:else if upload.error !== null && folderError === undefined}
      <Notice kind="danger" urgent title={upload.error.message} text={upload.error.fix ?? ''}>
        {#if upload.error.detail}<pre class="listing">{upload.error.detail}</pre>{/if}
      </Notice>
    {:else if hasConflicts}
      <Notice
        kind="warn"
        urgent
        title={words.namesExist(upload.conflictingNames.length, upload.folder)}
        text={words.replaceExplanation}
      >
        <p class="mono existing">{upload.conflictingNames.join('\n')}</p>
      </Notice>
    {/if}
  </form>
  {#snippet actions()}
    <Button bind:element={cancelButton} onclick={onClose}>
      {upload.stage === 'placing' ? pageWords.common.close : pageWords.common.cancel}
    </Button>
    {#if hasConflicts}
      <!-- Ignore the second click of a double-click, which was meant for the Copy button that was here before. -->
      <Button
        kind="danger-primary"
        busy={isCopying}
        onclick={({ detail: clickCount }) => {
          if (clickCount < 2) void copy();
        }}
      >
        {words.replaceButton}
      </Button>
    {:else}
      <Button
        kind="primary"
        type="submit"
        form="upload"
        disabled={pickedNames.length === 0 || isFolderRelative}
        busy={isCopying}
      >
        {words.copyButton}
      </Button>
    {/if}
  {/snippet}
</Dialog>

<style>
  form {
    display: grid;
    grid-template-columns: minmax(0, 1fr);
    gap: 12px;
  }
  .files {
    display: grid;
    grid-template-columns: 132px minmax(0, 1fr);
    gap: 12px;
    overflow-wrap: anywhere;
  }
  .files .row {
    margin-top: 6px;
  }
  input,
  progress {
    width: 100%;
  }
  progress {
    display: block;
    height: 4px;
    margin-bottom: 4px;
    border: 0;
    border-radius: 2px;
    background: var(--hover);
    appearance: none;
  }
  progress::-webkit-progress-bar {
    background: var(--hover);
  }
  progress::-webkit-progress-value {
    background: var(--accent);
  }
  progress::-moz-progress-bar {
    background: var(--accent);
  }
  .listing,
  .existing {
    margin-top: 6px;
    overflow-wrap: anywhere;
    white-space: pre-wrap;
  }
</style>
