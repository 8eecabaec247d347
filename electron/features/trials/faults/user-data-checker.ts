import { formatList } from '../../../../shared/text/sentences.ts';
import { procedureStep } from '../../../core/recipes/commands.ts';
import { tryReadDigest, hasOnlyTestRows } from '../../../core/recipes/guard/test-rows.ts';
import type { Operator } from '../../../core/steps/step.ts';
import type { TrialStage } from '../trial-stage.ts';
import type { Trial } from '../trial.ts';
import type { ReplicaDigester } from '../../../core/recipes/guard/replica-comparer.ts';

/**
 * Determines whether overwriting a node's replica would lose any of the user's data. It compares digests, which leave
 * out the rows of the test clients. Nothing is lost if the replica's digest equals the initial digest, taken at the
 * start of the trial, or the digest of the replica that replaces it. If the recipe can read the answer
 * from a replica's log, that comes first, because a digest reads all data.
 */
export class UserDataChecker {
  constructor(
    private readonly stage: TrialStage,
    private readonly trial: Trial,
    private readonly digester: ReplicaDigester,
  ) {}

  /**
   * Returns the digest of the user's data on a node, or null if it is unreadable.
   * @param node default: the initial leader. The other nodes have the same digest only once they have caught up with it
   */
  async readDigest(node = this.trial.record.leaders[0] ?? ''): Promise<string | null> {
    let digest: string | null = null;
    // The returned text is shown as the step's note.
    const takeDigest = async (operator: Operator) => {
      digest = await tryReadDigest(this.digester, operator, node);
      return digest === null ? `${node} cannot be read.` : '';
    };
    await this.stage.runSteps([procedureStep('own-data', "Take a digest of the lab's own data", takeDigest)]);
    return digest;
  }

  /**
   * Checks whether overwriting the replicas on `nodes` may lose data of the user that they already have. The caller
   * must keep further writes from them.
   * @param survivor the node whose data replaces theirs, if that is known
   * @returns the risk in a sentence, or null if there is none
   */
  async describeRisk(nodes: readonly string[], survivor: string | null): Promise<string | null> {
    const { digest: initialDigest } = this.trial.record;
    let risk: string | null = null;
    const compareDigests = async (operator: Operator) => {
      risk = await this.describeUserWrites(operator, nodes, survivor, initialDigest);
      return risk ?? 'Only the rows of the clients.';
    };
    await this.stage.runSteps([
      procedureStep('at-stake', `Check what was written to ${formatList(nodes)}`, compareDigests),
    ]);
    return risk;
  }

  /** Says which nodes have, or may have, writes other than those of the test clients. Null if none has. */
  private async describeUserWrites(
    operator: Operator,
    nodes: readonly string[],
    survivor: string | null,
    initialDigest: string | null,
  ): Promise<string | null> {
    // For each node: true if its digest equals the initial one or the survivor's, false if not, null if it is
    // unreadable.
    const { hasOnlyTestWrites } = this.trial.lab.canary.manualFailover ?? {};
    const matches = await Promise.all(
      nodes.map(async (source) => {
        const isProvenByLog = survivor !== null && (await hasOnlyTestWrites?.(operator, { source, survivor })) === true;
        return isProvenByLog || hasOnlyTestRows(this.digester, operator, { source, survivor }, initialDigest);
      }),
    );
    const differs = (index: number) => matches[index] === false;
    const isUnreadable = (index: number) => matches[index] === null;
    // Without an initial digest, a difference proves nothing: it may be the survivor that has changed.
    const uncertainNodes = nodes.filter(
      (_, index) => isUnreadable(index) || (differs(index) && initialDigest === null),
    );
    if (uncertainNodes.length > 0)
      return `It is unknown whether ${formatList(uncertainNodes)} got other writes than those of the clients.`;
    const changedNodes = nodes.filter((_, index) => differs(index));
    return changedNodes.length > 0 ? `${formatList(changedNodes)} got other writes than those of the clients.` : null;
  }
}
