<script lang="ts">
  import type { RecipeCard } from '../../shared/model/recipe-card.ts';
  import type { RunKind, RunView } from '../../shared/model/run.ts';
  import { rememberDeploy } from '../lab/first/first-lab.ts';
  import Lab from '../lab/lab.svelte';
  import { getShell } from '../lib/shell.svelte.ts';
  import { words } from '../lib/words.ts';
  import Button from '../parts/button.svelte';
  import Mark from '../parts/mark.svelte';
  import RunPage from './run-page.svelte';
  import { showDoneToast } from './done-toast.ts';

  /**
   * The page for a lab's route. What it shows depends on the lab's current run:
   * - A run such as a deploy takes over the screen, with the run page.
   * - A smaller run, such as an action, appears as a card beside the canvas of the lab screen.
   * - The user can set the run page aside, to use a terminal in the lab. The lab screen then has a bar that leads back
   *   to the run.
   */
  interface Props {
    lab: string;
    onScript: (lab: string) => void;
    /** Opens the dialog with the files that the lab was deployed with. @param file the one to show first */
    onDocuments: (lab: string, recipe: RecipeCard, file?: string) => void;
  }
  let { lab, onScript, onDocuments }: Props = $props();
  const shell = getShell();

  /** The id of a run whose page the user has left to use a terminal in the lab, or null. */
  let setAsideRunId = $state<string | null>(null);
  let latestRun = $state.raw<RunView | null>(null);
  // Derive primitive values, so that a new list with the same run triggers nothing.
  const runId = $derived(shell.findRun(lab)?.id ?? null);
  const kind = $derived(shell.findRun(lab)?.kind ?? null);
  const alwaysShowsCard = $derived(
    kind === 'action' || kind === 'load-data' || kind === 'prove' || kind === 'experiment',
  );
  /** Whether the run keeps the lab on the screen, instead of replacing it with the run page. */
  const staysOnLab = $derived(alwaysShowsCard || kind === 'drill' || isAboutSnapshot(kind));
  const hasFailed = $derived(shell.stores.runs?.some((run) => run.id === runId && run.state === 'failed') === true);
  /**
   * Whether the run's steps are shown in a card beside the canvas. Taking a snapshot only shows them after a failure.
   */
  const showsCard = $derived(alwaysShowsCard || kind === 'restore-snapshot' || (kind === 'take-snapshot' && hasFailed));
  const cardRunId = $derived(showsCard ? runId : null);
  const isSetAside = $derived(runId !== null && setAsideRunId === runId);
  const drillRunId = $derived(kind === 'drill' ? runId : null);

  // A run leaves the list of runs when it ends, but its end must still be shown, so have the shell follow it. Taking a
  // snapshot is exempt, because a toast reports its end.
  $effect(() => {
    if (runId !== null && kind !== 'take-snapshot') shell.followRun(lab, runId, kind);
  });

  // While the run's page is not shown, subscribe here, because nothing else would notice the end of the run.
  $effect(() => {
    if (setAsideRunId !== null)
      return shell.client.subscribe('run', { runId: setAsideRunId }, onRun, () => (setAsideRunId = null));
  });

  function isAboutSnapshot(runKind: RunKind | null): boolean {
    return runKind === 'take-snapshot' || runKind === 'restore-snapshot';
  }

  /**
   * Handles each update of a run that has the run page. If the run is done, or the user keeps the lab as it is after a
   * failure (`kept`), this returns to the lab screen.
   */
  function onRun(run: RunView): void {
    latestRun = run;
    if (run.state === 'undone' || run.state === 'cancelled') setAsideRunId = null;
    if (run.state !== 'done' && run.state !== 'kept') return;
    if (run.state === 'done' && run.kind === 'deploy') {
      const isOnlyLab = shell.stores.labs?.every(({ name }) => name === lab) === true;
      rememberDeploy(localStorage, lab, isOnlyLab);
    }
    shell.dismissRun(lab);
    setAsideRunId = null;
    if (run.state === 'done') showDoneToast(shell, run);
  }

  /** Sets the run page aside, and opens a terminal on a node. */
  function onShell(_lab: string, node: string): void {
    setAsideRunId = runId;
    shell.actions.request(`shell:${node}`);
  }
</script>

{#if runId !== null && !staysOnLab && !isSetAside}
  <RunPage {runId} {onRun} {onScript} {onShell} />
{:else}
  <div class="page">
    {#if isSetAside && latestRun !== null}
      {@const needsDecision = latestRun.state === 'failed'}
      <div class="set-aside" class:waits={needsDecision}>
        <Mark kind={needsDecision ? 'danger' : 'run'} />
        <span class="grow">
          {needsDecision ? words.run.needsDecision(latestRun.title) : words.run.stillRuns(latestRun.title)}
        </span>
        <Button small onclick={() => (setAsideRunId = null)}>{words.run.showSteps}</Button>
      </div>
    {/if}
    <Lab {lab} client={shell.client} {onScript} {onDocuments} shownRun={cardRunId} drill={drillRunId} />
  </div>
{/if}

<style>
  .page {
    display: flex;
    flex-direction: column;
    min-height: 0;
  }
  .page > :global(:last-child) {
    flex: 1;
    min-height: 0;
  }
  .set-aside {
    display: flex;
    align-items: center;
    gap: 8px;
    padding: 6px 16px;
    background: var(--surface);
    border-bottom: 1px solid var(--line);
  }
  .waits {
    background: var(--danger-soft);
    border-color: var(--danger-line);
  }
</style>
