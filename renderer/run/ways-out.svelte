<script lang="ts">
  import RotateCw from '@lucide/svelte/icons/rotate-cw';
  import SquareTerminal from '@lucide/svelte/icons/square-terminal';
  import type { RunView, StepView } from '../../shared/model/run.ts';
  import { findSecondPrimaryRisk } from '../../shared/verdict/second-primary.ts';
  import { RemedyRunner } from '../lib/remedies.ts';
  import { getShell } from '../lib/shell.svelte.ts';
  import { words } from '../lib/words.ts';
  import Button from '../parts/button.svelte';
  import RichText from '../parts/rich-text.svelte';
  import { buildUndoRunQuestion } from './questions.ts';
  import { describeStepFailure, isDataReplacingRun } from './run-text.ts';

  /**
   * The cause of a failed run and the choices that it leaves, shown below the failed step: retry, open a shell, keep
   * the lab as it is, or undo.
   */
  interface Props {
    /** A failed run that is waiting for the user's decision. */
    run: RunView;
    /** The failed step. Undefined if the run failed before its first step, or while it was being undone. */
    step: StepView | undefined;
    /** Navigates to the lab and opens a shell on a node. */
    onShell: (node: string) => void;
  }
  let { run, step, onShell }: Props = $props();
  const shell = getShell();
  let busy = $state(false);

  const fix = $derived(step?.error?.fix ?? run.error?.fix);
  /**
   * Where the step failed: a node's name, or a label for the engine or for all nodes. With such a label, `failedNode`
   * is undefined.
   */
  const failedOn = $derived(step?.commands.find(({ state }) => state === 'failed')?.on ?? step?.on);
  const lab = $derived(shell.stores.lab(run.lab));
  const failedNode = $derived(lab?.nodes.find(({ name }) => name === failedOn));
  const isNodeDown = $derived(failedNode?.state === 'stopped' || failedNode?.state === 'created');

  /** Retries the run. @param nodeToStart a stopped node that the step needs, which is started first */
  async function retry(nodeToStart?: string): Promise<void> {
    if (nodeToStart !== undefined) {
      // Asks for confirmation if starting the node would create a second primary.
      const consent = await new RemedyRunner(shell).check(run.lab, { do: 'start', nodes: [nodeToStart] });
      if (consent === 'no') return;
    }
    busy = true;
    if (nodeToStart !== undefined)
      await shell.attempt(shell.client.call('node.act', { lab: run.lab, node: nodeToStart, action: 'start' }));
    const retried = await shell.attempt(shell.client.call('run.retry', { runId: run.id }));
    if (retried !== undefined) {
      shell.followRun(run.lab, retried.runId, run.kind);
      if (shell.router.route.page === 'run') shell.router.replace({ page: 'run', runId: retried.runId });
    }
    busy = false;
  }

  async function keepLabAsItIs(): Promise<void> {
    await shell.attempt(shell.client.call('run.keep', { runId: run.id }));
  }

  async function undo(): Promise<void> {
    const agreed = await shell.questions.ask(buildUndoRunQuestion(run));
    if (agreed) await shell.attempt(shell.client.call('run.undo', { runId: run.id }));
  }
</script>

<div class="ways-out">
  <p>
    <b><RichText text={describeStepFailure(run, step)} /></b>
    {#if fix}<RichText advice text={fix} />{/if}
  </p>
  <div class="row">
    {#if failedNode !== undefined && isNodeDown}
      {@const isRisky = lab !== undefined && findSecondPrimaryRisk(lab, 'start', [failedNode.name], []) !== null}
      <Button
        small
        kind={isRisky ? 'plain' : 'primary'}
        icon={RotateCw}
        {busy}
        onclick={() => void retry(failedNode.name)}
      >
        {words.run.startAndRetry(failedNode.name)}
      </Button>
    {/if}
    <Button
      small
      kind={isNodeDown ? 'plain' : 'primary'}
      {...isNodeDown ? {} : { icon: RotateCw }}
      {busy}
      onclick={() => void retry()}
    >
      {words.run.retry}
    </Button>
    {#if failedNode?.state === 'running'}
      <Button small icon={SquareTerminal} onclick={() => onShell(failedNode.name)}>
        {words.run.shell(failedNode.name)}
      </Button>
    {/if}
    <Button small onclick={() => void keepLabAsItIs()}>{words.run.keep}</Button>
    {#if !isDataReplacingRun(run)}
      <Button small kind="quiet" onclick={() => void undo()}>{words.run.undo}</Button>
    {/if}
  </div>
</div>

<style>
  .ways-out {
    margin-top: 4px;
    overflow-wrap: anywhere;
  }
  .row {
    flex-wrap: wrap;
    margin-top: 8px;
  }
</style>
