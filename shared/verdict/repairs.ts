import { hasElections } from '../model/replication.ts';
import type { DatabaseView } from '../model/database.ts';
import { findFencing } from '../model/fencing.ts';
import type { Replica } from '../model/replica.ts';
import { listNodesBeyondCut } from './beyond-cut.ts';
import { getQuorum } from './quorum.ts';
import { recoverQuorumId, type ActionInfo } from '../model/recipe.ts';
import { formatRemedyCommand, getRemedyKey, isNodeRemoval, type Remedy } from './remedy.ts';
import { findAwaitedPrimary } from './monitored-primary.ts';
import { forecastPromotion } from './promotion-forecast.ts';
import { findRejoinRemedy, findSecondPrimaryRisk, findRemedySecondPrimaryRisk } from './second-primary.ts';
import { listStaleServers, listStaleServersStartedBy } from './stale-membership.ts';
import { computeVerdict } from './verdict.ts';
import type { VerdictInput } from './verdict-types.ts';
import { isChangedByOtherProcess } from './other-process.ts';
import { findInterruption } from './interruption.ts';
import { keepsAdvice, traceRootCauses } from './root-causes.ts';
import { isAboutServers, isWorkInProgress } from './warning-kinds.ts';
import { hasTrait, type Warning } from '../model/warning.ts';

type Actions = readonly Pick<ActionInfo, 'id' | 'repairs' | 'promotes'>[];

/**
 * Lists the remedies that can repair a lab now: those of root causes, the least destructive first, and then those that
 * work around an outage. It drops the candidates that are duplicates, cannot change anything, would undo work in
 * progress, would start a server that no longer belongs to the cluster, or have just failed,
 * and moves those with a caution to the end.
 * No remedy erases writes without confirmation (docs/headline.md): one that would create a second primary has a
 * caution, and actions compare the replicas before they change anything.
 * @param actions the recipe's actions
 */
export function listRepairs(lab: VerdictInput, actions: Actions): readonly Remedy[] {
  // No repairs while a run or a snapshot is in progress, or a challenge conceals the status.
  if (lab.state === 'forming' || isChangedByOtherProcess(lab) || lab.saving !== undefined || lab.concealed === true)
    return [];
  // Finishing an interrupted proof restores its snapshot, which would discard any other repair.
  if (lab.warnings?.some(({ code }) => code === 'proof/interrupted') === true) return [{ do: 'finish' }];
  // During an interruption, only what the engine reports about the nodes is certain enough to act on.
  const isInterrupted = findInterruption(lab) !== null;
  // An incomplete lab, whose run was interrupted or has failed, only needs finishing if its headline shows a problem.
  const needsFinishing = () =>
    lab.state === 'incomplete' && !hasFormerMember(lab) && computeVerdict(lab, /* now */ 0).mark !== 'ok';
  const staleServers = listStaleServers(lab);
  const hasFencedNode = (findFencing(lab)?.fencedNodes.length ?? 0) > 0;
  const { rootCauses, outages } = selectAdvisingWarnings(lab);
  const workInProgress = rootCauses.filter(isWorkInProgress);
  const candidates: readonly Remedy[] = [
    ...(lab.warnings?.some(({ code }) => code === 'change/interrupted') === true ? [{ do: 'finish' } as const] : []),
    // Merely starting a node that has never run would not make it join, so finish the deploy.
    ...(lab.nodes.some(({ state }) => state === 'created') ? [{ do: 'finish' } as const] : []),
    ...(isInterrupted ? [] : oldPrimaryRepairs(lab, actions)),
    // A fenced node that started behind a cut link could not rejoin.
    ...(hasFencedNode ? warningRepairs(rootCauses).filter((remedy) => remedy.do === 'heal') : []),
    ...nodeRepairs(lab),
    ...warningRepairs(rootCauses),
    ...splitHealingRepairs(lab),
    ...(isInterrupted ? [] : serverRepairs(lab, rootCauses, actions)),
    ...warningRepairs(outages),
    ...(isInterrupted ? [] : quorumRecoveryRepairs(lab, actions)),
    // Finishing a deploy starts all stopped nodes.
    ...(staleServers.length === 0 && needsFinishing() ? [{ do: 'finish' } as const] : []),
  ];
  // Two remedies are duplicates if they have the same command line.
  const anyLabName = '';
  const remediesByCommand = new Map(candidates.map((remedy) => [formatRemedyCommand(anyLabName, remedy), remedy]));
  const distinctRemedies = [...remediesByCommand.values()];
  // If a remedy advises removing a node, that node's server cannot be started, so do not offer to start it.
  const nodesToRemove = distinctRemedies.flatMap((remedy) => (isNodeRemoval(remedy) ? [remedy.node] : []));
  const isFutile = (remedy: Remedy) =>
    remedy.do === 'action' &&
    nodesToRemove.includes(remedy.node ?? '') &&
    actions.some(({ id, repairs }) => id === remedy.action && repairs === 'server');
  return distinctRemedies
    .filter((remedy) => listStaleServersStartedBy(staleServers, remedy, actions).length === 0)
    .filter((remedy) => !isFutile(remedy) && canTakeEffect(lab, remedy))
    .filter((remedy) => !workInProgress.some((work) => undoesWork(remedy, work)))
    .filter((remedy) => lab.failedRepairs?.includes(getRemedyKey(remedy)) !== true)
    .map((remedy) => annotateRemedy(lab, remedy, actions))
    .toSorted((a, b) => Number('caution' in a) - Number('caution' in b));
}

