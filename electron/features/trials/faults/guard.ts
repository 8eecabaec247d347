import { hasElections } from '../../../../shared/model/replication.ts';
import type { DatabaseView } from '../../../../shared/model/database.ts';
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
   * Set if a promotion can happen while other faults are in place, as in an experiment. Those faults may have taken the
   * newest replica away, so the guard then requires every replica to be up to date.
   */
  readonly followsOtherFaults?: true;
  /** Whether servers are killed, stopped or restarted. */
  readonly crashesServers: boolean;
}

/**
 * Lists the changes that a trial's faults can cause in each database, for the guard to check: a promotion, the return
 * of the old primary, and the crash of a server that accepts writes.
 */
export function listFaultChanges({ view }: Pick<TrialLab, 'view'>, impact: FaultImpact): readonly GuardedChange[] {
  return view.databases.flatMap((database) => [
    ...listFailoverChanges(database, impact),
    ...(impact.crashesServers ? listCrashChanges(database) : []),
  ]);
}

/** Lists the promotion of a standby, if the faults can cause one, and the return of the old primary after it. */
function listFailoverChanges(
  database: DatabaseView,
  { mayPromoteStandby, followsOtherFaults }: FaultImpact,
): readonly GuardedChange[] {
  if (hasElections(database) || !mayPromoteStandby(database)) return [];
  if (followsOtherFaults !== true) return [{ kind: 'promote', database }];
  const promotion: GuardedChange = { kind: 'promote', database, followsOtherFaults };
  const hasFailoverManager = database.promotedBy !== undefined;
  if (!hasFailoverManager) return [promotion];
  // An experiment ends its faults itself, and the failover manager then makes the old primary follow the new one
  // without asking the guard. So that return (`reunite`) is checked in advance.
  const promotionCandidates = listFailoverReadyNodes(database);
  const primaryReturns = getTally(database).leaders.map((node): GuardedChange => ({
    kind: 'reunite',
    database,
    node,
    promotionCandidates,
  }));
  return [promotion, ...primaryReturns];
}

/** Lists a crash of each server that accepts writes, after which it restarts before another replica takes over. */
function listCrashChanges(database: DatabaseView): readonly GuardedChange[] {
  const { leaders, voting } = getTally(database);
  // In a leaderless database all members are alike, so checking one is enough.
  const writableNodes = database.traits.leaderless === true ? voting.slice(0, 1) : leaders;
  return writableNodes.map((node) => ({ kind: 'crash', database, node, restartsInOldRole: true }));
}

/**
 * Builds the steps that check, before a trial's faults, that they cannot lose the user's data. The recipe's actions are
 * not covered: each passes its own guard when it runs.
 */
export function buildFaultGuardSteps(lab: TrialLab, impact: FaultImpact, consent: LossConsent): readonly Step[] {
  const comparer = lab.recipe.createComparer?.(lab);
  if (comparer === undefined) return [];
  const changes = listFaultChanges(lab, impact);
  return buildGuardSteps('guard', { changes, comparer, consent }, 'Check that your existing data survives the faults');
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
  // The trial's record lists the nodes that it may have broken, and the link faults that the lab had before the trial.
  // `record.links` is null if the trial changes no link.
  const { nodes, links } = ending ?? { nodes: record.broken, links: 'heal' };
  const revertToLinksBeforeTrial: LinkEdit = (currentLinks) => record.links ?? currentLinks;
  const linkEdit = links === 'heal' ? revertToLinksBeforeTrial : links;
  // These calls change nothing. Each throws while the guard would refuse that way of ending a fault.
  await clients.waiter.retry(neverCancelled, clients.scaleTimeout(failoverTimeoutMs), async () => {
    for (const action of ['start', 'resume', 'reconnect'] as const) await guardNodeReturn(deps, name, action, nodes);
    if (linkEdit !== undefined) await guardLinks(deps, name, linkEdit, `\`quorate heal ${name} --force\` in a shell`);
  });
}
