import { isEffectWarning } from '../../../../../shared/incident/faults.ts';
import type { DatabaseView } from '../../../../../shared/model/database.ts';
import type { LabView } from '../../../../../shared/model/lab.ts';
import { buildWorkNotices, nodeWorkPhrases, type NodeWork } from '../../../../../shared/model/node-work.ts';
import type { Replica } from '../../../../../shared/model/replica.ts';
import { findRootCause, type Warning } from '../../../../../shared/model/warning.ts';
import { omitKeys } from '../../../../../shared/omit-keys.ts';
import { getReplicationStatus } from '../../../../../shared/verdict/activity.ts';
import { isInformationalWarning } from '../../../../../shared/verdict/health.ts';
import { isAboutInterruption } from '../../../../../shared/verdict/interruption.ts';
import { isLinkSymptom } from '../../../../../shared/verdict/link-warnings.ts';
import { isChangedByOtherProcess } from '../../../../../shared/verdict/other-process.ts';
import { getTally } from '../../../../../shared/verdict/quorum.ts';
import { mentionsWord } from '../../../../../shared/text/mentions.ts';
import type { CurrentWork } from '../../node-work-store.ts';

/** The warnings about a node that no work on it can cause. */
const unrelatedCodes: readonly Warning['code'][] = ['disk/fault', 'link/cut', 'link/slow', 'node/out-of-memory'];

/**
 * Returns a lab's view as users see it while Quorate works on some nodes: with a notice for each of these nodes, and
 * without the warnings and the evidence that the work explains. Plans, waits and the guard must not use such a view.
 */
export function showNodeWork(view: LabView, work: CurrentWork | null): LabView {
  if (work === null) return view;
  const databases = view.databases.map((database) =>
    work.kind === 'rejoin' ? withRejoiningReplicas(database, work.nodes) : database,
  );
  const needsProcessWarning = work.isOtherProcess && !isChangedByOtherProcess(view);
  const { evidence: allEvidence = [], ...otherFields } = view;
  const otherWarnings = listUnexplainedWarnings({ ...view, databases }, work);
  const evidence = otherWarnings.length === 0 ? [] : allEvidence.filter(({ node }) => !work.nodes.includes(node));
  return {
    ...otherFields,
    databases,
    warnings: [
      ...(needsProcessWarning ? [buildOtherProcessWarning(view.name)] : []),
      ...otherWarnings,
      ...buildWorkNotices(work),
    ],
    ...(evidence.length === 0 ? {} : { evidence }),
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

/** Lists the warnings that the work does not explain. An effect on the whole lab stays if another cause does. */
function listUnexplainedWarnings({ nodes, databases, warnings }: LabView, work: NodeWork): readonly Warning[] {
  const isWorkedOn = (node: string | undefined) => node !== undefined && work.nodes.includes(node);
  const isOtherNodeDown = nodes.some(({ name, state, cut }) => !isWorkedOn(name) && (state !== 'running' || cut));
  const changesMembers = work.kind === 'join' || work.kind === 'leave' || work.kind === 'replace';
  const isAboutWork = (warning: Warning): boolean => {
    const { code, node, peers = [], message, unfinished } = warning;
    if (unrelatedCodes.includes(code) || isAboutInterruption(warning)) return false;
    if (code === 'database/split') return databases.every((database) => getTally(database).state !== 'split');
    if (code === 'node/away' && node === undefined) return !isOtherNodeDown;
    if (isWorkedOn(node) || (peers.length > 0 && peers.every(isWorkedOn))) return true;
    // The cluster lists a member before its node exists, and after its node is gone.
    if (changesMembers && (unfinished === true || code.endsWith('/leftover') || code.startsWith('member/')))
      return true;
    const mayBeAboutOtherNode = node === undefined || isLinkSymptom(warning) || isEffectWarning(warning);
    return mayBeAboutOtherNode && work.nodes.some((name) => mentionsWord(message, name));
  };
  const aboutOthers = warnings.filter((warning) => !isAboutWork(warning));
  const hasOtherCause =
    isOtherNodeDown ||
    aboutOthers.some(
      (one) =>
        one.followsFrom === undefined &&
        !isEffectWarning(one) &&
        !isInformationalWarning(one) &&
        !isChangedByOtherProcess({ warnings: [one] }),
    );
  return aboutOthers.flatMap((warning) => {
    const { followsFrom, ...withoutCause } = warning;
    const hasLostCause = followsFrom !== undefined && findRootCause(warning, aboutOthers) === null;
    if (isEffectWarning(warning) && warning.node === undefined && !hasOtherCause) return [];
    if (!hasLostCause) return [warning];
    return hasOtherCause ? [withoutCause] : [];
  });
}
