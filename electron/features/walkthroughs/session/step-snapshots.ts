import { createHash } from 'node:crypto';
import { LabError } from '../../../../shared/errors.ts';
import type { BackendClient } from '../../../../shared/rpc/client.ts';
import type { Walkthrough } from '../../../../shared/walkthrough/walkthrough.ts';
import type { LabShell } from './lab-shell.ts';
import { listRestartSafeChecks } from '../checks/restart-safe-checks.ts';
import { findOpenChecks } from './play-task.ts';
import { listCommandBlocks } from '../tasks.ts';
import { listShellVariables } from '../variables.ts';
import { waitForRun } from '../../../lib/rpc/wait-for-run.ts';

/** How long to wait for the walkthrough's checks. */
const checkTimeoutsMs = { untilKnownAfterTake: 2000, untilDoneAfterRestore: 30_000 };

/**
 * Takes and restores the snapshots of a lab at the start of its walkthrough's steps, so that the learner can jump to a
 * step. A step consists of *tasks*: commands, and the checks that they fulfil. A check is *done* if its condition is
 * true, and *open* otherwise.
 *
 * Two things are remembered with each snapshot:
 * - The saved outputs: variables that commands have stored with `save=NAME`.
 * - Which checks of the preceding step were done, so that `verify` can expect them again after a restore. A restore
 *   restarts all nodes, so only the checks that survive a restart count (`listRestartSafeChecks`).
 */
export class StepSnapshots {
  /**
   * The saved outputs at the time of each snapshot, by the snapshot's name. They can be secrets, so they are only kept
   * in memory.
   */
  readonly #savedOutputs = new Map<string, ReadonlyMap<string, string>>();
  /** The conditions of the preceding step that were true at the time of each snapshot, by the snapshot's name. */
  readonly #trueConditions = new Map<string, readonly string[]>();
  #existingNames: ReadonlySet<string> = new Set();

  constructor(
    private readonly deps: { readonly client: Pick<BackendClient, 'call' | 'subscribe'>; readonly shell: LabShell },
    private readonly getWalkthrough: () => Walkthrough,
  ) {}

  /** Reloads the list of existing snapshots. */
  async refresh(): Promise<void> {
    const { client, shell } = this.deps;
    const snapshots = await client.call('snapshot.list', { lab: shell.lab });
    this.#existingNames = new Set(snapshots.filter(({ complete }) => complete).map(({ name }) => name));
  }

  /**
   * Whether a snapshot can be taken at the start of this step. None can be taken after a `volatile` command, until a
   * deploy replaces the lab. The effect of such a command is lost when its node restarts, so a snapshot would not keep
   * it.
   */
  canTake(stepIndex: number): boolean {
    const earlierCommands = this.getWalkthrough()
      .steps.slice(0, stepIndex)
      .flatMap(({ blocks }) => listCommandBlocks(blocks));
    const lastVolatileOrDeploy = earlierCommands.findLast(
      ({ volatile, action }) => volatile || action?.verb === 'deploy',
    );
    return lastVolatileOrDeploy?.volatile !== true;
  }

