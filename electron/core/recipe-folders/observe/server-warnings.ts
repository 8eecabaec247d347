import { hasVotes, type DatabaseView, type Replica } from '../../../../shared/model/database.ts';
import type { Warning } from '../../../../shared/model/warning.ts';
import { memberActions } from '../../../../shared/model/member-actions.ts';
import { getReplicationStatus } from '../../../../shared/verdict/activity.ts';
import { getRolePhrases } from '../../../../shared/verdict/role-phrases.ts';
import { getQuorum } from '../../../../shared/verdict/quorum.ts';
import { actionRemedy, advise, quoteRemedy, type Advice } from '../../../../shared/verdict/remedy.ts';
import type { HasPersisted } from '../../observers/problem-debouncer.ts';
import { foreignWarning } from '../../observers/quorum-warnings.ts';
import { findReplica } from '../../recipes/manual-promotion.ts';
import { startServicesId, type RecipeFile } from '../format/recipe-file.ts';
import type { StatusFailure } from './query-status.ts';
import type { NodeStatusReport } from './database-view.ts';
import { findRelevantLogLine, type CauseMatcher, type NodeSymptom } from './diagnose.ts';

/**
 * How long a problem must persist before it causes a warning. Short ones are normal: nodes are polled at different
 * times (`role`), a supervisor restarts a server (`server`), and a follower reconnects (`connection`).
 */
export const warningDelaysMs = { role: 1200, server: 2000, connection: 6000 } as const;

/** The observations from which the warnings about one database are derived. */
export interface DatabaseWarningFacts {
  readonly lab: string;
  readonly file: RecipeFile;
  readonly view: DatabaseView;
  readonly reports: readonly NodeStatusReport[];
  readonly causeMatcher: CauseMatcher;
  /**
   * Collects the evidence about a node. Call it only for a node with a problem, because it starts polling the node's
   * logs.
   */
  collectSymptom(node: string): NodeSymptom;
}

/** A warning without its node, which {@link listServerWarnings} adds. */
type WarningDraft = Pick<Warning, 'code' | 'message' | 'peers'> & Advice;

/**
 * Returns the warning about the database server on one node of a recipe folder's lab, or none if it has no problem.
 * Membership problems are diagnosed first. Without one, a responding server is checked for replication problems, and
 * any other server for why it is down.
 * @param report the node's last status. Its `isMarked` says whether the node has finished its setup; null if unknown
 * @param hasPersisted whether the problem with a key has existed for a number of milliseconds
 */
export function listServerWarnings(
  facts: DatabaseWarningFacts,
  report: NodeStatusReport,
  hasPersisted: HasPersisted,
): readonly Warning[] {
  const { name: node } = report;
  const replica = findReplica(facts.view, node);
  if (replica === undefined || report.state !== 'running' || report.asking) return [];
  // Start polling the node's logs now, so that they are available when the warning is due.
  if (!replica.answers) facts.collectSymptom(node);
  // A server that keeps crashing alternates between stopped and unresponsive, so both states share the key `down` and
  // its delay.
  if (!replica.answers && !hasPersisted(`down ${node}`, warningDelaysMs.server)) return [];
  const draft =
    diagnoseMembership(facts, report, replica, hasPersisted) ??
    (replica.answers
      ? diagnoseReplication(facts, report, replica, hasPersisted)
      : diagnoseUnresponsive(facts, report, replica));
  if (draft === null) return [];
  // While a node is still being set up, most problems are expected to go away, so their warnings are flagged as
  // `unfinished`.
  const isStillBeingSetUp = !report.hasWorked && report.isMarked !== true;
  const mayBeTransient = isStillBeingSetUp && draft.code !== 'status/failed' && draft.code !== 'replica/crashing';
  return [{ ...draft, node, ...(mayBeTransient ? { unfinished: true } : {}) }];
}

/**
 * Diagnoses a membership problem: the node belongs to another cluster, was removed from this one, or has lost its
 * database.
 */
