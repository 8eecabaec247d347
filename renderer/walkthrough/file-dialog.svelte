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
  const text = words.walkthrough;
  let file = $state.raw<WalkthroughFile | null>(null);
  let isStarting = $state(false);
  let cancelButton = $state<HTMLButtonElement | null>(null);

  // The file is read again after each change, so that its author sees here which errors remain.
  $effect(() => shell.client.subscribe('walkthroughFile', { name }, (value) => (file = value)));

  /** What `lab` was deployed with, once that is known. */
  let existingRequest = $state.raw<LabRequest | null>(null);
  $effect(() => {
    if (lab !== undefined)
      void shell.attempt(shell.client.call('lab.inspect', { lab }).then(({ request }) => (existingRequest = request)));
  });
  /**
   * The version of the file whose host privileges the user has confirmed. A change of the file needs a new
   * confirmation.
   */
  let confirmedFile = $state.raw<WalkthroughFile | null>(null);
  /**
   * The privileges of each lab that the file deploys. `overHost` lists those that reach the host machine, which the
   * user must confirm.
   */
  const rights = $derived(getWalkthroughRights(file?.labs ?? [], existingRequest));
  const needsHostRights = $derived(rights.overHost.length > 0);
  const fileName = $derived(name.split(/[\\/]/).at(-1) ?? name);
  const walkthrough = $derived(file?.walkthrough ?? null);
  const title = $derived(walkthrough === null ? fileName : text.confirm(walkthrough.title));
  const hasErrors = $derived((file?.problems.length ?? 0) > 0);

  async function start(): Promise<void> {
    isStarting = true;
    const started = await shell.attempt(tasks.startConfirmed(name, lab, needsHostRights).then(() => true));
    isStarting = false;
    if (started === true) onClose();
  }
</script>

<Dialog
  open
  {title}
  {...walkthrough === null ? {} : { lead: text.confirmLead }}
  width={640}
  {onClose}
  focus={() => cancelButton}
>
  {#if hasErrors}
    <Problems title={text.fileMistakes} problems={file?.problems ?? []} />
  {:else if file !== null}
    {#if file.commands.length > 0}<p class="count">{text.commandCount(file.commands.length)}</p>{/if}
    <!-- A region that scrolls must be reachable by keyboard. -->
    <!-- svelte-ignore a11y_no_noninteractive_tabindex -->
    <dl tabindex="0" aria-label={text.commands}>
      <!-- `on` is where a command runs, and `byItself` marks a command that a check runs automatically. -->
      {#each file.commands as { on, text: line, byItself }, index (index)}
        <dt>{byItself ? text.byItself(on) : on}</dt>
        <dd><code><Unbroken text={line} /></code></dd>
      {/each}
    </dl>
    {#if file.commands.length === 0}<p>{text.noCommands}</p>{/if}
    {#each rights.labs as labRights, index (index)}
      <div class="lab">
        <p>{text.fileLab(labRights.text)}</p>
        {#if labRights.privileges.length > 0}<p>{text.privileges}</p>{/if}
        <ul>
          {#each labRights.privileges as privilege (privilege)}<li><RichText text={privilege} /></li>{/each}
        </ul>
      </div>
    {/each}
    {#if needsHostRights}
      <Notice kind="danger" title={text.hostRights} text={rights.overHost.map((right) => `${right}.`).join(' ')}>
        <label>
          <input
            type="checkbox"
            checked={confirmedFile === file}
            onchange={(event) => (confirmedFile = event.currentTarget.checked ? file : null)}
          />
          {text.allowHostRights}
        </label>
      </Notice>
    {/if}
    {#if file.warnings?.length}<Problems title={text.fileWarnings} problems={file.warnings} />{/if}
  {/if}
  {#snippet actions()}
    <Button bind:element={cancelButton} onclick={onClose}>{words.common.cancel}</Button>
    <Button
      kind="primary"
      disabled={walkthrough === null || hasErrors || !shell.canDeploy || (needsHostRights && confirmedFile !== file)}
      busy={isStarting}
      onclick={() => void start()}
    >
      {text.confirmGo}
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
