import { hasElections } from '../../../../shared/model/replication.ts';
import type { DatabaseView } from '../../../../shared/model/database.ts';
import type { Replica } from '../../../../shared/model/replica.ts';
import type { Warning } from '../../../../shared/model/warning.ts';
import { memberActions } from '../../../../shared/model/member-actions.ts';
import { formatList } from '../../../../shared/text/sentences.ts';
import { getReplicationStatus } from '../../../../shared/verdict/activity.ts';
import { getRolePhrases } from '../../../../shared/verdict/role-phrases.ts';
import { getQuorum } from '../../../../shared/verdict/quorum.ts';
import { actionRemedy, advise, quoteRemedy, type Advice } from '../../../../shared/verdict/remedy.ts';
import type { HasPersisted } from '../../observers/problem-debouncer.ts';
import { buildForeignClusterWarning } from '../../observers/quorum-warnings.ts';
import { adviseUnknownCause } from '../../recipes/causes.ts';
import { findReplica } from '../../recipes/manual-promotion.ts';
import { startServicesId, type RecipeFile } from '../format/recipe-file.ts';
import { findNodeByAddress } from './find-node.ts';
import type { StatusFailure } from './query-status.ts';
import type { NodeStatusResult } from './database-view.ts';
import { findRelevantLogLine, type CauseMatcher, type NodeSymptom } from './diagnose.ts';

/** How long a problem must persist before it causes a warning, because brief ones are normal. */
export const warningDelaysMs = {
  /** Roles can seem to conflict, because nodes are polled at different times. */
  role: 1200,
  /** A supervisor may be restarting the server. */
  server: 2000,
  /** A follower may be reconnecting. */
  connection: 6000,
} as const;

const noDelayMs = 0;

/** The observations from which the warnings about one database are derived. */
export interface DatabaseWarningFacts {
  readonly lab: string;
  readonly recipeFile: RecipeFile;
  readonly database: DatabaseView;
  readonly reports: readonly NodeStatusResult[];
  readonly causeMatcher: CauseMatcher;
  /**
   * Collects the evidence about a node. Call it only for a node with a problem, because it starts polling the node's
   * logs.
   */
  collectSymptom(node: string): NodeSymptom;
}

/** A warning without its node, which {@link listServerWarnings} adds. */
type WarningDraft = Pick<Warning, 'code' | 'message' | 'peers' | 'subjects'> & Advice;

/**
 * Returns the warning about the database server on one node of a recipe folder's lab, or none if it has no problem.
 * Membership problems are diagnosed first. If there is none, a responding server is checked for replication problems,
 * and any other server for why it is down.
 * @param report the result of running the node's status script: the status line (its field `report`), or a `failure`
 * @param hasPersisted whether the problem with a given key has lasted for a given number of milliseconds
 */
export function listServerWarnings(
  facts: DatabaseWarningFacts,
  report: NodeStatusResult,
  hasPersisted: HasPersisted,
): readonly Warning[] {
  const { name: node } = report;
  const replica = findReplica(facts.database, node);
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
  // While a node is still being set up, most problems go away. Their warnings are flagged as `unfinished`, which hides
  // them while the cluster forms.
  const isStillBeingSetUp = !report.hasLedOrFollowed && report.hasFinishedSetup !== true;
  const mayBeTransient = isStillBeingSetUp && draft.code !== 'status/failed' && draft.code !== 'replica/crashing';
  return [{ ...draft, node, ...(mayBeTransient ? { unfinished: true } : {}) }];
}

/**
 * Diagnoses a membership problem: the node belongs to another cluster, was removed from this one, or has lost its
 * database.
 */