/**
 * Selects the warnings whose remedies count: the root causes that clients or redundancy depend on, and the outages that
 * follow from them.
 */
function selectAdvisingWarnings(lab: VerdictInput): Record<'rootCauses' | 'outages', readonly Warning[]> {
  const causes = traceRootCauses(lab);
  const warnings = (lab.warnings ?? []).filter(({ informational }) => informational !== true);
  return {
    rootCauses: warnings.filter((warning) => !causes.has(warning)),
    outages: warnings.filter((warning) => {
      const rootCause = causes.get(warning);
      return rootCause !== undefined && keepsAdvice(warning, rootCause);
    }),
  };
}

/**
 * Whether a warning is about a node that was removed from the cluster. That makes a lab incomplete too, but the node
 * has old data, so only its warning knows whether finishing the deploy can join it again.
 */
function hasFormerMember({ nodes, warnings = [] }: VerdictInput): boolean {
  const saysRemoved = (warning: Warning, { state }: VerdictInput['nodes'][number]) =>
    hasTrait(warning, 'removed') || (warning.code === 'node/not-a-member' && state === 'stopped');
  return nodes.some(
    (node) => !isMember(node) && warnings.some((warning) => warning.node === node.name && saysRemoved(warning, node)),
  );
}

/** Whether a remedy can change anything: it starts no node that runs, and types nothing into one that does not. */
function canTakeEffect({ nodes }: VerdictInput, remedy: Remedy): boolean {
  const isIn = (state: string) => (name: string | undefined) =>
    nodes.some((node) => node.name === name && node.state === state);
  if (remedy.do === 'start' || remedy.do === 'resume') return !remedy.nodes.every(isIn('running'));
  return remedy.do !== 'type' || !(isIn('stopped')(remedy.node) || isIn('paused')(remedy.node));
}

/** Whether a remedy would restart, change or erase the node on which an operator is working, against its advice. */
function undoesWork(remedy: Remedy, { node = '', remedies = [] }: Warning): boolean {
  if (remedies.some((own) => getRemedyKey(own) === getRemedyKey(remedy))) return false;
  if (remedy.do === 'restart' || remedy.do === 'kill') return remedy.nodes.includes(node);
  return (remedy.do === 'action' || isNodeRemoval(remedy)) && remedy.node === node;
}

const isMember = ({ outside }: VerdictInput['nodes'][number]): boolean => outside !== true;

/** Returns the remedies that bring old primaries back as standbys. */
function oldPrimaryRepairs(lab: VerdictInput, actions: Actions): readonly Remedy[] {
  return lab.nodes.flatMap((node) => {
    const existsAndHasRun = node.state !== 'gone' && node.state !== 'created';
    return isMember(node) && existsAndHasRun ? (findRejoinRemedy(lab, node.name, actions) ?? []) : [];
  });
}

/**
 * Returns the remedies that the warnings advise. Warnings that begin with `finish` come last, because that may complete
 * a join, and a node can only join a cluster that works.
 */
function warningRepairs(warnings: readonly Warning[]): readonly Remedy[] {
  const beginsWithFinish = (remedies: readonly Remedy[] | undefined) => remedies?.[0]?.do === 'finish';
  return warnings
    .toSorted((a, b) => Number(beginsWithFinish(a.remedies)) - Number(beginsWithFinish(b.remedies)))
    .flatMap(({ remedies = [] }) => remedies);
}

/**
 * Adds to a remedy what the user should know about it:
 * - If it safely brings back an old primary: the node's new role (`backAs`).
 * - If it would create a second primary, by a promotion or by bringing an old one back: a `caution`.
 */
