<script lang="ts">
  import type { LabRequest } from '../../shared/model/request.ts';
  import { getWalkthroughRights } from '../../shared/walkthrough/rights.ts';
  import type { WalkthroughFile } from '../../shared/walkthrough/walkthrough.ts';
  import { getShell } from '../lib/shell.svelte.ts';
  import { words } from '../lib/words.ts';
  import Button from '../parts/button.svelte';
  import Dialog from '../parts/dialog.svelte';
  import Notice from '../parts/notice.svelte';
  import RichText from '../parts/rich-text.svelte';
  import Problems from './problems.svelte';
  import { WalkthroughTasks } from './walkthrough-tasks.ts';
  import Unbroken from '../parts/unbroken.svelte';

  /**
   * The dialog that asks before starting a walkthrough from a user's file. It lists the commands that the file can run
   * and the privileges that its labs need, or else its validation errors.
   */
  interface Props {
    /** The file's path, or the name of its uploaded copy. */
    name: string;
    /** An existing lab to run the walkthrough in. */
    lab?: string;
    onClose: () => void;
  }
  let { name, lab, onClose }: Props = $props();
  const shell = getShell();
  const tasks = new WalkthroughTasks(shell);
  const walkthroughWords = words.walkthrough;
  let file = $state.raw<WalkthroughFile | null>(null);
  let isStarting = $state(false);
  let cancelButton = $state<HTMLButtonElement | null>(null);

  // The file is read again after each change, so that its author sees here which errors remain.
  $effect(() => shell.client.subscribe('walkthroughFile', { name }, (value) => (file = value)));

  /** What the existing lab was deployed with, once that is known. */
  let existingRequest = $state.raw<LabRequest | null>(null);
  $effect(() => {
    if (lab !== undefined)
      void shell.awaitOrShowError(
        shell.client.call('lab.inspect', { lab }).then(({ request }) => (existingRequest = request)),
      );
  });
  /**
   * The version of the file whose host privileges the user has confirmed. A change of the file needs a new
   * confirmation.
   */
  let confirmedFile = $state.raw<WalkthroughFile | null>(null);
  /** The privileges of each lab that the file deploys. The user must confirm those that reach the host machine. */
  const privileges = $derived(getWalkthroughRights(file?.labs ?? [], existingRequest));
  const hostPrivileges = $derived(privileges.overHost);
  const needsHostPrivileges = $derived(hostPrivileges.length > 0);
  const fileName = $derived(name.split(/[\\/]/).at(-1) ?? name);
  const walkthrough = $derived(file?.walkthrough ?? null);
  const title = $derived(walkthrough === null ? fileName : walkthroughWords.confirmTitle(walkthrough.title));
  const lacksHostConsent = $derived(needsHostPrivileges && confirmedFile !== file);
  const hasErrors = $derived((file?.problems.length ?? 0) > 0);

  async function start(): Promise<void> {
    isStarting = true;
    const hasStarted = await shell.awaitOrShowError(
      tasks.startConfirmed(name, lab, needsHostPrivileges).then(() => true),
    );
    isStarting = false;
    if (hasStarted === true) onClose();
  }
</script>

<Dialog
  open
  {title}
  {...walkthrough === null ? {} : { lead: walkthroughWords.confirmLead }}
  width={640}
  {onClose}
  focus={() => cancelButton}
>
  {#if hasErrors}
    <Problems title={walkthroughWords.fileErrors} problems={file?.problems ?? []} />
  {:else if file !== null}
    {#if file.commands.length > 0}<p class="count">{walkthroughWords.commandCount(file.commands.length)}</p>{/if}
    <!-- A region that scrolls must be reachable by keyboard. -->
    <!-- svelte-ignore a11y_no_noninteractive_tabindex -->
    <dl tabindex="0" aria-label={walkthroughWords.commands}>
      {#each file.commands as { on: location, text: commandLine, runsAutomatically: isRunByCheck }, index (index)}
        <dt>{isRunByCheck ? walkthroughWords.runsAutomaticallyOn(location) : location}</dt>
        <dd><code><Unbroken text={commandLine} /></code></dd>
      {/each}
    </dl>
    {#if file.commands.length === 0}<p>{walkthroughWords.noCommands}</p>{/if}
    {#each privileges.labs as requestedLab, index (index)}
      <div class="lab">
        <p>{walkthroughWords.fileLab(requestedLab.text)}</p>
        {#if requestedLab.privileges.length > 0}<p>{walkthroughWords.privileges}</p>{/if}
        <ul>
          {#each requestedLab.privileges as privilege (privilege)}<li><RichText text={privilege} /></li>{/each}
        </ul>
      </div>
    {/each}
    {#if needsHostPrivileges}
      <Notice
        kind="danger"
        title={walkthroughWords.hostPrivileges}
        text={hostPrivileges.map((hostPrivilege) => `${hostPrivilege}.`).join(' ')}
      >
        <label>
          <input
            type="checkbox"
            checked={confirmedFile === file}
            onchange={(event) => (confirmedFile = event.currentTarget.checked ? file : null)}
          />
          {walkthroughWords.allowHostPrivileges}
        </label>
      </Notice>
    {/if}
    {#if file.warnings?.length}<Problems title={walkthroughWords.fileWarnings} problems={file.warnings} />{/if}
  {/if}
  {#snippet actions()}
    <Button bind:element={cancelButton} onclick={onClose}>{words.common.cancel}</Button>
    <Button
      kind="primary"
      disabled={walkthrough === null || hasErrors || !shell.canDeploy || lacksHostConsent}
      busy={isStarting}
      onclick={() => void start()}
    >
      {walkthroughWords.confirmStartButton}
    </Button>
  {/snippet}
</Dialog>

<style>
  dl {
    display: grid;
    grid-template-columns: fit-content(160px) minmax(0, 1fr);
    gap: 4px 16px;
    max-height: 28vh;
    padding: 8px;
    overflow: auto;
    border: 1px solid var(--line);
    border-radius: var(--r-4);
    font: var(--t-12) var(--sans);
  }
  .count {
    margin-bottom: 4px;
    font-weight: 600;
  }
  .lab {
    margin: 12px 0;
    overflow-wrap: anywhere;
  }
  .lab ul {
    padding-left: 20px;
    color: var(--ink-2);
    font: var(--t-12) var(--sans);
    list-style: disc;
  }
  label {
    display: flex;
    align-items: center;
    gap: 8px;
    margin-top: 8px;
  }
  dl:empty {
    display: none;
  }
  dt {
    color: var(--ink-3);
  }
  dd {
    overflow-wrap: anywhere;
    white-space: pre-wrap;
  }
</style>
