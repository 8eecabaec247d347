import { hasVotes } from '../model/database.ts';
import { getQuorum } from './quorum.ts';
import { recoverQuorumId, type ActionInfo } from '../model/recipe.ts';
import { formatRemedyCommand, getRepairKey, isNodeRemoval, type Remedy } from './remedy.ts';
import { forecastPromotion } from './promotion-forecast.ts';
import { findRejoinRemedy, findSecondPrimaryRisk, findRemedySecondPrimaryRisk } from './second-primary.ts';
import { computeVerdict } from './verdict.ts';
import type { VerdictInput } from './verdict-types.ts';
import { isChangedByOtherProcess } from './other-process.ts';

type Actions = readonly Pick<ActionInfo, 'id' | 'repairs' | 'promotes'>[];

/**
 * Lists the remedies that can repair a lab now, the least destructive first. It collects candidates, drops those that
 * are duplicates, futile or have just failed, and moves those with a caution to the end.
 * No remedy erases writes without confirmation (docs/headline.md): one that would create a second primary has a
 * caution, and actions compare the replicas before they change anything.
 * @param actions the recipe's actions. Their `repairs` says whether an action starts a `server`, or brings back an
 *   `old primary`
 */
export function listRepairs(lab: VerdictInput, actions: Actions): readonly Remedy[] {
  // No repairs while a run or a snapshot is in progress, or a challenge conceals the status.
  if (lab.state === 'forming' || isChangedByOtherProcess(lab) || lab.saving !== undefined || lab.concealed === true)
    return [];
  // Finishing an interrupted proof restores its snapshot, which would discard any other repair.
  if (lab.warnings?.some(({ code }) => code === 'proof/interrupted') === true) return [{ do: 'finish' }];
  const candidates: readonly Remedy[] = [
    ...(lab.warnings?.some(({ code }) => code === 'change/interrupted') === true ? [{ do: 'finish' } as const] : []),
    // Merely starting a node that has never run would not make it join, so finish the deploy.
    ...(lab.nodes.some(({ state }) => state === 'created') ? [{ do: 'finish' } as const] : []),
    // Bring old primaries back as standbys. Skip nodes that are not members (`outside`), no longer exist (`gone`) or
    // have never run (`created`).
    ...lab.nodes.flatMap(({ name, state, outside }) =>
      outside === true || state === 'gone' || state === 'created' ? [] : (findRejoinRemedy(lab, name, actions) ?? []),
    ),
    ...nodeRepairs(lab),
    // The warnings' own remedies. `finish`, which completes an interrupted change such as a join, comes last, because a
    // node can only join a cluster that works.
    ...(lab.warnings ?? [])
      .toSorted((a, b) => Number(a.remedies?.[0]?.do === 'finish') - Number(b.remedies?.[0]?.do === 'finish'))
      .flatMap(({ remedies = [] }) => remedies),
    ...serverRepairs(lab, actions),
    ...quorumRecoveryRepairs(lab, actions),
    ...(lab.state === 'incomplete' && computeVerdict(lab, 0).mark !== 'ok' ? [{ do: 'finish' } as const] : []),
  ];
  // Two remedies are duplicates if they have the same command line. The lab's name does not matter, so it is empty.
  const distinctRemedies = [...new Map(candidates.map((remedy) => [formatRemedyCommand('', remedy), remedy])).values()];
  // If a remedy advises removing a node, that node's server cannot be started, so do not offer to start it.
  const nodesToRemove = distinctRemedies.flatMap((remedy) => (isNodeRemoval(remedy) ? [remedy.node] : []));
  const isFutile = (remedy: Remedy) =>
    remedy.do === 'action' &&
    nodesToRemove.includes(remedy.node ?? '') &&
    actions.some(({ id, repairs }) => id === remedy.action && repairs === 'server');
  return distinctRemedies
    .filter((remedy) => !isFutile(remedy))
    .filter((remedy) => lab.failedRepairs?.includes(getRepairKey(remedy)) !== true)
    .map((remedy) => annotateRemedy(lab, remedy, actions))
    .toSorted((a, b) => Number('caution' in a) - Number('caution' in b));
}

/**
 * Annotates a remedy. A remedy that would create a second primary gets a `caution`. The action that safely brings back
 * an old primary gets `backAs`, the node's new role.
 */
function annotateRemedy(lab: VerdictInput, remedy: Remedy, actions: Actions): Remedy {
  if (remedy.do === 'action' && remedy.node !== undefined) {
    const { action, node, settings = {} } = remedy;
    const rejoinRemedy = findRejoinRemedy(lab, node, actions);
    if (rejoinRemedy?.action === action) return { ...rejoinRemedy, ...remedy };
    const promotes = actions.find(({ id }) => id === action)?.promotes;
    const nodesBeyondPartition = lab.databases.flatMap(
      ({ replicas }) => replicas.find((one) => one.node === node)?.cutFrom ?? [],
    );
    const splitCaution =
      promotes &&
      forecastPromotion(lab.databases, { node, promotes, settings, beyondPartition: nodesBeyondPartition })
        ?.splitBrainWarning;
    if (splitCaution != null) return { ...remedy, caution: splitCaution };
  }
  const caution = findRemedySecondPrimaryRisk(lab, remedy, actions)?.caution;
  if (caution === undefined) return remedy;
  // Only actions and remedies for nodes can have a caution.
  return remedy.do === 'action' || 'nodes' in remedy ? { ...remedy, caution } : remedy;
}

