<script lang="ts">
  import type { WireError } from '../../shared/errors.ts';
  import type { RunView } from '../../shared/model/run.ts';
  import type { LabState } from '../lab/lab-state.svelte.ts';
  import { getShell } from '../lib/shell.svelte.ts';
  import { words } from '../lib/words.ts';
  import Button from '../parts/button.svelte';
  import Mark from '../parts/mark.svelte';
  import Notice from '../parts/notice.svelte';
  import StepsWithCanvas from './live-run-layout.svelte';
  import { getRunHeading } from './run-text.ts';
  import Steps from './steps.svelte';

  /**
   * The full-screen page of a run, such as a deploy. It shows the run's steps and, as soon as the lab has nodes, a live
   * canvas beside them.
   */
  interface Props {
    runId: string;
    /** Called with the run now and after each change. */
    onRun: (run: RunView) => void;
    /** Opens the lab's command history as a script. */
    onScript: (lab: string) => void;
    /** Opens a terminal in a node. */
    onShell: (lab: string, node: string) => void;
  }
  let { runId, onRun, onScript, onShell }: Props = $props();
  const shell = getShell();
  let run = $state.raw<RunView | null>(null);
  let subscriptionError = $state.raw<WireError | null>(null);

  $effect(() => {
    subscriptionError = null;
    return shell.client.subscribe(
      'run',
      { runId },
      (value) => {
        run = value;
        onRun(value);
      },
      (error) => (subscriptionError = error),
    );
  });
  const labName = $derived(run?.lab);
  const labHasNodes = $derived(labName !== undefined && (shell.stores.lab(labName)?.nodes.length ?? 0) > 0);
  /**
   * Returns the progress text of a running deploy. The strip shows it in place of the headline until a database has
   * formed.
   */
  function getDeployProgress(runView: RunView): string | undefined {
    return runView.state === 'running' && (runView.kind === 'deploy' || runView.kind === 'finish')
      ? getRunHeading(runView)
      : undefined;
  }
</script>

{#snippet steps(currentRun: RunView, labState: LabState | null)}
  <Steps
    run={currentRun}
    lab={labState}
    onShowScript={() => onScript(currentRun.lab)}
    onOpenTerminal={(node) => onShell(currentRun.lab, node)}
  />
{/snippet}

<div class="page" class:alone={!labHasNodes}>
  {#if run !== null && run.id === runId}
    {@const currentRun = run}
    {#if labHasNodes}
      {#key currentRun.lab}
        <StepsWithCanvas
          lab={currentRun.lab}
          deployProgress={getDeployProgress(currentRun)}
          onOpenShell={(node) => onShell(currentRun.lab, node)}
        >
          {#snippet children(labState)}{@render steps(currentRun, labState)}{/snippet}
        </StepsWithCanvas>
      {/key}
    {:else}
      <main id="main" class="alone-steps" tabindex="-1">
        <h1 class="unseen">{currentRun.title}</h1>
        {@render steps(currentRun, null)}
      </main>
    {/if}
  {:else if subscriptionError !== null}
    <main id="main" class="gone" tabindex="-1">
      <Notice kind="warn" title={words.run.unknownRunTitle} text={words.run.unknownExplanation}>
        {#snippet actions()}
          <Button kind="primary" onclick={() => shell.router.go({ page: 'home' })}>{words.common.home}</Button>
        {/snippet}
      </Notice>
    </main>
  {:else}
    <main id="main" class="gone" tabindex="-1"><p class="row dim"><Mark kind="run" />{words.run.starting}</p></main>
  {/if}
</div>

<style>
  .page {
    display: grid;
    grid-template-rows: auto minmax(0, 1fr);
    min-height: 0;
  }
  .page.alone {
    grid-template-rows: minmax(0, 1fr);
  }
  .alone-steps {
    display: grid;
    grid-template-columns: minmax(0, 760px);
    justify-content: center;
    min-height: 0;
    outline: none;
  }
  .alone-steps > :global(.steps) {
    border-left: 1px solid var(--line);
  }
  .gone {
    padding: 32px;
    outline: none;
  }
</style>
