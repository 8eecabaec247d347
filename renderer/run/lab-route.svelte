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

  interface Props {
    lab: string;
    onScript: (lab: string) => void;
    /** Shows the files that the lab was deployed with. @param file the one to show first */
    onDocuments: (lab: string, recipe: RecipeCard, file?: string) => void;
  }
  let { lab, onScript, onDocuments }: Props = $props();
  const shell = getShell();

  /** Id of a run whose steps the user has left for a terminal in the lab. */
  let setAside = $state<string | null>(null);
  let shown = $state.raw<RunView | null>(null);
  // Plain values, so that a new list with the same run changes nothing.
  const runId = $derived(shell.runOf(lab)?.id ?? null);
  const kind = $derived(shell.runOf(lab)?.kind ?? null);
  const isBeside = $derived(kind === 'action' || kind === 'load-data' || kind === 'prove' || kind === 'experiment');
  /** Runs that keep the lab on the screen. The steps of an action and of a restore are shown beside it. */
  const staysOnLab = $derived(isBeside || kind === 'drill' || isAboutSnapshot(kind));
  const hasFailed = $derived(shell.stores.runs?.some((run) => run.id === runId && run.state === 'failed') === true);
  const hasSteps = $derived(isBeside || kind === 'restore-snapshot' || (kind === 'take-snapshot' && hasFailed));
  const shownRun = $derived(hasSteps ? runId : null);
  const isSetAside = $derived(runId !== null && setAside === runId);
  const drill = $derived(kind === 'drill' ? runId : null);

  // A run is no longer listed once it has ended, but its end still has to be shown. For a snapshot, a toast does that.
  $effect(() => {
    if (runId !== null && kind !== 'take-snapshot') shell.follow(lab, runId, kind);
  });

  // Without its page, nothing else would notice the end of the run.
  $effect(() => {
    if (setAside !== null) return shell.client.subscribe('run', { runId: setAside }, onRun, () => (setAside = null));
  });

  function isAboutSnapshot(of: RunKind | null): boolean {
    return of === 'take-snapshot' || of === 'restore-snapshot';
  }

  function onRun(run: RunView): void {
    shown = run;
    if (run.state === 'undone' || run.state === 'cancelled') setAside = null;
    if (run.state !== 'done' && run.state !== 'kept') return;
    if (run.state === 'done' && run.kind === 'deploy')
      rememberDeploy(localStorage, lab, shell.stores.labs?.every(({ name }) => name === lab) === true);
    shell.leave(lab);
    setAside = null;
    if (run.state === 'done') showDoneToast(shell, run);
  }

  function onShell(_lab: string, node: string): void {
    setAside = runId;
    shell.actions.want(`shell:${node}`);
  }
</script>

{#if runId !== null && !staysOnLab && !isSetAside}
  <RunPage {runId} {onRun} {onScript} {onShell} />
{:else}
  <div class="page">
    {#if isSetAside && shown !== null}
      {@const waits = shown.state === 'failed'}
      <div class="set-aside" class:waits>
        <Mark kind={waits ? 'danger' : 'run'} />
        <span class="grow">{waits ? words.run.needsDecision(shown.title) : words.run.stillRuns(shown.title)}</span>
        <Button small onclick={() => (setAside = null)}>{words.run.showSteps}</Button>
      </div>
    {/if}
    <Lab {lab} client={shell.client} {onScript} {onDocuments} {shownRun} {drill} />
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
