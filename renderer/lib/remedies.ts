import { type Remedy, mentionsRemedy } from '../../shared/verdict/remedy.ts';
import type { RunView } from '../../shared/model/run.ts';
import { formatRemedyTitle } from '../../shared/text/remedy-title.ts';
import { buildRiskQuestion, confirmNodeReturn } from './node-return.ts';
import type { Shell } from './shell.svelte.ts';

type NodeRemedy = Extract<Remedy, { nodes: unknown }>;

/**
 * Applies a remedy (a suggested repair of a lab) from any screen. Remedies that need a dialog or a terminal are handed
 * to the lab's own screen, which is opened for them.
 */
export class RemedyRunner {
  constructor(private readonly shell: Shell) {}

  /**
   * Applies a remedy, in one of three ways:
   * - Showing snapshots, healing, and starting, resuming or reconnecting nodes happen at once.
   * - Finishing a deploy first releases the lab from a failed run.
   * - Any other remedy releases the lab too, and is then handed to the lab's screen.
   */
  async apply(lab: string, remedy: Remedy): Promise<void> {
    const { shell } = this;
    if (remedy.do === 'snapshots') return shell.snapshotDialogs.showList(lab);
    if (remedy.do === 'heal') {
      const question =
        remedy.caution === undefined ? null : buildRiskQuestion(formatRemedyTitle(remedy, []), remedy.caution);
      if (question !== null && (await shell.questions.prompt(question)) !== 'yes') return;
      await shell.awaitOrShowError(shell.client.call('links.heal', { lab }));
      return;
    }
    // The other remedies with `nodes` start, resume or reconnect them.
    if ('nodes' in remedy && remedy.do !== 'restart' && remedy.do !== 'kill') return this.#bringNodesBack(lab, remedy);
    const failedRun = shell.stores.runs?.find((run) => run.lab === lab && run.state === 'failed');
    if (failedRun !== undefined && !(await this.#releaseFromFailedRun(failedRun))) return;
    if (remedy.do === 'finish') return this.#finishDeploy(lab, remedy);
    // If the failed run suggested this remedy, the lab's screen also shows why that run was refused.
    const isSuggestedByFailedRun = mentionsRemedy(failedRun?.error?.fix ?? '', lab, remedy);
    const refusal = isSuggestedByFailedRun ? (failedRun?.error?.message ?? '') : '';
    shell.remedyHandover.give({ lab, remedy, refusal });
    shell.router.go({ page: 'lab', lab });
  }

  /**
   * Asks for confirmation if bringing these nodes back would create a second primary, and applies the safe alternative
   * if the user chooses that.
   * @param buttonTitle the title of the button, if it is not that of the remedy
   * @returns `harmless` if there was nothing to ask, `agreed` if the user confirmed, and `no` if the caller must not
   *   continue
   */
  async confirmSecondPrimaryRisk(
    lab: string,
    remedy: NodeRemedy,
    buttonTitle?: string,
  ): Promise<'harmless' | 'agreed' | 'no'> {
    const decision = await confirmNodeReturn(this.shell, lab, remedy, buttonTitle);
    if (decision.outcome === 'go') return decision.wasUserAsked ? 'agreed' : 'harmless';
    if (decision.outcome === 'instead') await this.apply(lab, decision.remedy);
    return 'no';
  }

  async #finishDeploy(lab: string, { from, form }: Extract<Remedy, { do: 'finish' }>): Promise<void> {
    const request = { lab, ...(form && { form }), ...(from === undefined ? {} : { from }) };
    const startedRun = await this.shell.awaitOrShowError(this.shell.callWithRecipeApproval('lab.finish', request));
    if (startedRun === undefined) return;
    this.shell.followRun(lab, startedRun.runId);
    this.shell.router.go({ page: 'lab', lab });
  }

  /** Starts, resumes or reconnects all nodes of a remedy at once. */
  async #bringNodesBack(lab: string, remedy: NodeRemedy): Promise<void> {
    const { shell } = this;
    if ((await this.confirmSecondPrimaryRisk(lab, remedy)) === 'no') return;
    const act = (node: string) =>
      shell.awaitOrShowError(shell.client.call('node.act', { lab, node, action: remedy.do }));
    await Promise.all(remedy.nodes.map(act));
  }

  /**
   * Releases the lab from a failed run, which locks it until the user chooses to keep or undo it. Choosing a remedy
   * keeps what the run has done.
   * @returns whether the lab was released
   */
  async #releaseFromFailedRun({ id, lab }: RunView): Promise<boolean> {
    const { shell } = this;
    const wasKept = await shell.awaitOrShowError(shell.client.call('run.keep', { runId: id }).then(() => true));
    if (wasKept === true) shell.dismissRun(lab);
    return wasKept === true;
  }
}
