import { hasElections } from '../../../shared/model/replication.ts';
import type { DatabaseView } from '../../../shared/model/database.ts';
import type { LabView } from '../../../shared/model/lab.ts';
import type { NodeView } from '../../../shared/model/node.ts';
import type { NodeAction } from '../../../shared/model/node-action.ts';
import { listFailoverReadyNodes } from '../../../shared/verdict/activity.ts';
import { listWriteRequirements } from '../../../shared/verdict/can-write.ts';
import { losesLeader, listRemainingVoters } from '../../../shared/verdict/link-requirements.ts';
import { listObstacles, type ObstacleCause, type WriteObstacle } from '../../../shared/verdict/write-requirements.ts';
import { getRolePhrases } from '../../../shared/verdict/role-phrases.ts';
import { getQuorum } from '../../../shared/verdict/quorum.ts';
import { formatList } from '../../../shared/text/sentences.ts';
import { labWords } from '../words.ts';
import type { DisruptiveAction } from './disruptive-action.ts';

const words = labWords.break;

/** Lists the actions that are possible in the node's state, in display order. */
export function listNodeActions(node: NodeView): readonly NodeAction[] {
  switch (node.state) {
    case 'running':
      return [
        ...(node.cut ? (['reconnect'] as const) : []),
        'stop',
        'restart',
        'kill',
        'pause',
        ...(node.cut ? [] : (['cut'] as const)),
      ];
    case 'paused':
      return ['resume', 'stop', 'kill', ...(node.cut ? (['reconnect'] as const) : [])];
    case 'created':
    case 'stopped':
      return ['start', ...(node.cut ? (['reconnect'] as const) : [])];
    case 'gone':
    case 'unreachable':
      return [];
  }
}

/** The actions that break a node, in display order. */
export const nodeFaultActions = ['kill', 'stop', 'pause', 'cut'] as const;

/** Whether an action disrupts a node, and so needs a confirmation. The other actions repair it. */
export function isDisruptiveAction(action: NodeAction): action is Exclude<DisruptiveAction, 'process'> {
  return action === 'restart' || nodeFaultActions.some((faultAction) => faultAction === action);
}

/** Lists each database with its leader, or with the node that has its active replica. */
export function listDatabaseLeaders(
  view: LabView,
): readonly (Pick<DatabaseView, 'short' | 'traits'> & { readonly node: string | null })[] {
  return view.databases.map((database) => ({
    short: database.short,
    traits: database.traits,
    node: getQuorum(database).leader,
  }));
}

/** Describes what a node leads, e.g. `leads OVN NB` or `primary`. Returns null if it leads nothing. */
export function describeLeadership(view: LabView, name: string): string | null {
  const ledDatabases = listDatabaseLeaders(view).filter(({ node }) => node === name);
  if (ledDatabases.length === 0) return null;
  // A database without elections is described by the product's noun for the role, such as `primary`. An adjective such
  // as `active` would not do. Only a noun has a plural (`leaders`), so that tells the two apart.
  const databaseWithRoleNoun = ledDatabases.find(
    (database) => !hasElections(database) && database.traits.words.leaders !== undefined,
  );
  return databaseWithRoleNoun?.traits.words.leader ?? words.leadsDatabases(ledDatabases.map(({ short }) => short));
}

/** The circumstances that change the wording of a forecast. */
export interface ForecastContext {
  /** Whether the fault is part of a drill, which promotes a standby itself if no failover manager does. */
  readonly isDrill?: boolean;
  /** The short names of the databases that the preceding sentence has named. */
  readonly namedDatabases?: readonly string[];
}

/**
 * Predicts what happens if these nodes stop responding, for the Break menu and the confirmations. The prediction is
 * based on *obstacles*: the reasons why clients could not write without these nodes.
 * @returns sentences without a full stop, or none if nothing changes. The outcomes come first, and each names all
 *   databases that share it, e.g. `OVN NB and OVN SB keep quorum (2 of 3)`. After them come the reasons that the
 *   outcomes do not convey
 */
