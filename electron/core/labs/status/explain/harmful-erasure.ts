import type { DatabaseView } from '../../../../../shared/model/database.ts';
import type { LabView } from '../../../../../shared/model/lab.ts';
import type { ActionInfo } from '../../../../../shared/model/recipe.ts';
import type { Replica } from '../../../../../shared/model/replica.ts';
import { hasElections } from '../../../../../shared/model/replication.ts';
import type { Warning } from '../../../../../shared/model/warning.ts';
import { omitKeys } from '../../../../../shared/omit-keys.ts';
import { formatList } from '../../../../../shared/text/sentences.ts';
import { listReplicatingStandbys } from '../../../../../shared/verdict/activity.ts';
import { listForeignReplicas } from '../../../../../shared/verdict/foreign.ts';
import { getTally } from '../../../../../shared/verdict/quorum.ts';
import { isNodeRemoval, mentionsRemedy, type Advice, type Remedy } from '../../../../../shared/verdict/remedy.ts';

type Actions = readonly Pick<ActionInfo, 'id' | 'erases'>[];

/**
 * Removes from the warnings of any recipe the advice to erase a node's data, unless that is known to do no harm. The
 * warning then says what is unknown. Erasing is not advised on a guess, while the product is rebuilding the replica,
 * or if the node may have the newest data. The guard still checks an erasure that the user asks for.
 * @param actions the recipe's actions
 */
export function withoutHarmfulErasure(view: LabView, actions: Actions): LabView {
  // A replica's impairment has the same advice as the warning about it, and is published too.
  const databases = view.databases.map((database) => {
    if (database.replicas.every(({ impaired }) => impaired?.remedies === undefined)) return database;
    const replicas = database.replicas.map((replica) =>
      replica.impaired === undefined
        ? replica
        : { ...replica, impaired: withholdErasure(view, replica.impaired, actions) },
    );
    return { ...database, replicas };
  });
  return { ...view, databases, warnings: view.warnings.map((warning) => withholdErasure(view, warning, actions)) };
}

/** A warning or an impairment. */
type Problem = Advice & Partial<Pick<Warning, 'code'>>;

function withholdErasure<T extends Problem>(view: LabView, problem: T, actions: Actions): T {
  const { remedies = [], fix = '' } = problem;
  const withheld = remedies.flatMap((remedy) => {
    const node = findErasedNode(remedy, actions);
    const objection = node === null ? null : findObjection(view, problem, node);
    return objection === null ? [] : [{ remedy, objection }];
  });
  if (withheld[0] === undefined) return problem;
  const remaining = remedies.filter((remedy) => withheld.every((one) => one.remedy !== remedy));
  // The sentences before the first withheld command explain the cause. A text without it may advise the same in words.
  const sentences = fix.split(/(?<=\.) /);
  const end = sentences.findIndex((text) => withheld.some(({ remedy }) => mentionsRemedy(text, view.name, remedy)));
  return {
    ...omitKeys(problem, 'remedies'),
    fix: [...sentences.slice(0, Math.max(0, end)), withheld[0].objection].join(' '),
    ...(remaining.length > 0 && { remedies: remaining }),
  } as T;
}

/** Returns the node whose data a remedy erases, or null. */
function findErasedNode(remedy: Remedy, actions: Actions): string | null {
  if (isNodeRemoval(remedy)) return remedy.node;
  if (remedy.do !== 'action') return null;
  return actions.some(({ id, erases }) => id === remedy.action && erases === true) ? (remedy.node ?? null) : null;
}

/** Returns why a node must not be erased now, in whole sentences, or null. */
function findObjection({ databases }: LabView, problem: Problem, node: string): string | null {
  if (problem.isCauseUnknown === true) return `It is not known whether the data of ${node} is damaged.`;
  for (const database of databases) {
    const replica = database.replicas.find((one) => one.node === node);
    if (replica === undefined || replica.kind === 'none') continue;
    const objection =
      explainRebuild(database, replica) ??
      explainSecondCluster(database, replica) ??
      explainNewestData(database, replica, problem);
    if (objection !== null) return objection;
  }
  return null;
}

/** Under a failover manager, a replica that is joining is one to which the manager copies the data. */
function explainRebuild({ promotedBy, short }: DatabaseView, { node, kind, answers }: Replica): string | null {
  const isRebuilding = promotedBy !== undefined && answers && kind === 'joining';
  return isRebuilding ? `${promotedBy} is setting up ${short} on ${node} again. Wait until it has finished.` : null;
}

/**
 * A recovery by hand makes a new cluster of one server, and the old servers can become a majority beside it. Neither
 * size nor term then shows which has the newest writes. The exception is a server that began anew, alone and empty.
 */
function explainSecondCluster(database: DatabaseView, replica: Replica): string | null {
  if (!hasElections(database)) return null;
  const { node, startedEmpty, servers } = replica;
  const conclusion = 'It is not known which of the clusters has the writes that you need, so compare their data.';
  const recoveredText = `${node} may have the newest data of ${database.short}, e.g. after a recovery by hand. ${conclusion}`;
  if (listForeignReplicas(database).includes(replica)) {
    const isAlone = servers.every((server) => server.node === null || server.node === node);
    return startedEmpty === true && isAlone ? null : recoveredText;
  }
  // A recovery can keep the id of the cluster. It leaves its server as the only voter, even once that has crashed.
  const leaders = database.replicas.filter(({ answers, leads }) => answers && leads === true);
  const [firstVoter, secondVoter] = listVoters(replica);
  const isOnlyVoter = firstVoter?.node === node && secondVoter === undefined;
  if (isOnlyVoter && leaders.some((leader) => leader !== replica)) return recoveredText;
  // A leader that was merely replaced has as many voters as its successor.
  if (new Set(leaders.map((leader) => listVoters(leader).length)).size < 2) return null;
  return `${formatList(leaders.map((leader) => leader.node))} each lead a cluster of ${database.short}. ${conclusion}`;
}

const listVoters = ({ servers }: Replica) => servers.filter(({ role = 'voter' }) => role === 'voter');

/**
 * Only a leader is known to have every acknowledged write. A majority shares them, but a primary does so only with the
 * standbys that replicate from it, and it lacks those of a later term.
 */
function explainNewestData(database: DatabaseView, replica: Replica, { code }: Problem): string | null {
  const { node, term, clusterId } = replica;
  const { short, replicas } = database;
  const { state, leaders } = getTally(database);
  if (hasElections(database) ? state !== 'quorum' : leaders.length === 0)
    return `${short} accepts no writes, so it is not known whether ${node} has its newest data. Repair that first.`;
  // A foreign server of a database with a primary has an unrelated database, whose role and term say nothing.
  if (hasElections(database) || (code === 'replica/foreign' && leaders.some((leader) => leader !== node))) return null;
  if (leaders.includes(node)) {
    const isReplicated = leaders.length === 1 && listReplicatingStandbys(database).length > 0;
    return isReplicated ? null : `${node} accepts writes of ${short} that no other node may have.`;
  }
  const isAhead = (primary: Replica) =>
    primary.clusterId === (clusterId ?? primary.clusterId) && (term ?? 0) > (primary.term ?? Infinity);
  return replicas.filter((one) => leaders.includes(one.node)).every(isAhead)
    ? `${node} has seen a later primary of ${short} than ${formatList(leaders)}, so it may have the newest data.`
    : null;
}
