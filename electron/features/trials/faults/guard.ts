import { hasVotes, type DatabaseView } from '../../../../shared/model/database.ts';
import { followers } from '../../../../shared/verdict/activity.ts';
import { tallyOf } from '../../../../shared/verdict/quorum.ts';
import type { LinkEdit } from '../../../engines/links.ts';
import type { Change } from '../../../core/recipes/guard/changes.ts';
import { guardSteps } from '../../../core/recipes/guard/guard.ts';
import type { Consent } from '../../../core/recipes/losses.ts';
import type { Step } from '../../../core/steps/step.ts';
import type { TrialLab } from '../trial-lab.ts';
import { guardLinks } from '../../../core/runs/guard-links.ts';
import { guardReturn } from '../../../core/runs/guard-nodes.ts';
import { toTheEnd } from '../changes.ts';
import type { Trial } from '../trial.ts';

/** What the faults of a trial can do to a lab, whichever nodes they hit. */
export interface Reach {
  /** Whether another replica of a database without elections can become its primary. */
  readonly promotes: (database: DatabaseView) => boolean;
  /**
   * Set if several faults can be in place at the promotion, so that a failover manager may not see the newest replica.
   */
  readonly afterFaults?: true;
  /** Whether servers are killed, stopped or restarted. */
  readonly crashes: boolean;
}

/**
 * Lists the promotions, rejoins and crashes that such faults can cause in each database, for the data-loss guard to
 * check.
 */
export function changesOf(
  { view }: Pick<TrialLab, 'view'>,
  { promotes, crashes, ...promoteOptions }: Reach,
): readonly Change[] {
  return view.databases.flatMap((database): readonly Change[] => {
    const { leaders, voting } = tallyOf(database);
    // In a leaderless database all members are alike, so checking one is enough.
    const writers = database.traits.leaderless === true ? voting.slice(0, 1) : leaders;
    const isPromoted = !hasVotes(database) && promotes(database);
    // A schedule ends its faults itself, at a point where the guard cannot refuse, so check the old primary's return in
    // advance.
    const returning =
      isPromoted && promoteOptions.afterFaults === true && database.promotedBy !== undefined ? leaders : [];
    const after = followers(database);
    return [
      ...(isPromoted ? [{ does: 'promote', database, ...promoteOptions } as const] : []),
      ...returning.map((node) => ({ does: 'reunite', database, node, after }) as const),
      ...(crashes ? writers.map((node) => ({ does: 'crash', database, node, returnsAsItWas: true }) as const) : []),
    ];
  });
}

/**
 * Builds the steps that check, before a trial's faults, that they cannot lose the user's data. The recipe's actions are
 * not covered: each passes its own guard when it runs.
 */
export function faultGuard(lab: TrialLab, impact: Reach, consent: Consent): readonly Step[] {
  const comparer = lab.recipe.copies?.(lab);
  if (comparer === undefined) return [];
  const changes = changesOf(lab, impact);
  return guardSteps('guard', { changes, copies: comparer, consent }, 'Check that your data survives the faults');
}

/** The time that a failover manager has to replace a lost primary. */
const failoverTimeoutMs = 60_000;

/** The faults that are about to be ended. */
export interface Ending {
  readonly nodes: readonly string[];
  /** The link faults that will remain. `heal` means those from before the trial. */
  readonly links?: LinkEdit | 'heal';
}

/**
 * Waits until faults can be ended without a replica with less data becoming the source of the others, which may require
 * a failover first. This is checked again here because the user can have changed anything since
 * {@link buildFaultGuardSteps}.
 * @param ending by default, all faults of the trial
 * @throws LabError 'step/timeout' with the guard's refusal
 */
export async function whenSafeToReturn({ deps, name, record, clients }: Trial, ending?: Ending): Promise<void> {
  const { nodes, links } = ending ?? { nodes: record.broken, links: 'heal' };
  const edit: LinkEdit | undefined = links === 'heal' ? (currentLinks) => record.links ?? currentLinks : links;
  await clients.changes.retry(toTheEnd, clients.limit(failoverTimeoutMs), async () => {
    for (const action of ['start', 'resume', 'reconnect'] as const) await guardReturn(deps, name, action, nodes);
    if (edit !== undefined) await guardLinks(deps, name, edit, `\`quorate heal ${name} --force\` in a shell`);
  });
}
