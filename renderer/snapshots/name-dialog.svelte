<script lang="ts">
  import { toWireError, type WireError } from '../../shared/errors.ts';
  import { words } from '../lib/words.ts';
  import Button from '../parts/button.svelte';
  import Dialog from '../parts/dialog.svelte';
  import Field from '../parts/field.svelte';
  import Notice from '../parts/notice.svelte';
  import type { SnapshotTasks } from './snapshot-tasks.ts';

  /** The dialog that asks for a name and takes a snapshot of a lab. An empty name selects the next free one. */
  interface Props {
    lab: string;
    tasks: SnapshotTasks;
    onClose: () => void;
  }
  let { lab, tasks, onClose }: Props = $props();
  const snapshotWords = words.snapshots;
  const formId = $props.id();

  let name = $state('');
  let error = $state.raw<WireError | null>(null);
  let isTakingSnapshot = $state(false);
  let nameField = $state<HTMLInputElement | null>(null);
  const isNameError = $derived(error?.field === 'name');

  async function takeSnapshot(event: SubmitEvent): Promise<void> {
    event.preventDefault();
    if (isTakingSnapshot) return;
    isTakingSnapshot = true;
    error = null;
    try {
      const trimmedName = name.trim();
      await tasks.take(lab, trimmedName === '' ? undefined : trimmedName);
      onClose();
    } catch (thrown) {
      error = toWireError(thrown);
      isTakingSnapshot = false;
      nameField?.focus();
    }
  }
</script>

<Dialog
  open
  title={snapshotWords.nameDialogTitle(lab)}
  lead={snapshotWords.nameDialogExplanation}
  {onClose}
  focus={() => nameField}
>
  <form id={formId} onsubmit={(event) => void takeSnapshot(event)}>
    {#if error !== null && !isNameError}
      <Notice kind="danger" urgent title={error.message} text={error.fix ?? ''} />
    {/if}
    <Field
      title={snapshotWords.nameLabel}
      help={snapshotWords.nameHelp}
      error={isNameError ? error?.message : undefined}
      fix={isNameError ? error?.fix : undefined}
    >
      {#snippet control({ id, describedBy, invalid })}
        <input
          {id}
          bind:this={nameField}
          bind:value={name}
          maxlength="64"
          autocomplete="off"
          spellcheck="false"
          aria-describedby={describedBy}
          aria-invalid={invalid}
        />
      {/snippet}
    </Field>
  </form>
  {#snippet actions()}
    <Button onclick={onClose}>{words.common.cancel}</Button>
    <Button kind="primary" type="submit" form={formId} busy={isTakingSnapshot}>{snapshotWords.take}</Button>
  {/snippet}
</Dialog>

<style>
  form {
    display: grid;
    gap: 12px;
    padding-top: 4px;
  }
  input {
    width: 100%;
  }
</style>
