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
  /** Whether another copy of a database without votes can become its primary. */
  readonly promotes: (database: DatabaseView) => boolean;
  /** Several faults can be in place then, so a manager may not see the newest copy. */
  readonly afterFaults?: true;
  /** Whether servers are killed, stopped or restarted. */
  readonly crashes: boolean;
}

/** What such faults mean for the copies. */
export function changesOf({ view }: Pick<TrialLab, 'view'>, { promotes, crashes, ...more }: Reach): readonly Change[] {
  return view.databases.flatMap((database): readonly Change[] => {
    const { leaders, voting } = tallyOf(database);
    // Without a leader, all members are alike.
    const writers = database.traits.leaderless === true ? voting.slice(0, 1) : leaders;
    const isPromoted = !hasVotes(database) && promotes(database);
    // A schedule ends its faults itself, where nothing can be refused.
    const returning = isPromoted && more.afterFaults === true && database.promotedBy !== undefined ? leaders : [];
    const after = followers(database);
    return [
      ...(isPromoted ? [{ does: 'promote', database, ...more } as const] : []),
      ...returning.map((node) => ({ does: 'reunite', database, node, after }) as const),
      ...(crashes ? writers.map((node) => ({ does: 'crash', database, node, returnsAsItWas: true }) as const) : []),
    ];
  });
}

/** The guard in front of the faults. An action of the recipe passes its own when it runs. */
export function faultGuard(lab: TrialLab, reach: Reach, consent: Consent): readonly Step[] {
  const copies = lab.recipe.copies?.(lab);
  if (copies === undefined) return [];
  const changes = changesOf(lab, reach);
  return guardSteps('guard', { changes, copies, consent }, 'Check that your data survives the faults');
}

/** Milliseconds for a manager to replace a lost primary. */
const failoverLimit = 60_000;

/** What is about to end. */
export interface Ending {
  readonly nodes: readonly string[];
  /** The faults of links afterwards. `heal`: those from before the trial. */
  readonly links?: LinkEdit | 'heal';
}

/**
 * Waits until faults can end without making an emptier copy the source of the others. That can take a failover. The
 * user can have changed anything since {@link faultGuard} has looked.
 * @param ending without it, all faults of the trial
 * @throws LabError 'step/timeout' with the refusal of the guard
 */
export async function whenSafeToReturn({ deps, name, record, clients }: Trial, ending?: Ending): Promise<void> {
  const { nodes, links } = ending ?? { nodes: record.broken, links: 'heal' };
  const edit: LinkEdit | undefined = links === 'heal' ? (now) => record.links ?? now : links;
  await clients.changes.retry(toTheEnd, clients.limit(failoverLimit), async () => {
    for (const way of ['start', 'resume', 'reconnect'] as const) await guardReturn(deps, name, way, nodes);
    if (edit !== undefined) await guardLinks(deps, name, edit, `\`quorate heal ${name} --force\` in a shell`);
  });
}
