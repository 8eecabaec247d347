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

/**
 * How long to wait for checks: for a known state when a snapshot is taken, and until they are done after it was
 * restored and the lab has settled.
 */
const checkTimeoutsMs = { take: 2000, restore: 30_000 };

/**
 * Takes and restores the snapshots of a lab at the start of its walkthrough's steps, so that the learner can jump to a
 * step. `step` is always the index of a step.
 * A snapshot's name contains a hash of the lab's description and of all earlier commands, so the snapshot is no longer
 * used once the author changes those.
 * Two things are remembered with each snapshot: the saved outputs (variables that commands have stored with
 * `save=NAME`), and which conditions of the preceding step's checks were true.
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
    private readonly walkthrough: () => Walkthrough,
  ) {}

  /** Reloads the list of existing snapshots. */
  async refresh(): Promise<void> {
    const { client, shell } = this.deps;
    const snapshots = await client.call('snapshot.list', { lab: shell.lab });
    this.#existingNames = new Set(snapshots.filter(({ complete }) => complete).map(({ name }) => name));
  }

  /**
   * Whether the start of this step can be saved in a snapshot. A restart undoes the effect of a `volatile` command, so
   * no snapshot is possible after one, until a deploy replaces the lab.
   */
  canSave(step: number): boolean {
    const earlierCommands = this.walkthrough()
      .steps.slice(0, step)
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
  has(step: number): boolean {
    const name = this.#getSnapshotName(step);
    if (!this.#existingNames.has(name) || !this.canSave(step)) return false;
    const { steps } = this.walkthrough();
    const earlierCommands = steps.slice(0, step).flatMap(({ blocks }) => listCommandBlocks(blocks));
    const savedVariables = earlierCommands.flatMap(({ save }) => save ?? []);
    const variablesUsedLater = new Set(
      steps
        .slice(step)
        .flatMap(({ blocks }) => listCommandBlocks(blocks).flatMap(({ text }) => [...listShellVariables(text)])),
    );
    const saved = this.#savedOutputs.get(name);
    return savedVariables.every((variable) => !variablesUsedLater.has(variable) || saved?.has(variable) === true);
  }

  /** Takes a snapshot of the lab's current state as the start of a step. */
  async take(step: number, signal: AbortSignal): Promise<void> {
    const { client, shell } = this.deps;
    const name = this.#getSnapshotName(step);
    await this.refresh();
    if (this.#existingNames.has(name)) await client.call('snapshot.remove', { lab: shell.lab, name });
    // `force` takes the snapshot even if a database holds some writes only in memory. That is safe, because `verify`
    // checks after a restore which results of earlier steps are back.
    const { runId } = await client.call('snapshot.take', { lab: shell.lab, name, force: true });
    await waitForRun(client, runId, signal);
    // Evaluate the checks only after the snapshot, because observers need a moment to see what the last command has
    // undone.
    const { all: precedingChecks } = listRestartSafeChecks(this.walkthrough().steps, step);
    const openChecks = await findOpenChecks(precedingChecks, 'answered', checkTimeoutsMs.take, {
      client,
      shell,
      signal,
    });
    const trueConditions = precedingChecks
      .filter((check) => !openChecks.some((openCheck) => openCheck.check === check))
      .map(({ condition }) => condition);
    this.#savedOutputs.set(name, shell.saved);
    this.#trueConditions.set(name, trueConditions);
    await this.refresh();
  }

  /**
   * Restores the start of a step, with its saved outputs.
   * @throws LabError of the restoring run; if the snapshot does not exist, nothing is changed
   */
  async restore(step: number, signal: AbortSignal, onRun: (runId: string) => void): Promise<void> {
    const { client, shell } = this.deps;
    const name = this.#getSnapshotName(step);
    if (!this.has(step)) throw new LabError('internal', `There is no snapshot of step ${step + 1}.`);
    const { runId } = await client.call('snapshot.restore', { lab: shell.lab, name });
    onRun(runId);
    await waitForRun(client, runId, signal);
    shell.replaceSaved(this.#savedOutputs.get(name) ?? new Map());
  }

  /**
   * After a restore, waits until the checks of the preceding step are done again.
   * @throws LabError 'step/timeout' if one stays open. The snapshot is then removed, so that the next jump replays the
   *   steps instead
   */
  async verify(step: number, signal: AbortSignal): Promise<void> {
    const { client, shell } = this.deps;
    const name = this.#getSnapshotName(step);
    const { all: precedingChecks, final: lastTaskChecks } = listRestartSafeChecks(this.walkthrough().steps, step);
    const trueConditions = this.#trueConditions.get(name);
    // If the snapshot is from an earlier run of Quorate, it is unknown which conditions were true. Only the checks of
    // the preceding step's last task are certain then.
    const checks =
      trueConditions === undefined
        ? lastTaskChecks
        : precedingChecks.filter(({ condition }) => trueConditions.includes(condition));
    const [open] = await findOpenChecks(checks, 'done', checkTimeoutsMs.restore, { client, shell, signal });
    if (open === undefined) return;
    await client.call('snapshot.remove', { lab: shell.lab, name });
    await this.refresh();
    throw new LabError(
      'step/timeout',
      `The start of step ${step + 1} was restored, but a check is still open after ${checkTimeoutsMs.restore / 1000} s: ${open.view.message || open.check.condition}`,
      { fix: 'Go to the step again. Quorate then runs the steps before it instead of using this snapshot.' },
    );
  }

  /** Returns the name of a step's snapshot, e.g. `step-3-1f2e3d`. */
  #getSnapshotName(step: number): string {
    const { needs, steps } = this.walkthrough();
    const hashInput = JSON.stringify([
      needs,
      steps.slice(0, step).map(({ blocks }) => listCommandBlocks(blocks).map(({ text }) => text)),
    ]);
    return `step-${step + 1}-${createHash('sha256').update(hashInput).digest('hex').slice(0, 6)}`;
  }
}