function diagnoseMembership(
  facts: DatabaseWarningFacts,
  { hasFinishedSetup }: NodeStatusResult,
  replica: Replica,
  hasPersisted: HasPersisted,
): WarningDraft | null {
  const { lab, recipeFile, database, causeMatcher } = facts;
  const { node } = replica;
  const manualAdvice = { fix: 'Save what you need from it. Then erase its data, and let it join again.' };
  // The repair `remove-member` is offered as a replacement of the node, if the recipe can join a new one.
  const replaceAdvice = causeMatcher.findRepairAdvice(memberActions.remove.id, node) ?? manualAdvice;
  const belongsToOtherCluster = replica.foreign === true;
  if (belongsToOtherCluster) {
    const { code, message, ...advice } = buildForeignClusterWarning(lab, database, replica);
    const canRecipeJoinNodes = recipeFile.join.length > 0;
    return { code, message, ...(canRecipeJoinNodes ? advice : manualAdvice) };
  }
  // A node whose setup is known to be unfinished may not have joined yet, so it does not count as removed.
  if (
    hasFinishedSetup !== false &&
    isRemoved(database, replica) &&
    hasPersisted(`removed ${node}`, warningDelaysMs.server)
  )
    return {
      code: 'node/removed',
      message: `${database.short} no longer counts ${node} as a member.`,
      ...replaceAdvice,
    };
  // The kind `none` means that the node responds, but has no replica of this database.
  const hasLostReplica = hasFinishedSetup === true && replica.kind === 'none';
  if (!hasLostReplica) return null;
  // Call `collectSymptom` even before the warning is due, because it starts polling the node's logs.
  const symptom = facts.collectSymptom(node);
  if (!hasPersisted(`none ${node}`, warningDelaysMs.server)) return null;
  const service = symptom.serviceReport?.services.get(symptom.service ?? '');
  // Many status scripts take a disabled service for one that was never set up.
  const enableHint =
    service?.pid === null && !service.isCrashing
      ? `If its service was only disabled, run \`systemctl enable ${symptom.service ?? ''}\` there. `
      : '';
  return {
    code: 'replica/lost',
    message: `${database.short} is no longer set up on ${node}.`,
    ...(causeMatcher.findKnownAdvice(symptom) ?? { ...replaceAdvice, fix: `${enableHint}${replaceAdvice.fix ?? ''}` }),
  };
}

/** Diagnoses a server that does not respond: it keeps crashing, its status script fails, or it is stopped. */
function diagnoseUnresponsive(
  facts: DatabaseWarningFacts,
  { name: node, failure, isCrashing }: NodeStatusResult,
  replica: Replica,
): WarningDraft | null {
  const { lab, recipeFile, database, causeMatcher } = facts;
  const symptom = facts.collectSymptom(node);
  // A failover manager can be the service that runs the server.
  const isRunByManager = symptom.service !== null && symptom.service === database.promotedBy?.toLowerCase();
  if (isCrashing)
    return {
      code: 'replica/crashing',
      message: `${isRunByManager ? database.promotedBy : database.short} keeps crashing on ${node}.`,
      ...causeMatcher.getAdvice(symptom),
    };
  if (failure !== null) {
    const draft = diagnoseScriptFailure(facts, symptom, failure);
    return { ...draft, message: `${draft.message}${describeOtherReports(facts, node)}` };
  }
  const isServerStoppedOnRunningNode = replica.kind === 'stopped';
  if (!isServerStoppedOnRunningNode) return null;
  const quote = findRelevantLogLine(symptom);
  const { service } = symptom;
  // A service that runs is already trying to start the server, so starting it would change nothing.
  if (symptom.serviceReport?.services.get(service ?? '')?.pid != null)
    return {
      code: 'status/stopped',
      message: `${database.short} is stopped on ${node}, although the service ${service ?? ''} runs.`,
      ...(causeMatcher.findKnownAdvice(symptom) ?? {
        ...adviseUnknownCause('The service may be restarting it, so wait a moment.'),
        ...(quote === null ? {} : { quote }),
      }),
    };
  const startAdvice = recipeFile.services.length === 0 ? {} : advise(lab, 'Start it', startRemedy(recipeFile, node));
  return {
    code: 'replica/stopped',
    message: `${database.short} is stopped on ${node}.`,
    ...startAdvice,
    ...(quote === null ? {} : { quote }),
  };
}

