import { quoted, type Remedy } from '../../shared/verdict/remedy.ts';
import type { RunView } from '../../shared/model/run.ts';
import { LabTasks } from './lab-tasks.ts';
import { asksFirst } from './remedy-title.ts';
import type { Shell } from './shell.svelte.ts';

/** Applies remedies from any screen. Those with a question or a terminal are passed on to the screen of their lab. */
export class Remedies {
  constructor(private readonly shell: Shell) {}

  async apply(lab: string, remedy: Remedy): Promise<void> {
    const { shell } = this;
    if (remedy.do === 'snapshots') return shell.snapshotDialogs.open('list', lab);
    if (remedy.do === 'heal') return void (await shell.attempt(shell.client.call('links.heal', { lab })));
    if ('nodes' in remedy && !asksFirst(remedy)) return this.act(lab, remedy);
    const failed = shell.stores.runs?.find((run) => run.lab === lab && run.state === 'failed');
    if (failed !== undefined && !(await this.#endFailedRun(failed))) return;
    if (remedy.do === 'finish') return new LabTasks(shell).finish(lab, remedy.from);
    const refusal = failed?.error?.fix?.includes(quoted(lab, remedy)) === true ? failed.error.message : '';
    shell.remedyHandover.give({ lab, remedy, refusal });
    shell.router.go({ page: 'lab', lab });
  }

  /** Starts, resumes etc. all nodes at once, without a question. */
  async act(lab: string, { do: action, nodes }: Extract<Remedy, { nodes: unknown }>): Promise<void> {
    const { shell } = this;
    await Promise.all(nodes.map((node) => shell.attempt(shell.client.call('node.act', { lab, node, action }))));
  }

  /** A failed run holds its lab until the user decides. Choosing a remedy keeps what the run has done. @returns whether the lab is free of it */
  async #endFailedRun({ id, lab }: RunView): Promise<boolean> {
    const { shell } = this;
    const kept = await shell.attempt(shell.client.call('run.keep', { runId: id }).then(() => true));
    if (kept === true) shell.leave(lab);
    return kept === true;
  }
}
