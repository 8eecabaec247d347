<script lang="ts">
  import Ban from '@lucide/svelte/icons/ban';
  import Minus from '@lucide/svelte/icons/minus';
  import Play from '@lucide/svelte/icons/play';
  import Plus from '@lucide/svelte/icons/plus';
  import type { InterruptedActionChoice, LabFileApplication } from '../../shared/model/lab-file.ts';
  import { trackLatestResponse } from '../lib/latest-response.svelte.ts';
  import { getShell } from '../lib/shell.svelte.ts';
  import { words } from '../lib/words.ts';
  import Button from '../parts/button.svelte';
  import Choice from '../parts/choice.svelte';
  import ErrorNotice from '../parts/error-notice.svelte';
  import Icon from '../parts/icon.svelte';
  import Mark from '../parts/mark.svelte';
  import Mistakes from '../parts/mistakes.svelte';
  import Notice from '../parts/notice.svelte';
  import TaskDialog from '../parts/task-dialog.svelte';
  import { chooseLabFileToApply, readLabFileUpload } from './choose-file.ts';
  import SecretFields from '../parts/secret-fields.svelte';
  import { pickSecrets, type SecretValues } from '../../shared/model/secret-markers.ts';

  /** The dialog that shows what a lab file would change in an existing lab, and applies it on confirmation. */
  interface Props {
    lab: string;
    file: File;
    onClose: () => void;
  }
  let { lab, file, onClose }: Props = $props();
  const shell = getShell();
  const labFileWords = words.labFile;
  const icons = { 'needs-new-lab': Ban, add: Plus, remove: Minus, action: Play };

  // The file is read once, so that what is applied is what was shown, even if the file changes meanwhile.
  const comparison = trackLatestResponse(async () => {
    const upload = await readLabFileUpload(shell, lab, file);
    return { upload, preview: await shell.client.call('labFile.preview', upload) };
  });
  const preview = $derived(comparison.value?.preview ?? null);
  const isApplicable = $derived(preview !== null && preview.refusal === null && preview.changes.length > 0);
  let interrupted = $state<InterruptedActionChoice>();
  let typedSecrets = $state.raw<SecretValues>({});
  const secretNames = $derived(preview?.secretNames ?? []);
  const secrets = $derived(pickSecrets(secretNames, typedSecrets));
  const hasAllSecrets = $derived(Object.keys(secrets).length === secretNames.length);

  function confirm(): void {
    if (comparison.value === null) return;
    const {
      upload,
      preview: { fingerprint },
    } = comparison.value;
    void shell.awaitOrShowError(
      apply({
        ...upload,
        fingerprint,
        ...(interrupted && { interrupted }),
        ...(secretNames.length > 0 && { secrets }),
      }),
    );
    // The lab's page shows each run of the apply.
    shell.router.go({ page: 'lab', lab });
    onClose();
  }

  async function apply(application: LabFileApplication): Promise<void> {
    await shell.callWithRecipeApproval('labFile.apply', application);
    shell.toasts.show({ mark: 'ok', title: labFileWords.applied(application.fileName, application.lab) });
  }
</script>

<TaskDialog
  title={labFileWords.applyQuestion(file.name, lab)}
  lead={labFileWords.applyLead}
  width={640}
  canCancel
  focus="cancel"
  {onClose}
>
  {#if comparison.error !== null}
    <ErrorNotice error={comparison.error} />
  {:else if preview === null}
    <p class="row sub t12"><Mark kind="run" />{labFileWords.comparing(lab)}</p>
  {:else}
    <!-- The losses come first, because a long list of changes would push them out of view. -->
    {#if preview.refusal === null && preview.losses.length > 0}
      <Notice kind="warn" urgent title={labFileWords.losesData} text={preview.losses.join(' ')} />
    {/if}
    {#if preview.problems.length > 0}
      <Mistakes problems={preview.problems.map((problem) => ({ file: file.name, ...problem }))} />
    {:else if preview.changes.length === 0}
      <p class="row" role="status"><Mark kind="ok" />{labFileWords.noChanges(lab)}</p>
    {:else}
      <ol class="changes" aria-label={labFileWords.changesLabel}>
        {#each preview.changes as { kind, text }, index (index)}
          <li class:c-danger={kind === 'needs-new-lab'}>
            <Icon icon={icons[kind]} size={14} />
            <code class="grow">{text}</code>
            {#if kind === 'needs-new-lab'}<span class="t12">{labFileWords.needsNewLab}</span>{/if}
          </li>
        {/each}
      </ol>
    {/if}
    {#if preview.refusal === null}<SecretFields names={secretNames} bind:values={typedSecrets} />{/if}
    {#each preview.notes as note (note)}<p class="sub t12">{note}</p>{/each}
    {#if preview.refusal !== null}
      <ErrorNotice error={preview.refusal} />
    {:else if preview.interruptedAction !== null}
      <Notice kind="warn" title={labFileWords.interrupted(preview.interruptedAction)} />
      <div role="radiogroup" aria-label={labFileWords.interruptedLabel}>
        {#each ['repeat', 'skip'] as const as choice (choice)}
          <Choice
            group="interrupted-action"
            {...labFileWords.interruptedChoices[choice]}
            checked={interrupted === choice}
            onChoose={() => (interrupted = choice)}
          />
        {/each}
      </div>
    {/if}
  {/if}
  {#snippet buttons()}
    <Button onclick={() => void chooseLabFileToApply(shell, lab)}>{labFileWords.chooseOther}</Button>
    <Button
      kind={preview !== null && preview.losses.length > 0 ? 'danger-primary' : 'primary'}
      disabled={!isApplicable || !hasAllSecrets || (preview?.interruptedAction !== null && interrupted === undefined)}
      onclick={confirm}
    >
      {labFileWords.confirmApply(lab)}
    </Button>
  {/snippet}
</TaskDialog>

<style>
  .changes {
    border: 1px solid var(--line);
    border-radius: var(--r-4);
    background: var(--sunken);
  }
  li {
    display: flex;
    align-items: center;
    gap: 8px;
    padding: 6px 12px;
  }
  li + li {
    border-top: 1px solid var(--line);
  }
  li > :global(svg),
  li > span {
    flex: none;
  }
</style>