/**
 * Says how the other servers contradict the failure of a node's status script, in a sentence after a space. Empty if
 * none reports that it works with that node.
 */
function describeOtherReports({ database, reports }: DatabaseWarningFacts, node: string): string {
  const witnesses = database.replicas.filter((one) => one.answers && one.foreign !== true && one.cut !== true);
  const followers = witnesses.filter(({ leader, connected }) => leader === node && connected === true);
  const peers = witnesses.filter(({ node: name, servers, peers: reachedIds = [] }) => {
    const replicating = reports.find((one) => one.name === name)?.report?.followers ?? [];
    return (
      replicating.some(({ address }) => findNodeByAddress(address, reports) === node) ||
      servers.some((server) => server.node === node && reachedIds.includes(server.id))
    );
  });
  const [others, claim] = followers.length > 0 ? [followers, 'it still leads'] : [peers, 'it is still connected'];
  return others.length === 0 ? '' : ` According to ${formatList(others.map((one) => one.node))}, ${claim}.`;
}

/**
 * Diagnoses a failing status script. The first of these cases applies:
 * 1. The script's error shows that the server responded, but refused the query.
 * 2. The server runs, but not as the script expects. Nothing is known to be broken, so there is no repair.
 * 3. The error or the logs match a cause that the recipe knows, which supplies the advice.
 * 4. The advice is to run the script by hand, and to restart the server if it may hang.
 */
function diagnoseScriptFailure(
  { lab, recipeFile, database, causeMatcher }: DatabaseWarningFacts,
  symptom: NodeSymptom,
  failure: StatusFailure,
): WarningDraft {
  const { node } = symptom;
  const error = failure.stderrLine === '' ? null : { node, text: failure.stderrLine };
  const knownAdvice = causeMatcher.findKnownAdvice({ ...symptom, error });
  if (failure.isRefusal === true)
    return {
      code: 'status/refused',
      message: `${database.short} on ${node} refuses to report its state.`,
      ...knownAdvice,
    };
  if (failure.obstacle !== undefined)
    return {
      code: 'status/unobservable',
      message: `${database.short} runs on ${node}, but Quorate cannot read its state: ${failure.obstacle}.`,
      fix: "Clients may well work. To see its state here, adapt the recipe's status script, or undo the change.",
      ...(error === null ? {} : { quote: error }),
    };
  // If the script works on other nodes, and exits with an error here, that error is probably the server's. If it fails
  // on all nodes, the script itself is the likelier cause.
  const scriptWorksElsewhere = database.replicas.some(({ answers }) => answers);
  const isErrorFromServer = scriptWorksElsewhere && failure.hasExited === true && error !== null;
  const reason = isErrorFromServer ? error.text.replace(/\.$/, '') : `its status script ${failure.problem}`;
  const message = `The state of ${database.short} on ${node} is unknown: ${reason}.`;
  if (knownAdvice !== null) return { code: 'status/failed', message, ...knownAdvice };
  const runStatusScript = { do: 'type', node, command: `node-status ${database.id}` } as const;
  const canRestartServer = recipeFile.services.length > 0;
  const mayHang = failure.hasTimedOut === true || scriptWorksElsewhere;
  const advisesRestart = canRestartServer && mayHang;
  const restartRemedy = startRemedy(recipeFile, node);
  const quote = error ?? findRelevantLogLine(symptom);
  return {
    code: 'status/failed',
    message,
    fix: advisesRestart
      ? `If the server hangs, restart it: ${quoteRemedy(lab, restartRemedy)}. To see what the script says: ${quoteRemedy(lab, runStatusScript)}`
      : `Either the server does not respond, or the script has a mistake. To run it: ${quoteRemedy(lab, runStatusScript)}`,
    remedies: advisesRestart ? [restartRemedy, runStatusScript] : [runStatusScript],
    // Otherwise the script itself is the likely cause.
    ...(scriptWorksElsewhere && { isCauseUnknown: true }),
    ...(quote === null ? {} : { quote }),
  };
}

