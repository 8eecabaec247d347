import { createHash } from 'node:crypto';
import { LabError } from '../../../../shared/errors.ts';
import type { Client } from '../../../../shared/rpc/client.ts';
import type { Walkthrough } from '../../../../shared/walkthrough/walkthrough.ts';
import type { LabShell } from './lab-shell.ts';
import { lastingChecks } from '../checks/lasting-checks.ts';
import { openChecks } from './play-task.ts';
import { commandsOf } from '../tasks.ts';
import { variablesIn } from '../variables.ts';
import { waitForRun } from '../../../lib/rpc/wait-for-run.ts';

/**
 * Milliseconds for checks: to have an answer when a snapshot is taken, and to be done after it was restored and the lab
 * has settled.
 */
const checkTimeouts = { take: 2000, restore: 30_000 };

/**
 * The snapshots of a lab in which steps of its walkthrough begin. Their names contain a hash of everything before the
 * step, so that a snapshot is not used any more once its author has changed an earlier step.
 */
export class StepSnapshots {
  /**
   * Outputs that were saved when a snapshot was taken, by its name. They can be secrets, so they are only in memory.
   */
  readonly #saved = new Map<string, ReadonlyMap<string, string>>();
  /** Conditions of the step before that were true when a snapshot was taken, by its name. */
  readonly #held = new Map<string, readonly string[]>();
  #existing: ReadonlySet<string> = new Set();

  constructor(
    private readonly deps: { readonly client: Pick<Client, 'call' | 'subscribe'>; readonly shell: LabShell },
    private readonly walkthrough: () => Walkthrough,
  ) {}

  /** Looks which snapshots exist. */
  async refresh(): Promise<void> {
    const { client, shell } = this.deps;
    const snapshots = await client.call('snapshot.list', { lab: shell.lab });
    this.#existing = new Set(snapshots.filter(({ complete }) => complete).map(({ name }) => name));
  }

  /** False after a `volatile` command, until the lab is replaced. */
  canSave(step: number): boolean {
    const before = this.walkthrough()
      .steps.slice(0, step)
      .flatMap(({ blocks }) => commandsOf(blocks));
    return before.findLast(({ volatile, action }) => volatile || action?.verb === 'deploy')?.volatile !== true;
  }

  /** Whether a step can be restored, with everything that it and later steps need. */
  has(step: number): boolean {
    const name = this.#name(step);
    if (!this.#existing.has(name) || !this.canSave(step)) return false;
    const { steps } = this.walkthrough();
    const before = steps.slice(0, step).flatMap(({ blocks }) => commandsOf(blocks));
    const names = before.flatMap(({ save }) => save ?? []);
    const used = new Set(
      steps.slice(step).flatMap(({ blocks }) => commandsOf(blocks).flatMap(({ text }) => [...variablesIn(text)])),
    );
    const saved = this.#saved.get(name);
    return names.every((one) => !used.has(one) || saved?.has(one) === true);
  }

  /** Saves the lab as it is now as the start of a step. */
  async take(step: number, signal: AbortSignal): Promise<void> {
    const { client, shell } = this.deps;
    const name = this.#name(step);
    await this.refresh();
    if (this.#existing.has(name)) await client.call('snapshot.remove', { lab: shell.lab, name });
    // A restore checks which results of earlier steps it has brought back.
    const { runId } = await client.call('snapshot.take', { lab: shell.lab, name, force: true });
    await waitForRun(client, runId, signal);
    // Asked only now, because observers need a moment to see what the last command undid.
    const { all } = lastingChecks(this.walkthrough().steps, step);
    const undone = await openChecks(all, 'answered', checkTimeouts.take, { client, shell, signal });
    const held = all.filter((one) => !undone.some(({ check }) => check === one)).map(({ condition }) => condition);
    this.#saved.set(name, shell.saved);
    this.#held.set(name, held);
    await this.refresh();
  }

  /** @throws LabError of the run that restores it, with nothing changed if the snapshot does not exist */
  async restore(step: number, signal: AbortSignal, onRun: (runId: string) => void): Promise<void> {
    const { client, shell } = this.deps;
    const name = this.#name(step);
    if (!this.has(step)) throw new LabError('internal', `There is no snapshot of step ${step + 1}.`);
    const { runId } = await client.call('snapshot.restore', { lab: shell.lab, name });
    onRun(runId);
    await waitForRun(client, runId, signal);
    shell.replaceSaved(this.#saved.get(name) ?? new Map());
  }

  /**
   * After a restore, waits until the checks of the step before are done again.
   * @throws LabError 'step/timeout' if one stays open. The snapshot is then removed, so that the next jump plays the
   *   steps instead
   */
  async verify(step: number, signal: AbortSignal): Promise<void> {
    const { client, shell } = this.deps;
    const name = this.#name(step);
    const { all, final } = lastingChecks(this.walkthrough().steps, step);
    const held = this.#held.get(name);
    const checks = held === undefined ? final : all.filter(({ condition }) => held.includes(condition));
    const [open] = await openChecks(checks, 'done', checkTimeouts.restore, { client, shell, signal });
    if (open === undefined) return;
    await client.call('snapshot.remove', { lab: shell.lab, name });
    await this.refresh();
    throw new LabError(
      'step/timeout',
      `The start of step ${step + 1} was restored, but a check is still open after ${checkTimeouts.restore / 1000} s: ${open.view.message || open.check.condition}`,
      { fix: 'Go to the step again. Quorate then runs the steps before it instead of using this snapshot.' },
    );
  }

  /** E.g. `step-3-1f2e3d`. */
  #name(step: number): string {
    const { needs, steps } = this.walkthrough();
    const before = JSON.stringify([
      needs,
      steps.slice(0, step).map(({ blocks }) => commandsOf(blocks).map(({ text }) => text)),
    ]);
    return `step-${step + 1}-${createHash('sha256').update(before).digest('hex').slice(0, 6)}`;
  }
}