function annotateRemedy(lab: VerdictInput, remedy: Remedy, actions: Actions): Remedy {
  if (remedy.do === 'action' && remedy.node !== undefined) {
    const rejoinRemedy = findRejoinRemedy(lab, remedy.node, actions);
    // Both are then the same action on the same node, so `rejoinRemedy` only contributes `backAs`.
    if (rejoinRemedy?.action === remedy.action) return { ...rejoinRemedy, ...remedy };
    const promotionCaution = findPromotionCaution(lab, remedy, remedy.node, actions);
    if (promotionCaution !== null) return { ...remedy, caution: promotionCaution };
  }
  const caution = findRemedySecondPrimaryRisk(lab, remedy, actions)?.caution;
  if (caution === undefined) return remedy;
  // Only actions and remedies for nodes can have a caution.
  return remedy.do === 'action' || 'nodes' in remedy ? { ...remedy, caution } : remedy;
}

/** Returns the caution for an action that promotes a node and thereby causes a split brain, or null. */
function findPromotionCaution(
  lab: VerdictInput,
  { action, settings = {} }: Extract<Remedy, { do: 'action' }>,
  node: string,
  actions: Actions,
): string | null {
  const promotes = actions.find(({ id }) => id === action)?.promotes;
  if (promotes === undefined) return null;
  const nodesBeyondPartition = listNodesBeyondCut(lab, node);
  return (
    forecastPromotion(lab.databases, { node, promotes, settings, nodesBeyondPartition })?.splitBrainWarning ?? null
  );
}

/**
 * Returns the remedies that bring back stopped, paused or disconnected members. Members that need the same command
 * share one remedy, so that they return together and the one with the newest data can lead. A member that would return
 * as a second primary gets a separate remedy with a caution. A primary that its monitors could not replace starts first
 * and alone, because the others would enable a failover while it starts.
 */
function nodeRepairs(lab: VerdictInput): readonly Remedy[] {
  // A node that came back now would be turned off by its fencing. The warning about that fencing has its own remedy.
  const awaitedNodes = findFencing(lab)?.awaitedNodes ?? [];
  const staleNodes = listStaleServers(lab).map(({ node }) => node);
  const listMembers = (matches: (node: VerdictInput['nodes'][number]) => boolean) =>
    lab.nodes
      .filter((node) => isMember(node) && matches(node) && ![...awaitedNodes, ...staleNodes].includes(node.name))
      .map(({ name }) => name);
  const reunionCaution = findReunionCaution(lab);
  const stoppedNodes = listMembers(({ state }) => state === 'stopped');
  const awaitedPrimary = findAwaitedPrimary(lab.databases, stoppedNodes)?.node;
  const nodesByCommand = [
    ['start', stoppedNodes.filter((node) => node === awaitedPrimary)],
    ['start', stoppedNodes.filter((node) => node !== awaitedPrimary)],
    ['resume', listMembers(({ state }) => state === 'paused')],
    ['reconnect', listMembers((node) => node.cut === true && node.state === 'running')],
  ] as const;
  return nodesByCommand.flatMap(([command, names]): readonly Remedy[] => {
    if (command === 'reconnect' && reunionCaution !== null && names.length > 0)
      return [{ do: command, nodes: names, caution: reunionCaution }];
    // The recipe's actions would only serve to suggest a safer remedy, which is not needed here.
    const noActions: Actions = [];
    const risk = findSecondPrimaryRisk(lab, command, names, noActions);
    const safeNodes = names.filter((node) => risk?.nodes.includes(node) !== true);
    return [
      ...(safeNodes.length === 0 ? [] : [{ do: command, nodes: safeNodes }]),
      ...(risk?.nodes.map((node) => ({ do: command, nodes: [node], caution: risk.caution })) ?? []),
    ];
  });
}

/** Returns the caution for a split brain whose failover manager discards one side's writes when the sides meet. */
function findReunionCaution({ databases }: VerdictInput): string | null {
  const manager = databases.find((one) => one.promotedBy !== undefined && getQuorum(one).state === 'split')?.promotedBy;
  return manager === undefined
    ? null
    : `When the sides meet, ${manager} keeps the writes of one. Those of the other are lost.`;
}

/** Offers to heal the partition behind a split brain. Its warning does not, since that loses writes. */
function splitHealingRepairs(lab: VerdictInput): readonly Remedy[] {
  const caution = lab.warnings?.some(({ code }) => code === 'link/cut') === true ? findReunionCaution(lab) : null;
  return caution === null ? [] : [{ do: 'heal', caution }];
}

/**
 * Offers to recover a lost quorum on the best survivor, but only if the nodes of all missing voters have stopped
 * (`gone`). A voter that only hangs or is cut off is not lost.
 */
