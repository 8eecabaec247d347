import { formatList } from '../../../../shared/text/sentences.ts';
import { procedureStep } from '../../../core/recipes/commands.ts';
import { tryReadDigest, hasOnlyTestRows, explainConcurrentWriteRisk } from '../../../core/recipes/guard/test-rows.ts';
import type { Operator } from '../../../core/steps/step.ts';
import type { TrialStage } from '../trial-stage.ts';
import type { Trial } from '../trial.ts';
import type { ReplicaDigester } from '../../../core/recipes/guard/replica-comparer.ts';

/**
 * Determines whether overwriting a node's replica would lose any of the user's data. It compares digests, which leave
 * out the rows of the test clients. Nothing is lost if the replica's digest equals the initial digest, taken at the
 * start of the trial, or the digest of the replica that replaces it.
 */
export class UserDataChecker {
  constructor(
    private readonly stage: TrialStage,
    private readonly trial: Trial,
    private readonly digester: ReplicaDigester,
  ) {}

  /**
   * Returns the digest of the user's data on the initial leader, or null if it is unreadable. The other nodes have the
   * same digest only once they have caught up with that leader.
   */
  async readInitialDigest(): Promise<string | null> {
    const [leader = ''] = this.trial.record.leaders;
    let digest: string | null = null;
    // The returned text is shown as the step's note.
    const takeDigest = async (operator: Operator) => {
      digest = await tryReadDigest(this.digester, operator, leader);
      return digest === null ? `${leader} cannot be read.` : '';
    };
    await this.stage.runSteps([procedureStep('own-data', "Take a digest of the lab's own data", takeDigest)]);
    return digest;
  }

  /**
   * Checks whether overwriting the replicas on `nodes` may lose data of the user.
   * @param survivor the node whose data replaces theirs, if that is known
   * @returns the risk in a sentence, or null if there is none
   */
  async describeRisk(nodes: readonly string[], survivor: string | null): Promise<string | null> {
    const { digest: initialDigest } = this.trial.record;
    const canBlockWrites = this.trial.lab.canary.manualFailover?.buildWriteBlockCommands !== undefined;
    const writableLeaders = canBlockWrites
      ? []
      : this.trial.listLeaders(await this.stage.inspectLab()).filter((one) => nodes.includes(one));
    let reason: string | null = null;
    const compareDigests = async (operator: Operator) => {
      const isUnchangedOrUnknown = await Promise.all(
        nodes.map((node) => hasOnlyTestRows(this.digester, operator, { source: node, survivor }, initialDigest)),
      );
      const differs = (index: number) => isUnchangedOrUnknown[index] === false;
      const isUnreadable = (index: number) => isUnchangedOrUnknown[index] === null;
      const changedNodes = nodes.filter((_, index) => differs(index));
      // Without an initial digest, a difference proves nothing.
      const uncertainNodes = nodes.filter(
        (_, index) => isUnreadable(index) || (differs(index) && initialDigest === null),
      );
      if (uncertainNodes.length > 0)
        reason = `It is unknown whether ${formatList(uncertainNodes)} got other writes than those of the clients.`;
      else if (changedNodes.length > 0)
        reason = `${formatList(changedNodes)} got other writes than those of the clients.`;
      // A leader whose writes cannot be blocked may still receive some after the comparison.
      for (const leader of writableLeaders) {
        if (reason !== null || survivor === null) break;
        const risk = await explainConcurrentWriteRisk(this.digester, operator, { source: leader, survivor });
        if (typeof risk === 'string') reason = `${risk}.`;
      }
      return reason ?? 'Only the rows of the clients.';
    };
    await this.stage.runSteps([
      procedureStep('at-stake', `Check what was written to ${formatList(nodes)}`, compareDigests),
    ]);
    return reason;
  }
}
