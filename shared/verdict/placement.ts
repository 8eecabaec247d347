import type { DatabaseView } from '../model/database.ts';
import type { Tally } from '../model/quorum.ts';
import type { NodeGroup } from '../model/zones.ts';
import { formatList, plural } from '../text/sentences.ts';
import { getTally } from './quorum.ts';
import { getRolePhrases } from './role-phrases.ts';
import type { VerdictInput } from './verdict-types.ts';
import { forecastGroupLosses, type GroupForecast } from './zones.ts';

/** Why the placement of a lab does not survive the loss of a zone, and which placement would. */
export interface PlacementAdvice {
  readonly zone: string;
  /** The id of the database that needs the zone. */
  readonly database: string;
  /** Without a full stop, e.g. `2 of 3 votes are in east`. */
  readonly reason: string;
  /** In whole sentences. */
  readonly advice: string;
  /** The zones that should each get one of this zone's votes. Empty if moving votes is not enough. */
  readonly receivingZones: readonly string[];
}

const goal = 'To survive the loss of any zone';

/**
 * Advises on the first zone that a lab cannot lose because of where its servers are. Returns null if there is none. A
 * zone that is only needed while a server elsewhere is down gets no advice, since that takes a repair. Nor does a lab
 * in which a whole zone is down.
 */
export function advisePlacement(lab: VerdictInput): PlacementAdvice | null {
  if (lab.concealed === true || lab.nodes.every(({ zone }) => zone === undefined)) return null;
  const zones = forecastGroupLosses(lab, 'zone');
  if (zones.some(({ isDown }) => isDown)) return null;
  const neededZones = zones.filter(({ obstacles }) => obstacles.length > 0);
  const [first] = [adviseOnVotes, adviseOnStandbys].flatMap((advise) =>
    neededZones.flatMap((zone) => lab.databases.flatMap((database) => advise(database, zone, zones) ?? [])),
  );
  return first ?? null;
}

const countVotes = ({ members }: Tally, { nodes }: NodeGroup) => members.filter((node) => nodes.includes(node)).length;

function adviseOnVotes(
  database: DatabaseView,
  zone: GroupForecast,
  zones: readonly NodeGroup[],
): PlacementAdvice | null {
  const tally = getTally(database);
  const { votes, state, voters, needed } = tally;
  const ownVotes = countVotes(tally, zone);
  const lacksVotes = zone.obstacles.some(({ cause }) => cause === 'no-quorum' || cause === 'no-promotion');
  if (!votes || state !== 'quorum' || !lacksVotes || ownVotes <= voters - needed) return null;
  const receivingZones = listReceivingZones(tally, zone, zones);
  const moved = `${receivingZones.length} ${plural(receivingZones.length, 'vote', 'votes')}`;
  return {
    zone: zone.name,
    database: database.id,
    reason: `${ownVotes} of ${voters} ${plural(voters, 'vote', 'votes')} ${plural(ownVotes, 'is', 'are')} in ${zone.name}`,
    advice:
      receivingZones.length > 0
        ? `${goal}, move ${moved} from ${zone.name} to ${formatList([...new Set(receivingZones)])}.`
        : describeOtherLayout(tally, zones),
    receivingZones,
  };
}

/** Gives each surplus vote of a zone to the zone with the fewest. Empty if some zone would still have too many. */
function listReceivingZones(tally: Tally, zone: NodeGroup, zones: readonly NodeGroup[]): readonly string[] {
  const limit = tally.voters - tally.needed;
  const others = zones.filter((one) => one !== zone).map((one) => ({ name: one.name, votes: countVotes(tally, one) }));
  const receiving: string[] = [];
  for (let surplus = countVotes(tally, zone) - limit; surplus > 0; surplus--) {
    const [emptiest] = others.toSorted((a, b) => a.votes - b.votes);
    if (emptiest === undefined) return [];
    emptiest.votes++;
    receiving.push(emptiest.name);
  }
  return others.every(({ votes }) => votes <= limit) ? receiving : [];
}

function describeOtherLayout({ voters, needed }: Tally, zones: readonly NodeGroup[]): string {
  if (needed > Math.floor(voters / 2) + 1) return `${goal}, lower the quorum, which is ${needed} of ${voters} votes.`;
  // Three zones can share any number of votes from three on, except four.
  const total = voters === 4 ? 5 : Math.max(3, voters);
  const shares = formatList([2, 1, 0].map((extra) => String(Math.floor((total + extra) / 3))));
  const layout = `${goal}, use three zones with ${total % 3 === 0 ? `${total / 3} ${plural(total / 3, 'vote', 'votes')} each` : `${shares} votes`}.`;
  return zones.length === 2 ? `Two zones are not enough: one always has at least half of the votes. ${layout}` : layout;
}

function adviseOnStandbys(database: DatabaseView, zone: GroupForecast): PlacementAdvice | null {
  const { votes, leader, members } = getTally(database);
  const causes = zone.obstacles.filter((one) => one.database === database.id).map(({ cause }) => cause);
  if (votes || leader === null) return null;
  const { activeNoun, backupNoun } = getRolePhrases(database);
  const build = (reason: string, advice: string) => ({
    zone: zone.name,
    database: database.id,
    reason,
    advice,
    receivingZones: [],
  });
  const outside = members.filter((node) => !zone.nodes.includes(node));
  if (outside.length === 0)
    return build(
      `All replicas are in ${zone.name}`,
      `To keep the data without ${zone.name}, put a ${backupNoun} in another zone.`,
    );
  if (causes.includes('by-hand'))
    return build(
      `The ${activeNoun} is in ${zone.name}`,
      `No placement survives the loss of the ${activeNoun}'s zone by itself. You would promote ${formatList(outside, 'or')}.`,
    );
  if (causes.includes('unconfirmed'))
    return build(
      `Commits wait for ${zone.name}`,
      `${goal}, let a ${backupNoun} outside ${zone.name} confirm commits too.`,
    );
  const isPassedOver = (node: string) =>
    database.replicas.some((one) => one.node === node && one.passedOver !== undefined);
  return causes.includes('no-successor') && outside.every(isPassedOver)
    ? build(
        `No ${backupNoun} outside ${zone.name} would be promoted`,
        `${goal}, allow the promotion of ${formatList(outside, 'or')}.`,
      )
    : null;
}