function quorumRecoveryRepairs({ databases }: VerdictInput, actions: Actions): readonly Remedy[] {
  const database = databases.find((candidate) => hasElections(candidate) && getQuorum(candidate).state === 'lost');
  if (database === undefined || actions.every(({ id }) => id !== recoverQuorumId)) return [];
  const voters = database.replicas.filter(({ node }) => getQuorum(database).members.includes(node));
  const survivors = voters.filter(({ kind }) => kind !== 'gone');
  const isPrimary = (node: string) =>
    databases.some(({ replicas }) => replicas.some((replica) => replica.node === node && replica.kind === 'active'));
  // Prefer the node that is the primary of a database, and then the one with the longest log.
  const [bestSurvivor] = survivors.toSorted(
    (a, b) => Number(isPrimary(b.node)) - Number(isPrimary(a.node)) || (b.index ?? -1) - (a.index ?? -1),
  );
  const { needed: quorumSize, voters: voterCount } = getQuorum(database);
  // If enough nodes for a quorum still run, the quorum can return without a recovery.
  const couldRegainQuorum = survivors.length >= Math.min(quorumSize, voterCount);
  if (bestSurvivor === undefined || couldRegainQuorum || survivors.some(({ answers }) => !answers)) return [];
  const caution = `Only if the other voters are lost for good. They are removed, and ${bestSurvivor.node} goes on with its own copy.`;
  return [{ do: 'action', action: recoverQuorumId, node: bestSurvivor.node, caution }];
}

/**
 * Returns the remedies that start servers that are down on running members. A database is skipped if it has a failover
 * manager, which starts the servers itself. It is also skipped if it has no elections and no primary, because its
 * warning then names the server to start.
 */
function serverRepairs(
  { nodes, databases, warnings }: VerdictInput,
  rootCauses: readonly Warning[],
  actions: Actions,
): readonly Remedy[] {
  const usableNodes = nodes.filter((node) => node.state === 'running' && node.cut !== true && isMember(node));
  return databases
    .filter((database) => {
      const hasFailoverManager = database.promotedBy !== undefined;
      return !hasFailoverManager && (hasElections(database) || getQuorum(database).leader !== null);
    })
    .flatMap((database) =>
      database.replicas
        .filter((replica) => isServerDown(replica) && usableNodes.some(({ name }) => name === replica.node))
        .filter(({ node }) => warnings === undefined || needsOnlyStart(rootCauses, database, node))
        .map((replica) => chooseStartRemedy(database, replica, actions)),
    );
}

/**
 * Whether a server hangs: its node runs, but it does not respond (`unknown`). With cut links, that need not be a hang,
 * since a voter can be unresponsive until it reaches the others again.
 */
const isHung = ({ kind, cutFrom }: Replica): boolean => kind === 'unknown' && cutFrom === undefined;

/** Whether a server is stopped or hangs. Not during its first poll, or if an impairment already names the cause. */
function isServerDown(replica: Replica): boolean {
  const { kind, answers, asking, impaired } = replica;
  return (kind === 'stopped' || isHung(replica)) && !answers && asking !== true && impaired === undefined;
}

/**
 * Whether the root causes speak for starting a server. One must be about it, which only appears once its state
 * persists, and none may know better: by a remedy of its own, or because the server is still starting, crashes, or its
 * state is not known.
 */
function needsOnlyStart(rootCauses: readonly Warning[], { id }: DatabaseView, node: string): boolean {
  const causes = rootCauses.filter((one) => one.node === node && (one.database ?? id) === id && isAboutServers(one));
  const knowsBetter = ({ code, remedies = [], recoversFrom }: Warning) =>
    remedies.length > 0 || recoversFrom !== undefined || code === 'replica/crashing' || code.startsWith('status/');
  return causes.length > 0 && !causes.some(knowsBetter);
}

/**
 * Chooses how to start a server: with the recipe's action for an old primary if it was one, else with its action for a
 * server. Without such an action, the node is restarted.
 */
function chooseStartRemedy(database: DatabaseView, replica: Replica, actions: Actions): Remedy {
  const { node, leads } = replica;
  const findActionThatRepairs = (subject: ActionInfo['repairs']) =>
    actions.find(({ repairs }) => repairs === subject)?.id;
  const oldPrimaryAction = leads === true ? findActionThatRepairs('old primary') : undefined;
  const action = oldPrimaryAction ?? findActionThatRepairs('server');
  // In a database without elections, the start action leaves a hung server as it is, so restart the node.
  const needsRestart = action === undefined || (isHung(replica) && !hasElections(database));
  return needsRestart ? { do: 'restart', nodes: [node] } : { do: 'action', action, node };
}
