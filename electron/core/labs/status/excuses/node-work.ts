import type { DatabaseView } from '../../../../../shared/model/database.ts';
import type { LabView } from '../../../../../shared/model/lab.ts';
import { buildWorkNotices, isWorkNotice, nodeWorkPhrases } from '../../../../../shared/model/node-work.ts';
import type { Replica } from '../../../../../shared/model/replica.ts';
import type { Warning } from '../../../../../shared/model/warning.ts';
import { omitKeys } from '../../../../../shared/omit-keys.ts';
import { getReplicationStatus } from '../../../../../shared/verdict/activity.ts';
import { isChangedByOtherProcess } from '../../../../../shared/verdict/other-process.ts';
import { getTally } from '../../../../../shared/verdict/quorum.ts';
import { withRootCauses } from '../../../../../shared/verdict/root-causes.ts';
import type { CurrentWork } from '../../node-work-store.ts';
import { applyExcuse, type Excuse } from './excuse.ts';

/**
 * Returns a lab's view as users see it while Quorate works on some nodes: with a notice for each of these nodes, and
 * without the warnings and the evidence that the work explains. Plans, waits and the guard must not use such a view, so
 * this excuse is applied after the passes.
 */
export function showNodeWork(plainView: LabView, work: CurrentWork | null): LabView {
  if (work === null) return plainView;
  const { evidence: allEvidence = [], ...view } = withRootCauses(
    applyExcuse(omitKeys(plainView, 'unconfirmed', 'unchecked'), toExcuse(work)),
  );
  const hasOtherWarning = view.warnings.some((one) => !isWorkNotice(one) && one.code !== 'change/running');
  const evidence = hasOtherWarning ? allEvidence.filter(({ node }) => !work.nodes.includes(node)) : [];
  return evidence.length === 0 ? view : { ...view, evidence };
}

function toExcuse(work: CurrentWork): Excuse {
  const { kind, nodes, isOtherProcess } = work;
  // The cluster lists a member before its node exists, and after its node is gone.
  const isAboutMembers = ({ code, unfinished }: Warning) =>
    unfinished === true || code.endsWith('/leftover') || code.startsWith('member/');
  return {
    nodes,
    isOwnWork: true,
    announce: (view) => ({
      ...view,
      databases: view.databases.map((one) => (kind === 'rejoin' ? withRejoiningReplicas(one, nodes) : one)),
      warnings: [
        ...(isOtherProcess && !isChangedByOtherProcess(view) ? [buildOtherProcessWarning(view.name)] : []),
        ...view.warnings,
        ...buildWorkNotices(work),
      ],
    }),
    explains: (warning, isCausedByNodes) =>
      isCausedByNodes ||
      warning.code === 'database/split' ||
      (['join', 'leave', 'replace'].includes(kind) && isAboutMembers(warning)),
  };
}

/** Builds the warning shown for a lab that another process is changing. */
export const buildOtherProcessWarning = (lab: string) =>
  ({
    code: 'change/running',
    message: `Another Quorate process is changing ${lab}.`,
    fix: 'Wait until it has ended, or cancel it there.',
  }) as const satisfies Warning;

/**
 * Shows a former primary as joining until it replicates. Its server may still call itself a primary, or the standby of
 * a source that does not exist, but the run keeps clients from writing to it.
 */
function withRejoiningReplicas(database: DatabaseView, nodes: readonly string[]): DatabaseView {
  const hasOtherPrimary = getTally(database).leaders.some((node) => !nodes.includes(node));
  const replicas = database.replicas.map((replica): Replica => {
    const isOnItsWay = replica.kind === 'active' || getReplicationStatus(replica, database)?.state === 'outOfSync';
    if (!hasOtherPrimary || !nodes.includes(replica.node) || !isOnItsWay) return replica;
    return { ...omitKeys(replica, 'sync'), kind: 'joining', role: nodeWorkPhrases.rejoin, leads: false };
  });
  return { ...database, replicas };
}