/** The remedy that starts a server: the recipe's action for that, or else the built-in start of all services. */
const startRemedy = ({ actions }: RecipeFile, node: string) =>
  actionRemedy(actions.find(({ repairs }) => repairs === 'server')?.id ?? startServicesId, node);

/**
 * Diagnoses a server that responds but does not take part in replication or voting as it should. In order, the server
 * may be: a learner without a vote, lagging or unreachable, outside the cluster, or out of sync with its primary.
 */
function diagnoseReplication(
  facts: DatabaseWarningFacts,
  { report: statusLine, hasFinishedSetup }: NodeStatusResult,
  replica: Replica,
  hasPersisted: HasPersisted,
): WarningDraft | null {
  const { database, causeMatcher } = facts;
  const { node } = replica;
  const { state: quorumState, leader } = getQuorum(database);
  const warnIfPersistent = (code: WarningDraft['code'], message: string, delayMs: number): WarningDraft | null => {
    const symptom = facts.collectSymptom(node);
    if (!hasPersisted(`${code} ${node}`, delayMs)) return null;
    // A `warning` in the status line is reported separately, and already carries the advice.
    const advice = statusLine?.warning === undefined ? causeMatcher.getAdvice(symptom) : {};
    // The empty `peers` marks a problem between this server and others, without naming them. Such a warning is hidden
    // while this node's link to any leader is cut, since the cut explains it.
    const source = replica.sync?.node ?? leader;
    return { code, message, peers: [], subjects: source === null ? [] : [source], ...advice };
  };
  if (hasElections(database) && statusLine?.role === 'learner')
    return hasPersisted(`learner ${node}`, warningDelaysMs.server)
      ? {
          code: 'replica/learner',
          message: `${node} is a ${replica.role} of ${database.short}: it copies the data, but has no vote.`,
        }
      : null;
  const { impaired } = replica;
  if (impaired?.cause === 'behind' || impaired?.cause === 'unreachable') {
    const effect = hasElections(database) ? 'Its vote does not count.' : 'A failover to it would lose writes.';
    // These impairments are only set once they have persisted.
    return warnIfPersistent(`replica/${impaired.cause}`, `${impaired.message}. ${effect}`, noDelayMs);
  }
  // A lost quorum and a cut node each have their own warning.
  if (quorumState !== 'quorum' || replica.cut === true) return null;
  // The others have a quorum, so a member that is still holding elections or joining is outside their cluster.
  const isSeekingCluster = statusLine?.role === 'candidate' || statusLine?.role === 'joining';
  if (hasFinishedSetup === true && isSeekingCluster) {
    // Warn at once in a leaderless database: it forgets an absent member, so nothing else shows that the node is
    // missing.
    const delayMs = database.traits.leaderless === true ? noDelayMs : warningDelaysMs.connection;
    const membershipProblem =
      leader === null ? `is outside the group of ${database.short}` : `does not follow ${leader} in ${database.short}`;
    return warnIfPersistent(
      'replica/outside',
      `${node} ${membershipProblem}: it is ${replica.status ?? replica.role}.`,
      delayMs,
    );
  }
  const replication = getReplicationStatus(replica, database);
  if (replication?.state !== 'outOfSync') return null;
  const message = `The ${getRolePhrases(database).backupNoun} on ${node} does not replicate: ${replication.reason}.`;
  return warnIfPersistent('replica/not-in-sync', message, warningDelaysMs.connection);
}

/** Whether the node has a replica that the leader does not list as a member. */
function isRemoved(database: DatabaseView, { node, kind }: Replica): boolean {
  const listedServers = findReplica(database, getQuorum(database).leader ?? '')?.servers ?? [];
  // A listed server that cannot be matched to a node might be this node.
  const mayBeListed = listedServers.some((server) => server.node === node || server.node === null);
  return kind !== 'none' && kind !== 'joining' && listedServers.length > 0 && !mayBeListed;
}