export function forecastNodeLoss(
  view: LabView,
  nodes: readonly string[],
  { isDrill = false, namedDatabases = [] }: ForecastContext = {},
): readonly string[] {
  const losesClientEntryPoint = view.nodes.some(({ name, entry }) => entry === true && nodes.includes(name));
  if (losesClientEntryPoint) return [words.clientsCutOff];
  const unknownState = describeUnknownState(view);
  if (unknownState !== null) return [unknownState];
  const requirements = listWriteRequirements(view);
  const obstacles = listObstacles(requirements, nodes);
  const outcomes = view.databases.flatMap((database) => {
    const databaseObstacles = obstacles.filter((obstacle) => obstacle.database === database.id);
    if (losesManagerQuorum(database, obstacles))
      return [{ short: database.short, outcome: (count: number) => words.stopsTakingWrites(count, /* maybe */ false) }];
    const outcome = hasElections(database)
      ? predictQuorumOutcome(database, nodes, databaseObstacles)
      : predictReplicationOutcome(database, nodes, databaseObstacles, isDrill);
    return outcome === null ? [] : [{ short: database.short, outcome }];
  });
  const outcomeSentences = describeOutcomes(outcomes, (names, isFirst) => {
    if (isFirst && names.length > 1 && names.join() === namedDatabases.join()) return words.sameDatabases;
    return names.length > 2 && names.length === view.databases.length
      ? words.allDatabases(names.length)
      : formatList(names);
  });
  const existingObstacles = listObstacles(requirements, /* lost nodes */ []);
  return [...outcomeSentences, ...describeFurtherReasons(obstacles, existingObstacles)];
}

/** Whether the failover manager of a database loses the quorum without which it stops the primary. */
const losesManagerQuorum = ({ promotedBy, promotionNeeds }: DatabaseView, obstacles: readonly WriteObstacle[]) =>
  promotedBy !== undefined &&
  obstacles.some(
    ({ cause, database = '', isUncertain }) =>
      cause === 'no-quorum' && isUncertain !== true && promotionNeeds?.includes(database) !== false,
  );

/** Returns one sentence for each distinct outcome, with the short names of all databases that share it. */
function describeOutcomes(
  outcomes: readonly { readonly short: string; readonly outcome: Outcome }[],
  formatSubject: (names: readonly string[], isFirstSentence: boolean) => string,
): readonly string[] {
  // Outcomes are functions, so they are compared by their text for a single database, e.g. `keeps quorum (2 of 3)`.
  const getSingularText = ({ outcome }: { readonly outcome: Outcome }) => outcome(1);
  return [...new Set(outcomes.map(getSingularText))].map((singularText, index) => {
    const group = outcomes.filter((one) => getSingularText(one) === singularText);
    const predicate = group[0]?.outcome(group.length) ?? singularText;
    return `${formatSubject(
      group.map(({ short }) => short),
      index === 0,
    )} ${predicate}`;
  });
}

/**
 * Returns the reasons of the new obstacles that the outcomes do not convey, since those only count votes and replicas.
 * Besides {@link writeStoppingCauses}, they are an `outage` (clients cannot write) and a missing `part` (a program that
 * applies writes, such as northd, without which writes are accepted but have no effect).
 */
function describeFurtherReasons(
  obstacles: readonly WriteObstacle[],
  existingObstacles: readonly WriteObstacle[],
): readonly string[] {
  const reasons = obstacles
    .filter(({ cause }) => writeStoppingCauses.includes(cause) || cause === 'outage' || cause === 'part')
    .filter(({ why }) => !existingObstacles.some((existing) => existing.why === why))
    .map(({ cause, why }) => (cause === 'part' ? words.noEffect(why) : why));
  return [...new Set(reasons)];
}

/**
 * The predicate of a forecast's sentence, e.g. `keep quorum (2 of 3)`. It takes the number of databases in the subject,
 * so that its verb can agree with them.
 */
type Outcome = (databaseCount: number) => string;

/** The causes of obstacles that stop writes although enough votes or replicas remain. */
const writeStoppingCauses: readonly ObstacleCause[] = [
  'predicted', // The failover manager predicts that the failover fails.
  'bad-successor', // The replica that takes over lacks writes, or refuses clients.
  'no-promotion', // The failover manager has no quorum.
  'unconfirmed', // Too few standbys confirm commits.
];

/**
 * Predicts the outcome for a database with a quorum. Returns null if none of the nodes votes in it, or its state is
 * unknown.
 */