function diagnoseMembership(
  facts: DatabaseWarningFacts,
  { isMarked }: NodeStatusReport,
  replica: Replica,
  hasPersisted: HasPersisted,
): WarningDraft | null {
  const { lab, file, view, causeMatcher } = facts;
  const { node } = replica;
  const manualAdvice = { fix: 'Save what you need from it. Then erase its data, and let it join again.' };
  const replaceAdvice = causeMatcher.findRepairAdvice(memberActions.remove.id, node) ?? manualAdvice;
  if (replica.foreign === true) {
    const { code, message, ...advice } = foreignWarning(lab, view, replica);
    // The node belongs to another cluster. Without `join` commands in the recipe, the user has to repair it by hand.
    return { code, message, ...(file.join.length === 0 ? manualAdvice : advice) };
  }
  // A node whose setup is known to be unfinished may not have joined yet, so it does not count as removed.
  if (isMarked !== false && isRemoved(view, replica) && hasPersisted(`removed ${node}`, warningDelaysMs.server))
    return { code: 'node/removed', message: `${view.short} no longer counts ${node} as a member.`, ...replaceAdvice };
  const hasLostReplica = isMarked === true && replica.kind === 'none';
  if (!hasLostReplica) return null;
  // This comes before the delay is checked, because `collectSymptom` starts polling the node's logs.
  const knownAdvice = causeMatcher.findKnownAdvice(facts.collectSymptom(node));
  if (!hasPersisted(`none ${node}`, warningDelaysMs.server)) return null;
  return {
    code: 'replica/lost',
    message: `${view.short} is no longer set up on ${node}.`,
    ...(knownAdvice ?? replaceAdvice),
  };
}

/** Diagnoses a server that does not respond: it keeps crashing, its status script fails, or it is stopped. */
function diagnoseUnresponsive(
  facts: DatabaseWarningFacts,
  { name: node, failure, isCrashing }: NodeStatusReport,
  replica: Replica,
): WarningDraft | null {
  const { lab, file, view, causeMatcher } = facts;
  const symptom = facts.collectSymptom(node);
  if (isCrashing)
    return {
      code: 'replica/crashing',
      message: `${view.short} keeps crashing on ${node}.`,
      ...causeMatcher.getAdvice(symptom),
    };
  if (failure !== null) return diagnoseScriptFailure(facts, symptom, failure);
  if (replica.kind !== 'stopped') return null;
  const message = `${view.short} is stopped on ${node}.`;
  // If the service is running, it is already trying to start the server, so look for a known cause of its failure.
  const servicePid = symptom.serviceReport?.services.get(symptom.service ?? '')?.pid ?? null;
  const isServiceRunning = servicePid !== null;
  const knownAdvice = isServiceRunning ? causeMatcher.findKnownAdvice(symptom) : null;
  const quote = findRelevantLogLine(symptom);
  const startAdvice = file.services.length === 0 ? {} : advise(lab, 'Start it', startRemedy(file, node));
  return {
    code: 'replica/stopped',
    message,
    ...(knownAdvice ?? { ...startAdvice, ...(quote === null ? {} : { quote }) }),
  };
}

/**
 * Diagnoses a failing status script: the server refuses the query, the error has a known cause, or else the advice is
 * to restart the server or to run the script by hand.
 */
function diagnoseScriptFailure(
  { lab, file, view, causeMatcher }: DatabaseWarningFacts,
  symptom: NodeSymptom,
  failure: StatusFailure,
): WarningDraft {
  const { node } = symptom;
  const error = failure.error === '' ? null : { node, text: failure.error };
  const knownAdvice = causeMatcher.findKnownAdvice({ ...symptom, error });
  if (failure.isRefusal === true)
    return { code: 'status/refused', message: `${view.short} on ${node} refuses to report its state.`, ...knownAdvice };
  // If the script fails on all nodes, the script itself is the likelier cause.
  const worksElsewhere = view.replicas.some(({ answers }) => answers);
  const why =
    worksElsewhere && failure.hasExited === true && error !== null
      ? error.text.replace(/\.$/, '')
      : `its status script ${failure.problem}`;
  const message = `The state of ${view.short} on ${node} is unknown: ${why}.`;
  if (knownAdvice !== null) return { code: 'status/failed', message, ...knownAdvice };
  const runStatusScript = { do: 'type', node, command: `node-status ${view.id}` } as const;
  const mayHang = file.services.length > 0 && (failure.hasTimedOut === true || worksElsewhere);
  const restartRemedy = startRemedy(file, node);
  const quote = error ?? findRelevantLogLine(symptom);
  return {
    code: 'status/failed',
    message,
    fix: mayHang
      ? `If the server hangs, restart it: ${quoteRemedy(lab, restartRemedy)}. To see what the script says: ${quoteRemedy(lab, runStatusScript)}`
      : `Either the server does not respond, or the script has a mistake. To run it: ${quoteRemedy(lab, runStatusScript)}`,
    remedies: mayHang ? [restartRemedy, runStatusScript] : [runStatusScript],
    ...(quote === null ? {} : { quote }),
  };
}

