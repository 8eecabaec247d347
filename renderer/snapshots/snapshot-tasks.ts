import type { RunView } from '../../shared/model/run.ts';
import type { Snapshot } from '../../shared/model/snapshot.ts';
import type { Shell } from '../lib/shell.svelte.ts';
import { words } from '../lib/words.ts';
import { removeQuestion, restoreQuestion } from './questions.ts';

/** Actions on snapshots, with their questions. */
export class SnapshotTasks {
  constructor(private readonly shell: Shell) {}

  /**
   * Takes a snapshot. A toast reports its end.
   * @param name default: the next free name
   * @throws LabError like `snapshot.take`
   */
  async take(lab: string, name?: string): Promise<void> {
    const taken = await this.shell.client.call('snapshot.take', { lab, ...(name === undefined ? {} : { name }) });
    const unwatch = this.shell.client.subscribe('run', { runId: taken.runId }, (run) => {
      this.#report(run, taken.name);
      // The first value can arrive before `subscribe` has returned.
      if (run.state !== 'running' && run.state !== 'failed' && run.state !== 'undoing') queueMicrotask(() => unwatch());
    });
  }

  #report({ id, lab, state }: RunView, name: string): void {
    const { router, toasts } = this.shell;
    const text = words.snapshots;
    if (state === 'done') {
      const run = () => router.go({ page: 'run', runId: id });
      toasts.show({ mark: 'ok', title: text.saved(lab, name), action: { title: words.run.steps, run } });
    }
    // The page of the lab shows the steps of the failed run anyway.
    const isOnLab = router.route.page === 'lab' && router.route.lab === lab;
    if (state !== 'failed' || isOnLab) return;
    const run = () => router.go({ page: 'lab', lab });
    toasts.show({ mark: 'danger', title: text.notSaved(lab, name), action: { title: text.show, run } });
  }

  /** Asks first if the lab still exists, then goes to the lab. Returns whether the restore has begun. */
  async restore(snapshot: Snapshot): Promise<boolean> {
    const { lab, name } = snapshot;
    const { questions, router, stores } = this.shell;
    const current = stores.lab(lab);
    if (current !== undefined && !(await questions.ask(restoreQuestion(snapshot, current, Date.now())))) return false;
    const started = await this.shell.attempt(this.shell.callApproved('snapshot.restore', { lab, name }));
    if (started === undefined) return false;
    this.shell.follow(lab, started.runId, 'restore-snapshot');
    router.go({ page: 'lab', lab });
    return true;
  }

  /** Restores the rest after a cancelled restore. */
  async finishRestore(lab: string): Promise<void> {
    const started = await this.shell.attempt(this.shell.callApproved('lab.finish', { lab }));
    if (started === undefined) return;
    this.shell.follow(lab, started.runId, 'restore-snapshot');
    this.shell.router.go({ page: 'lab', lab });
  }

  /** Asks first. Returns whether it was removed. */
  async remove(snapshot: Snapshot): Promise<boolean> {
    const { lab, name } = snapshot;
    const { client, questions, stores } = this.shell;
    if (!(await questions.ask(removeQuestion(snapshot, stores.lab(lab) !== undefined)))) return false;
    const removing = client.call('snapshot.remove', { lab, name }).then(() => true);
    return (await this.shell.attempt(removing)) === true;
  }
}
