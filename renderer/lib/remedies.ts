import { type Remedy, offers } from '../../shared/verdict/remedy.ts';
import type { RunView } from '../../shared/model/run.ts';
import { checkComeback } from './comebacks.ts';
import { resultsRoute, snapshotsId } from './route.svelte.ts';
import type { Shell } from './shell.svelte.ts';

type OnNodes = Extract<Remedy, { nodes: unknown }>;

/** Applies remedies from any screen. Those with a question or a terminal are passed on to the screen of their lab. */
export class Remedies {
  constructor(private readonly shell: Shell) {}

  async apply(lab: string, remedy: Remedy): Promise<void> {
    const { shell } = this;
    if (remedy.do === 'snapshots') return shell.router.go(resultsRoute(lab, snapshotsId));
    if (remedy.do === 'heal') return void (await shell.attempt(shell.client.call('links.heal', { lab })));
    if ('nodes' in remedy && remedy.do !== 'restart' && remedy.do !== 'kill') return this.#bringUp(lab, remedy);
    const failed = shell.stores.runs?.find((run) => run.lab === lab && run.state === 'failed');
    if (failed !== undefined && !(await this.#endFailedRun(failed))) return;
    if (remedy.do === 'finish') return this.#finish(lab, remedy.from);
    const refusal = offers(failed?.error?.fix ?? '', lab, remedy) ? (failed?.error?.message ?? '') : '';
    shell.remedyHandover.give({ lab, remedy, refusal });
    shell.router.go({ page: 'lab', lab });
  }

  /**
   * Asks first if bringing these nodes back would make a second primary, and applies the safe way if the user chooses
   * that.
   * @param does the title of the button, if it is not that of the remedy
   * @returns `no` if the caller must not go on
   */
  async check(lab: string, remedy: OnNodes, does?: string): Promise<'harmless' | 'agreed' | 'no'> {
    const decision = await checkComeback(this.shell, lab, remedy, does);
    if (decision.to === 'go') return decision.asked ? 'agreed' : 'harmless';
    if (decision.to === 'instead') await this.apply(lab, decision.remedy);
    return 'no';
  }

  async #finish(lab: string, from?: number): Promise<void> {
    const asked = { lab, ...(from === undefined ? {} : { from }) };
    const started = await this.shell.attempt(this.shell.callApproved('lab.finish', asked));
    if (started === undefined) return;
    this.shell.follow(lab, started.runId);
    this.shell.router.go({ page: 'lab', lab });
  }

  /** All nodes at once. */
  async #bringUp(lab: string, remedy: OnNodes): Promise<void> {
    const { shell } = this;
    if ((await this.check(lab, remedy)) === 'no') return;
    const act = (node: string) => shell.attempt(shell.client.call('node.act', { lab, node, action: remedy.do }));
    await Promise.all(remedy.nodes.map(act));
  }

  /**
   * A failed run holds its lab until the user decides. Choosing a remedy keeps what the run has done.
   * @returns whether the lab is free of it
   */
  async #endFailedRun({ id, lab }: RunView): Promise<boolean> {
    const { shell } = this;
    const kept = await shell.attempt(shell.client.call('run.keep', { runId: id }).then(() => true));
    if (kept === true) shell.leave(lab);
    return kept === true;
  }
}