function predictQuorumOutcome(
  database: DatabaseView,
  nodes: readonly string[],
  obstacles: readonly WriteObstacle[],
): Outcome | null {
  const quorum = getQuorum(database);
  const { state, voters, needed: neededVoters, voting: respondingVoters } = quorum;
  const remainingVoterCount = listRemainingVoters(database, quorum, nodes).length;
  const losesVoter = respondingVoters.some((node) => nodes.includes(node));
  if (!losesVoter || state === 'unknown') return null;
  if (remainingVoterCount < neededVoters && obstacles.some(({ cause }) => cause === 'no-quorum'))
    return (databaseCount) => words.losesQuorum(databaseCount, remainingVoterCount, voters, neededVoters);
  // `isUncertain` marks an obstacle that depends on which replica is elected.
  if (obstacles.some(({ cause, isUncertain }) => cause === 'no-quorum' && isUncertain === true))
    return (databaseCount) => words.stopsTakingWrites(databaseCount, /* maybe */ true);
  // Too few voters remain, but that is no obstacle: this database accepts writes without a quorum.
  if (remainingVoterCount < neededVoters)
    return (databaseCount) =>
      words.losesOnlyQuorum(
        databaseCount,
        remainingVoterCount,
        voters,
        database.traits.manager === database.short ? 'it' : database.traits.manager,
      );
  return (databaseCount) => words.keepsQuorum(databaseCount, remainingVoterCount, voters, losesLeader(quorum, nodes));
}

/**
 * Predicts the outcome for a database with a primary and standbys. Returns null if it is not working at present, or if
 * the loss of the nodes does not affect it.
 */
function predictReplicationOutcome(
  database: DatabaseView,
  nodes: readonly string[],
  obstacles: readonly WriteObstacle[],
  isDrill: boolean,
): Outcome | null {
  const { state, voting: workingReplicas, leader } = getQuorum(database);
  // For a database without votes, the state `quorum` means that it works.
  if (state !== 'quorum') return null;
  // An `outage` (clients cannot write) is only an effect of the loss if the database does not have one already.
  const blockingObstacles = obstacles.filter(
    ({ cause }) => writeStoppingCauses.includes(cause) || (cause === 'outage' && database.outage === undefined),
  );
  const losesPrimary = leader !== null && nodes.includes(leader);
  const readyStandbys = listFailoverReadyNodes(database).filter((node) => !nodes.includes(node));
  const readyStandbyCount = readyStandbys.length;
  // If the primary is lost and no standby is ready, the sentence about the lost primary below is more specific.
  if (blockingObstacles.length > 0 && (!losesPrimary || readyStandbyCount > 0))
    return (databaseCount) =>
      words.stopsTakingWrites(
        databaseCount,
        blockingObstacles.every(({ isUncertain }) => isUncertain === true),
      );
  if (!workingReplicas.some((node) => nodes.includes(node))) return null;
  const rolePhrases = getRolePhrases(database);
  if (!losesPrimary) return (databaseCount) => words.keepsPrimary(databaseCount, readyStandbyCount, rolePhrases);
  // A failover manager promotes nothing with too few standbys to compare.
  const canPromote = !obstacles.some(({ cause }) => cause === 'no-successor');
  const promoter = database.promotedBy ?? (isDrill ? words.theDrill : null);
  return (databaseCount) => words.losesPrimary(databaseCount, promoter, canPromote ? readyStandbys : [], rolePhrases);
}

/**
 * Returns a sentence on why writes already fail, before any further fault. Null if they work, or while that is
 * uncertain.
 */
export function describeExistingOutage(view: LabView): string | null {
  const obstacle = listObstacles(listWriteRequirements(view), /* lost nodes */ []).find(
    ({ cause }) => cause !== 'unknown' && cause !== 'electing',
  );
  if (obstacle === undefined) return null;
  // In a split brain, or with a missing part, writes are still accepted. So the sentence must not say that they fail.
  return obstacle.cause === 'split' || obstacle.cause === 'part'
    ? `${obstacle.why}.`
    : words.writesAlreadyFail(obstacle.why);
}

/** Says, without a full stop, that nothing can be forecast because a state is unknown. Null if all are known. */
export function describeUnknownState(view: LabView): string | null {
  const obstacle = listObstacles(listWriteRequirements(view), /* lost nodes */ []).find(
    ({ cause }) => cause === 'unknown',
  );
  return obstacle === undefined ? null : words.noForecast(obstacle.why);
}