/**
 * Returns the remedies that bring back stopped, paused or disconnected members. Several members are started together,
 * so that the one with the newest data can lead. A member that would return as a second primary gets a separate remedy
 * with a caution.
 */
function nodeRepairs(lab: VerdictInput): readonly Remedy[] {
  const listMembers = (matches: (node: VerdictInput['nodes'][number]) => boolean) =>
    lab.nodes.filter((node) => node.outside !== true && matches(node)).map(({ name }) => name);
  const managerOfSplitDatabase = lab.databases.find(
    (one) => one.promotedBy !== undefined && getQuorum(one).state === 'split',
  )?.promotedBy;
  const nodesByMethod = [
    ['start', listMembers(({ state }) => state === 'stopped')],
    ['resume', listMembers(({ state }) => state === 'paused')],
    ['reconnect', listMembers((node) => node.cut === true && node.state === 'running')],
  ] as const;
  return nodesByMethod.flatMap(([method, names]): readonly Remedy[] => {
    // During a split brain, the failover manager discards the writes of one side as soon as the sides meet.
    if (method === 'reconnect' && managerOfSplitDatabase !== undefined && names.length > 0) {
      const caution = `When the sides meet, ${managerOfSplitDatabase} keeps the writes of one. Those of the other are lost.`;
      return [{ do: method, nodes: names, caution }];
    }
    // The recipe's actions are only needed for the risk's `safeRemedy`, which is not used here, so none are passed.
    const risk = findSecondPrimaryRisk(lab, method, names, []);
    const safeNodes = names.filter((node) => risk?.nodes.includes(node) !== true);
    return [
      ...(safeNodes.length === 0 ? [] : [{ do: method, nodes: safeNodes }]),
      ...(risk?.nodes.map((node) => ({ do: method, nodes: [node], caution: risk.caution })) ?? []),
    ];
  });
}

/**
 * Offers to recover a lost quorum on the best survivor, but only if all missing voters are stopped. A voter that only
 * hangs or is cut off is not lost.
 */
function quorumRecoveryRepairs({ databases }: VerdictInput, actions: Actions): readonly Remedy[] {
  const database = databases.find((one) => hasVotes(one) && getQuorum(one).state === 'lost');
  if (database === undefined || actions.every(({ id }) => id !== recoverQuorumId)) return [];
  const voters = database.replicas.filter(({ node }) => getQuorum(database).members.includes(node));
  const survivors = voters.filter(({ kind }) => kind !== 'gone');
  const primaryScore = (node: string) =>
    Number(databases.some(({ replicas }) => replicas.some((one) => one.node === node && one.kind === 'active')));
  // Prefer the node that is the primary of a database, and then the one with the longest log.
  const [bestSurvivor] = survivors.toSorted(
    (a, b) => primaryScore(b.node) - primaryScore(a.node) || (b.index ?? -1) - (a.index ?? -1),
  );
  const { needed, voters: voterCount } = getQuorum(database);
  // If enough nodes for a quorum still run, the quorum can return without a recovery.
  const couldRegainQuorum = survivors.length >= Math.min(needed, voterCount);
  if (bestSurvivor === undefined || couldRegainQuorum || survivors.some(({ answers }) => !answers)) return [];
  const caution = `Only if the other voters are lost for good. They are removed, and ${bestSurvivor.node} goes on with its own copy.`;
  return [{ do: 'action', action: recoverQuorumId, node: bestSurvivor.node, caution }];
}

/**
 * Returns the remedies that start servers that are down on running members. Two kinds of database are skipped: those
 * whose failover manager starts the servers, and those without an active replica, whose warning names the server to
 * start.
 */
function serverRepairs({ nodes, databases, warnings }: VerdictInput, actions: Actions): readonly Remedy[] {
  const findAction = (what: ActionInfo['repairs']) => actions.find(({ repairs }) => repairs === what)?.id;
  const usableNodes = nodes.filter(
    ({ state, cut, outside }) => state === 'running' && cut !== true && outside !== true,
  );
  return databases
    .filter((one) => one.promotedBy === undefined && (hasVotes(one) || getQuorum(one).leader !== null))
    .flatMap((database) =>
      database.replicas.flatMap(({ node, kind, answers, asking, leads, impaired, cutFrom }): readonly Remedy[] => {
        // Kind `unknown` means that the node runs but its server does not respond. That is a hang, unless links are
        // cut: a voter can be unresponsive until it reaches the others again.
        const hangs = kind === 'unknown' && cutFrom === undefined;
        const isDown = kind === 'stopped' || hangs;
        if (!isDown || answers || asking === true || impaired !== undefined) return [];
        if (!usableNodes.some(({ name }) => name === node)) return [];
        // Offer nothing until the server has a warning, which only appears once its state persists. Also offer nothing
        // if the server keeps crashing, or if its status cannot be read (`status/…`), because starting it would not
        // help.
        const serverWarnings = warnings?.filter(
          (one) => one.node === node && (one.database ?? database.id) === database.id,
        );
        if (
          serverWarnings?.length === 0 ||
          serverWarnings?.some(({ code }) => code.startsWith('status/') || code === 'replica/crashing')
        )
          return [];
        const action = (leads === true ? findAction('old primary') : undefined) ?? findAction('server');
        // In a database without votes, the start action leaves a hung server as it is, so restart the node.
        const needsRestart = action === undefined || (hangs && !hasVotes(database));
        return [needsRestart ? { do: 'restart', nodes: [node] } : { do: 'action', action, node }];
      }),
    );
}
