import { formatList } from '../../../../shared/text/sentences.ts';
import { procedureStep } from '../../../core/recipes/commands.ts';
import { tryReadDigest, hasOnlyTestRows, explainConcurrentWriteRisk } from '../../../core/recipes/guard/test-rows.ts';
import type { Operator } from '../../../core/steps/step.ts';
import type { TrialStage } from '../trial-stage.ts';
import type { Trial } from '../trial.ts';
import type { ReplicaDigester } from '../../../core/recipes/guard/replica-comparer.ts';

/**
 * Determines whether overwriting a node's replica would lose anything but the test clients' rows. It compares digests
 * of the user's data, which leave those rows out. Nothing is lost if the replica's digest equals the one that all nodes
 * had at the start of the trial, or the one on the node that replaces it.
 */
export class UserDataChecker {
  constructor(
    private readonly stage: TrialStage,
    private readonly trial: Trial,
    private readonly digester: ReplicaDigester,
  ) {}

  /**
   * Returns the digest of the user's data on the initial leader, or null if it is unreadable. It is only valid for the
   * other nodes once they are known to have caught up.
   */
  async read(): Promise<string | null> {
    const [leader = ''] = this.trial.record.leaders;
    let digest: string | null = null;
    // The text that this function returns is the step's note.
    const read = async (operator: Operator) => {
      digest = await tryReadDigest(this.digester, operator, leader);
      return digest === null ? `${leader} cannot be read.` : '';
    };
    await this.stage.run([procedureStep('own-data', "Take a digest of the lab's own data", read)]);
    return digest;
  }

  /**
   * Checks whether overwriting the replicas on `nodes` may lose data of the user. It compares each replica's digest,
   * and then checks whether a leader among the nodes could still receive writes.
   * @param survivor the node whose data replaces theirs, if that is known
   * @returns the reason in a sentence, or null if nothing is at risk
   */
  async describeRisk(nodes: readonly string[], survivor: string | null): Promise<string | null> {
    const { digest: initialDigest } = this.trial.record;
    const canBlockWrites = this.trial.lab.canary.byHand?.holdWrites !== undefined;
    const writableLeaders = canBlockWrites
      ? []
      : this.trial.listLeaders(await this.stage.inspectLab()).filter((one) => nodes.includes(one));
    let reason: string | null = null;
    const compare = async (operator: Operator) => {
      // For each node: true if its user data is unchanged, false if it differs, and null if that is unknown.
      // Without an initial digest, a difference proves nothing, so it counts as unknown too.
      const onlyTestRows = await Promise.all(
        nodes.map((source) => hasOnlyTestRows(this.digester, operator, { source, survivor }, initialDigest)),
      );
      const changedNodes = nodes.filter((_, index) => onlyTestRows[index] === false);
      const uncertainNodes = nodes.filter(
        (_, index) => onlyTestRows[index] === null || (onlyTestRows[index] === false && initialDigest === null),
      );
      if (uncertainNodes.length > 0)
        reason = `It is unknown whether ${formatList(uncertainNodes)} got other writes than those of the clients.`;
      else if (changedNodes.length > 0)
        reason = `${formatList(changedNodes)} got other writes than those of the clients.`;
      // A leader whose writes cannot be blocked may still receive some after the comparison.
      for (const source of writableLeaders) {
        if (reason !== null || survivor === null) break;
        const risk = await explainConcurrentWriteRisk(this.digester, operator, { source, survivor });
        if (typeof risk === 'string') reason = `${risk}.`;
      }
      return reason ?? 'Only the rows of the clients.';
    };
    await this.stage.run([procedureStep('at-stake', `Check what was written to ${formatList(nodes)}`, compare)]);
    return reason;
  }
}