  /**
   * Whether the start of a step can be restored: its snapshot exists, and the saved outputs that it and later steps use
   * are known.
   */
  canRestore(stepIndex: number): boolean {
    const name = this.#getSnapshotName(stepIndex);
    if (!this.#existingNames.has(name) || !this.canTake(stepIndex)) return false;
    const { steps } = this.getWalkthrough();
    const earlierCommands = steps.slice(0, stepIndex).flatMap(({ blocks }) => listCommandBlocks(blocks));
    const savedVariables = earlierCommands.flatMap(({ save }) => save ?? []);
    const variablesUsedLater = new Set(
      steps
        .slice(stepIndex)
        .flatMap(({ blocks }) => listCommandBlocks(blocks).flatMap(({ text }) => [...listShellVariables(text)])),
    );
    const savedOutputs = this.#savedOutputs.get(name);
    return savedVariables.every(
      (variable) => !variablesUsedLater.has(variable) || savedOutputs?.has(variable) === true,
    );
  }

  /** Takes a snapshot of the lab's current state as the start of a step. */
  async take(stepIndex: number, signal: AbortSignal): Promise<void> {
    const { client, shell } = this.deps;
    const name = this.#getSnapshotName(stepIndex);
    await this.refresh();
    if (this.#existingNames.has(name)) await client.call('snapshot.remove', { lab: shell.lab, name });
    // `force` takes the snapshot even if a database holds some writes only in memory. That is safe, because `verify`
    // notices after a restore if results of earlier steps are missing.
    const { runId } = await client.call('snapshot.take', { lab: shell.lab, name, force: true });
    await waitForRun(client, runId, signal);
    // Evaluate the checks only after the snapshot. The step's last command may have made a condition false, and
    // observers need a moment to see that. `answered` waits only until each check has a result, whether done or open.
    const { all: precedingChecks } = listRestartSafeChecks(this.getWalkthrough().steps, stepIndex);
    const openChecks = await findOpenChecks(precedingChecks, 'answered', checkTimeoutsMs.untilKnownAfterTake, {
      client,
      shell,
      signal,
    });
    const trueConditions = precedingChecks
      .filter((check) => !openChecks.some((openCheck) => openCheck.check === check))
      .map(({ condition }) => condition);
    this.#savedOutputs.set(name, shell.savedValues);
    this.#trueConditions.set(name, trueConditions);
    await this.refresh();
  }

  /**
   * Restores the start of a step, with its saved outputs.
   * @throws LabError of the restoring run; if the snapshot does not exist, nothing is changed
   */
  async restore(stepIndex: number, signal: AbortSignal, onRunStarted: (runId: string) => void): Promise<void> {
    const { client, shell } = this.deps;
    const name = this.#getSnapshotName(stepIndex);
    if (!this.canRestore(stepIndex)) throw new LabError('internal', `There is no snapshot of step ${stepIndex + 1}.`);
    const { runId } = await client.call('snapshot.restore', { lab: shell.lab, name });
    onRunStarted(runId);
    await waitForRun(client, runId, signal);
    shell.replaceSavedOutputs(this.#savedOutputs.get(name) ?? new Map());
  }

  /**
   * After a restore, waits until the checks of the preceding step are done again.
   * @throws LabError 'step/timeout' if one stays open. The snapshot is then removed, so that the next jump replays the
   *   steps instead
   */
  async verify(stepIndex: number, signal: AbortSignal): Promise<void> {
    const { client, shell } = this.deps;
    const name = this.#getSnapshotName(stepIndex);
    const { all: precedingChecks, final: lastTaskChecks } = listRestartSafeChecks(
      this.getWalkthrough().steps,
      stepIndex,
    );
    const trueConditions = this.#trueConditions.get(name);
    // If Quorate has been restarted since the snapshot, it is unknown which conditions were true. Only those of the
    // preceding step's last task must have been, since no later task could change them.
    const checks =
      trueConditions === undefined
        ? lastTaskChecks
        : precedingChecks.filter(({ condition }) => trueConditions.includes(condition));
    const [firstOpenCheck] = await findOpenChecks(checks, 'done', checkTimeoutsMs.untilDoneAfterRestore, {
      client,
      shell,
      signal,
    });
    if (firstOpenCheck === undefined) return;
    await client.call('snapshot.remove', { lab: shell.lab, name });
    await this.refresh();
    throw new LabError(
      'step/timeout',
      `The start of step ${stepIndex + 1} was restored, but a check is still open after ${checkTimeoutsMs.untilDoneAfterRestore / 1000} s: ${firstOpenCheck.view.message || firstOpenCheck.check.condition}`,
      { fix: 'Go to the step again. Quorate then runs the steps before it instead of using this snapshot.' },
    );
  }

  /**
   * Returns the name of a step's snapshot, e.g. `step-3-1f2e3d`. It ends in a hash of the lab that the walkthrough
   * `needs` and of all earlier commands, so the snapshot is no longer used once the author changes those.
   */
  #getSnapshotName(stepIndex: number): string {
    const { needs, steps } = this.getWalkthrough();
    const hashInput = JSON.stringify([
      needs,
      steps.slice(0, stepIndex).map(({ blocks }) => listCommandBlocks(blocks).map(({ text }) => text)),
    ]);
    return `step-${stepIndex + 1}-${createHash('sha256').update(hashInput).digest('hex').slice(0, 6)}`;
  }
}