/**
 * The remedy that starts a server: the recipe's action with `repairs: server`, or else the built-in start of all
 * services.
 */
const startRemedy = ({ actions }: RecipeFile, node: string) =>
  actionRemedy(actions.find(({ repairs }) => repairs === 'server')?.id ?? startServicesId, node);

/**
 * Diagnoses a server that responds but does not take part in replication or voting as it should. In order, the server
 * may be: a learner without a vote, lagging or unreachable, outside the group, or out of sync with its primary.
 */
function diagnoseReplication(
  facts: DatabaseWarningFacts,
  { report, isMarked }: NodeStatusReport,
  replica: Replica,
  hasPersisted: HasPersisted,
): WarningDraft | null {
  const { view, causeMatcher } = facts;
  const { node } = replica;
  const { state, leader } = getQuorum(view);
  const warnIfPersistent = (code: WarningDraft['code'], message: string, delayMs: number): WarningDraft | null => {
    const symptom = facts.collectSymptom(node);
    if (!hasPersisted(`${code} ${node}`, delayMs)) return null;
    // If the status line has a `warning`, that becomes a warning of its own, which already carries the advice.
    return { code, message, peers: [], ...(report?.warning === undefined ? causeMatcher.getAdvice(symptom) : {}) };
  };
  if (hasVotes(view) && report?.role === 'learner')
    return hasPersisted(`learner ${node}`, warningDelaysMs.server)
      ? {
          code: 'replica/learner',
          message: `${node} is a ${replica.role} of ${view.short}: it copies the data, but has no vote.`,
        }
      : null;
  const { impaired } = replica;
  if (impaired?.cause === 'behind' || impaired?.cause === 'unreachable') {
    const effect = hasVotes(view) ? 'Its vote does not count.' : 'A failover to it would lose writes.';
    // No further delay, because these impairments are only set once they have persisted.
    return warnIfPersistent(`replica/${impaired.cause}`, `${impaired.message}. ${effect}`, 0);
  }
  // Without a leader nobody can follow one, and that has its own warning.
  if (state !== 'quorum' || replica.cut === true) return null;
  if (isMarked === true && (report?.role === 'candidate' || report?.role === 'joining')) {
    // Warn at once in a leaderless group: it forgets an absent member, so nothing else shows that the node is missing.
    const delayMs = view.traits.leaderless === true ? 0 : warningDelaysMs.connection;
    const groupProblem =
      leader === null ? `is outside the group of ${view.short}` : `does not follow ${leader} in ${view.short}`;
    return warnIfPersistent(
      'replica/outside',
      `${node} ${groupProblem}: it is ${replica.status ?? replica.role}.`,
      delayMs,
    );
  }
  const replication = getReplicationStatus(replica, view);
  if (replication?.state !== 'outOfSync') return null;
  const message = `The ${getRolePhrases(view).backup} on ${node} does not replicate: ${replication.why}.`;
  return warnIfPersistent('replica/not-in-sync', message, warningDelaysMs.connection);
}

/** Whether the node has a replica that the leader does not list as a member. */
function isRemoved(view: DatabaseView, { node, kind }: Replica): boolean {
  const servers = findReplica(view, getQuorum(view).leader ?? '')?.servers ?? [];
  // A listed server that cannot be matched to a node (`server.node` is null) might be this node.
  return (
    kind !== 'none' &&
    kind !== 'joining' &&
    servers.length > 0 &&
    servers.every((server) => server.node !== node && server.node !== null)
  );
}
