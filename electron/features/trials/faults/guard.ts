import { hasElections, type DatabaseView } from '../../../../shared/model/database.ts';
import { listFailoverReadyNodes } from '../../../../shared/verdict/activity.ts';
import { getTally } from '../../../../shared/verdict/quorum.ts';
import type { LinkEdit } from '../../../engines/links.ts';
import type { GuardedChange } from '../../../core/recipes/guard/changes.ts';
import { buildGuardSteps } from '../../../core/recipes/guard/guard.ts';
import type { LossConsent } from '../../../core/recipes/losses.ts';
import type { Step } from '../../../core/steps/step.ts';
import type { TrialLab } from '../trial-lab.ts';
import { guardLinks } from '../../../core/runs/guard-links.ts';
import { guardNodeReturn } from '../../../core/runs/guard-nodes.ts';
import { neverCancelled } from '../condition-waiter.ts';
import type { Trial } from '../trial.ts';

/** What the faults of a trial can do to a lab, whichever nodes they hit. */
export interface FaultImpact {
  /** Whether another replica of a database without elections can become its primary. */
  readonly mayPromoteStandby: (database: DatabaseView) => boolean;
  /**
   * Set if several faults can be in place when a replica is promoted. A failover manager may then be unable to see the
   * newest replica.
   */
  readonly followsOtherFaults?: true;
  /** Whether servers are killed, stopped or restarted. */
  readonly crashesServers: boolean;
}

/**
 * Lists the changes that a trial's faults can cause in each database, for the guard to check: a promotion, the return
 * of the old primary (`reunite`), and the crash of a server that accepts writes.
 */
export function listFaultChanges(
  { view }: Pick<TrialLab, 'view'>,
  { mayPromoteStandby: canFaultsPromote, crashesServers, ...promoteOptions }: FaultImpact,
): readonly GuardedChange[] {
  return view.databases.flatMap((database): readonly GuardedChange[] => {
    const { leaders, voting } = getTally(database);
    // In a leaderless database all members are alike, so checking one is enough.
    const writableNodes = database.traits.leaderless === true ? voting.slice(0, 1) : leaders;
    const canPromote = !hasElections(database) && canFaultsPromote(database);
    // An experiment ends its faults itself, at a point where the guard can no longer refuse. So check in advance that
    // the old primary can return and follow the node that a failover manager has promoted.
    const hasFailoverManager = database.promotedBy !== undefined;
    const hasConcurrentFaults = promoteOptions.followsOtherFaults === true;
    const returningPrimaries = canPromote && hasConcurrentFaults && hasFailoverManager ? leaders : [];
    const promotionCandidates = listFailoverReadyNodes(database);
    const changes: GuardedChange[] = [];
    if (canPromote) changes.push({ kind: 'promote', database, ...promoteOptions });
    for (const node of returningPrimaries) changes.push({ kind: 'reunite', database, node, promotionCandidates });
    if (crashesServers)
      for (const node of writableNodes) changes.push({ kind: 'crash', database, node, restartsInOldRole: true });
    return changes;
  });
}

/**
 * Builds the steps that check, before a trial's faults, that they cannot lose the user's data. The recipe's actions are
 * not covered: each passes its own guard when it runs.
 */
export function buildFaultGuardSteps(lab: TrialLab, impact: FaultImpact, consent: LossConsent): readonly Step[] {
  const comparer = lab.recipe.createComparer?.(lab);
  if (comparer === undefined) return [];
  const changes = listFaultChanges(lab, impact);
  return buildGuardSteps('guard', { changes, comparer, consent }, 'Check that your data survives the faults');
}

/** The time that a failover manager has to replace a lost primary. */
const failoverTimeoutMs = 60_000;

/** The faults that are about to be ended. */
export interface EndingFaults {
  /** The nodes that will be started, resumed or reconnected. */
  readonly nodes: readonly string[];
  /**
   * An edit that yields the link faults which remain, or `heal` to return to those from before the trial. Absent if the
   * links do not change.
   */
  readonly links?: LinkEdit | 'heal';
}

/**
 * Waits until the faults can be ended safely. It is unsafe if a returning replica with less data would become the
 * source of the others. A failover can remove that risk, hence the wait. {@link buildFaultGuardSteps} checks this
 * before the trial, but the user can have changed anything since.
 * @param ending by default, all faults of the trial
 * @throws LabError 'step/timeout' with the guard's refusal
 */
export async function waitUntilSafeToEndFaults(
  { deps, name, record, clients }: Trial,
  ending?: EndingFaults,
): Promise<void> {
  const { nodes, links } = ending ?? { nodes: record.broken, links: 'heal' };
  const revertToLinksBeforeTrial: LinkEdit = (currentLinks) => record.links ?? currentLinks;
  const linkEdit = links === 'heal' ? revertToLinksBeforeTrial : links;
  await clients.waiter.retry(neverCancelled, clients.scaleTimeout(failoverTimeoutMs), async () => {
    for (const action of ['start', 'resume', 'reconnect'] as const) await guardNodeReturn(deps, name, action, nodes);
    if (linkEdit !== undefined) await guardLinks(deps, name, linkEdit, `\`quorate heal ${name} --force\` in a shell`);
  });
}
