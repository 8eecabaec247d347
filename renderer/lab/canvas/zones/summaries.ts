import type { DatabaseView } from '../../../../shared/model/database.ts';
import type { LabView } from '../../../../shared/model/lab.ts';
import { hasElections } from '../../../../shared/model/replication.ts';
import { listWriteRequirements } from '../../../../shared/verdict/can-write.ts';
import { listPromotionQuorums } from '../../../../shared/verdict/manager-quorum.ts';
import { getTally } from '../../../../shared/verdict/quorum.ts';
import { getRolePhrases } from '../../../../shared/verdict/role-phrases.ts';
import type { ClientAbility } from '../../../../shared/verdict/side-forecast.ts';
import { listObstacles } from '../../../../shared/verdict/write-requirements.ts';
import { forecastGroupLosses, type GroupForecast } from '../../../../shared/verdict/zones.ts';
import { canvasWords } from '../words.ts';
import { listLiveInstances } from '../../../../shared/model/workloads.ts';
import { labWords } from '../../words.ts';

const words = canvasWords.zones;

/** The votes of some nodes, for the header of their frame. */
export interface VoteShare {
  /** One entry for each voter of the database. `lost` is a voter in the frame that does not work. */
  readonly bars: readonly ('working' | 'lost' | 'elsewhere')[];
  readonly text: string;
}

/** A database without votes depends on those of its failover manager, if it has one. */
const findVotingDatabase = ({ databases }: LabView, drawn: DatabaseView) => [drawn, ...databases].find(hasElections);

/** Counts the votes that some nodes have. Returns null if the lab has no votes, or they are not known. */
export function countVoteShare(view: LabView, drawn: DatabaseView, nodes: readonly string[]): VoteShare | null {
  const database = findVotingDatabase(view, drawn);
  if (database === undefined) return null;
  const { members, voting, voters } = getTally(database);
  if (voters === 0) return null;
  const own = members
    .filter((node) => nodes.includes(node))
    .map((node) => (voting.includes(node) ? 'working' : 'lost'));
  return {
    bars: Array.from({ length: voters }, (_, index) => own[index] ?? 'elsewhere'),
    text: words.voteShare(own.length, voters, database === drawn ? null : database.short),
  };
}

/** Says what the loss of each zone or host would do to writes, by its name. */
export function describeGroupLosses(
  view: LabView,
  drawn: DatabaseView,
  key: 'zone' | 'host',
): ReadonlyMap<string, ClientAbility> {
  const requirements = listWriteRequirements(view);
  const canWriteNow = listObstacles(requirements, []).length === 0;
  const describe = ({ name, nodes, isDown, obstacles }: GroupForecast): ClientAbility => {
    if (view.nodes.every((node) => node[key] !== name || node.state === 'unreachable'))
      return { mark: 'todo', text: words.isUnreachable(name), reason: '' };
    if (isDown) return { mark: 'danger', text: words.isDown(name), reason: words.noNodeRuns };
    if (!canWriteNow) return { mark: 'todo', text: words.noForecast, reason: words.needsNormalState };
    const certain = obstacles.filter(({ isUncertain }) => isUncertain !== true);
    const obstacle = certain.find(({ database }) => database === drawn.id) ?? certain[0] ?? obstacles[0];
    if (obstacle === undefined) {
      const hasInstances = listLiveInstances(view.workloads, nodes).length > 0;
      const text = hasInstances ? labWords.workloads.zoneInstancesStop(words.canLose(name)) : words.canLose(name);
      return { mark: 'ok', text, reason: explainSurvival(view, drawn, key, nodes) };
    }
    const why = obstacle.cause === 'by-hand' ? words.promotionByHand : `${obstacle.why}.`;
    const outvoted = view.databases.find(({ id }) => id === obstacle.database && obstacle.cause === 'no-quorum');
    return {
      mark: 'warn',
      text: certain.length > 0 ? words.writesStop(name) : words.writesMayStop(name),
      reason: outvoted === undefined ? why : describeRemainingVotes(outvoted, nodes),
    };
  };
  return new Map(forecastGroupLosses(view, key, requirements).map((group) => [group.name, describe(group)]));
}

/** Says why writes survive the loss of some nodes. The votes are only the reason if enough of them remain. */
function explainSurvival(
  view: LabView,
  drawn: DatabaseView,
  key: 'zone' | 'host',
  lostNodes: readonly string[],
): string {
  const votingDatabase = findVotingDatabase(view, drawn);
  if (votingDatabase === undefined) return words.writesContinue;
  const { voting, needed } = getTally(votingDatabase);
  if (voting.filter((node) => !lostNodes.includes(node)).length >= needed)
    return describeRemainingVotes(votingDatabase, lostNodes);
  const managed = view.databases.find((one) => listPromotionQuorums(one, view.databases).includes(votingDatabase));
  if (managed === undefined) return words.writesContinue;
  const place = view.nodes.find(({ name }) => name === getTally(managed).leader)?.[key];
  const survival =
    place === undefined ? words.writesContinue : words.primaryStays(getRolePhrases(managed).thePrimary, place);
  return `${survival} ${words.noFailover}`;
}

function describeRemainingVotes(database: DatabaseView, lostNodes: readonly string[]): string {
  const { voting, voters, needed } = getTally(database);
  return words.remainingVotes(
    database.short,
    voting.filter((node) => !lostNodes.includes(node)).length,
    voters,
    needed,
  );
}
