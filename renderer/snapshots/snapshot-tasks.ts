import type { RunView } from '../../shared/model/run.ts';
import type { Snapshot } from '../../shared/model/snapshot.ts';
import type { Shell } from '../lib/shell.svelte.ts';
import { words } from '../lib/words.ts';
import { buildRemoveSnapshotQuestion, buildRestoreSnapshotQuestion } from './questions.ts';

/**
 * Takes, restores and removes snapshots from the user interface, with the confirmations and toasts that belong to each.
 */
export class SnapshotTasks {
  constructor(private readonly shell: Shell) {}

  /**
   * Starts taking a snapshot. A toast reports when it has finished.
   * @param name defaults to the next free name
   * @throws LabError from `snapshot.take`
   */
  async take(lab: string, name?: string): Promise<void> {
    const started = await this.shell.client.call('snapshot.take', { lab, ...(name === undefined ? {} : { name }) });
    const unsubscribe = this.shell.client.subscribe('run', { runId: started.runId }, (run) => {
      this.#showResultToast(run, started.name);
      const canStillChange = run.state === 'running' || run.state === 'failed' || run.state === 'undoing';
      // Unsubscribe in a microtask, because the first value can arrive before `subscribe` has returned.
      if (!canStillChange) queueMicrotask(() => unsubscribe());
    });
  }

  #showResultToast({ id, lab, state }: RunView, name: string): void {
    const { router, toasts } = this.shell;
    const snapshotWords = words.snapshots;
    if (state === 'done') {
      const showSteps = () => router.go({ page: 'run', runId: id });
      toasts.show({
        mark: 'ok',
        title: snapshotWords.succeeded(lab, name),
        action: { title: words.run.steps, run: showSteps },
      });
    }
    // No toast is needed on the lab's own page, which shows the steps of the failed run.
    const isOnLabPage = router.route.page === 'lab' && router.route.lab === lab;
    if (state !== 'failed' || isOnLabPage) return;
    const showLab = () => router.go({ page: 'lab', lab });
    toasts.show({
      mark: 'danger',
      title: snapshotWords.failed(lab, name),
      action: { title: snapshotWords.showButton, run: showLab },
    });
  }

  /**
   * Restores a snapshot, after confirmation if its lab still exists, and navigates to the lab. Returns whether the
   * restore has started.
   */
  async restore(snapshot: Snapshot): Promise<boolean> {
    const { lab, name } = snapshot;
    const { questions, router, stores } = this.shell;
    const existingLab = stores.lab(lab);
    if (
      existingLab !== undefined &&
      !(await questions.confirm({ ...buildRestoreSnapshotQuestion(snapshot, existingLab, Date.now()), lab }))
    )
      return false;
    const started = await this.shell.awaitOrShowError(
      this.shell.callWithRecipeApproval('snapshot.restore', { lab, name }),
    );
    if (started === undefined) return false;
    this.shell.followRun(lab, started.runId, 'restore-snapshot');
    router.go({ page: 'lab', lab });
    return true;
  }

  /** Completes a restore that was cancelled or interrupted. */
  async finishRestore(lab: string): Promise<void> {
    const started = await this.shell.awaitOrShowError(this.shell.callWithRecipeApproval('lab.finish', { lab }));
    if (started === undefined) return;
    this.shell.followRun(lab, started.runId, 'restore-snapshot');
    this.shell.router.go({ page: 'lab', lab });
  }

  /** Removes a snapshot after confirmation. Returns whether it was removed. */
  async remove(snapshot: Snapshot): Promise<boolean> {
    const { lab, name } = snapshot;
    const { client, questions, stores } = this.shell;
    const question = buildRemoveSnapshotQuestion(snapshot, stores.lab(lab) !== undefined);
    if (!(await questions.confirm({ ...question, lab }))) return false;
    const removing = client.call('snapshot.remove', { lab, name }).then(() => true);
    return (await this.shell.awaitOrShowError(removing)) === true;
  }
}
