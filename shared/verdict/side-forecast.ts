import { needsOf } from './can-write.ts';
import { copyWords } from './copy-words.ts';
import { KnownLinks } from './known-links.ts';
import { reachWords } from './link-needs.ts';
import { hasVotes, type DatabaseView } from '../model/database.ts';
import type { LabView } from '../model/lab.ts';
import { obstaclesOf } from './needs.ts';
import { tallyOf } from './quorum.ts';
import { mainDatabases } from './roles.ts';
import { someNodes } from '../text/link-summary.ts';
import { plural } from '../text/sentences.ts';

/** Whether a client can do something. Both texts are without a full stop, and `why` can be empty. */
export interface Ability {
  readonly mark: 'ok' | 'warn' | 'danger' | 'todo';
  readonly text: string;
  readonly why: string;
  /** It only works after something that has not happened yet. */
  readonly isLater?: true;
}

/** What a client on one side of a partition can expect of one database. */
export interface SideForecast {
  /** E.g. `has the primary`, `has no quorum of OVN NB`. Empty while that is not known. */
  readonly has: string;
  readonly writes: Ability;
  readonly reads: Ability;
}

/** The database that a forecast is about. @param wanted the id of the one that the test client writes to */
export const databaseOfClients = ({ databases }: LabView, wanted?: string): DatabaseView | undefined =>
  databases.find(({ id }) => id === wanted) ?? mainDatabases(databases)[0];

const cannotWrite = (why: string): Ability => ({ mark: 'danger', text: 'Cannot write', why });
const cannotRead = (why: string): Ability => ({ mark: 'danger', text: 'Cannot read', why });
const canRead: Ability = { mark: 'ok', text: 'Can read', why: '' };

/** The forecast for a client that runs on one of these nodes, from the present roles and links. */
export function sideForecast(view: LabView, database: DatabaseView, side: readonly string[]): SideForecast {
  const { state, asking, leaders } = tallyOf(database);
  if (state === 'unknown' || asking) {
    const why = `The state of ${database.short} is not known`;
    return {
      has: '',
      writes: { mark: 'todo', text: 'Writes: not known', why },
      reads: { mark: 'todo', text: 'Reads: not known', why: '' },
    };
  }
  const has = `${holdings(database, side)}${view.databases.length > 1 ? ` of ${database.short}` : ''}`;
  const reached = reachedFrom(view, side);
  const servers = database.replicas.filter(({ node, kind, answers }) => answers && kind !== 'none' && reached(node));
  if (servers.length === 0)
    return { has, writes: cannotWrite(`It reaches no server of ${database.short}`), reads: cannotRead('') };
  const writes = hasVotes(database) ? voteWrites(view, database, reached) : copyWrites(view, database, reached);
  if (writes.mark === 'ok' || (!hasVotes(database) && leaders.some(reached))) return { has, writes, reads: canRead };
  const why = `Its servers ${hasVotes(database) ? 'can refuse reads, or return' : 'may only have'} old data`;
  return { has, writes, reads: { mark: 'todo', text: 'Reads: not known', why } };
}

/** The nodes that clients on a side reach. If the lab has an entry, they only get there through it. */
function reachedFrom(view: LabView, side: readonly string[]): (node: string) => boolean {
  const links = new KnownLinks(view);
  const entry = view.nodes.find((node) => node.entry === true)?.name;
  const direct = (node: string) => side.some((own) => !links.isCut(own, node));
  return entry === undefined ? direct : (node) => direct(entry) && !links.isCut(entry, node);
}

function holdings(database: DatabaseView, side: readonly string[]): string {
  const { state, leaders, voting, needed } = tallyOf(database);
  const leads = leaders.some((node) => side.includes(node));
  if (!hasVotes(database)) {
    const { theActive, missing } = copyWords(database);
    return leads ? `has ${state === 'split' ? `its own ${missing}` : theActive}` : `has no ${missing}`;
  }
  const votes = voting.filter((node) => side.includes(node)).length;
  if (state === 'lost' || votes === 0) return 'has no quorum';
  if (votes >= needed) return 'has the quorum';
  return leads ? `has the ${database.traits.words.leader}` : 'is part of the quorum';
}

function voteWrites(view: LabView, database: DatabaseView, reached: (node: string) => boolean): Ability {
  const { state, leader, voting, needed, voters } = tallyOf(database);
  const { short, traits } = database;
  if (state === 'lost' || !voting.some(reached)) return cannotWrite(`${short} needs ${needed} of ${voters} votes`);
  if (state === 'no-leader') return { mark: 'warn', text: 'Can write after an election', why: '', isLater: true };
  if (leader !== null && !reached(leader) && traits.forwardsWrites !== true && traits.leaderless !== true)
    return cannotWrite(`It does not reach the ${traits.words.leader}, ${leader}`);
  const obstacle = otherObstacle(view, database);
  return obstacle === undefined ? { mark: 'ok', text: 'Can write', why: '' } : cannotWrite(obstacle);
}

function copyWrites(view: LabView, database: DatabaseView, reached: (node: string) => boolean): Ability {
  const { state, leaders } = tallyOf(database);
  const words = copyWords(database);
  const own = database.replicas.find(({ node }) => leaders.includes(node) && reached(node));
  if (own === undefined) return cannotWrite(`It reaches no ${words.missing}`);
  const obstacle =
    own.commitsWait === true
      ? `Commits wait for a ${words.backup}`
      : state === 'split'
        ? undefined
        : otherObstacle(view, database);
  if (obstacle !== undefined) return cannotWrite(obstacle);
  const beyond = own.cutFrom ?? [];
  const why = beyond.length === 0 ? '' : `${someNodes(beyond)} ${plural(beyond.length, 'does', 'do')} not get them`;
  const isAtRisk = state === 'split' || (beyond.length > 0 && !hasManager(view, database, own.node));
  return isAtRisk
    ? { mark: 'warn', text: 'Can write, but the writes are at risk', why }
    : { mark: 'ok', text: 'Can write', why: '' };
}

/** Whether a node is in the quorum of those that promote, so that no copy beyond a cut replaces it. */
function hasManager({ databases }: LabView, { promotedBy, promotionNeeds, id }: DatabaseView, node: string): boolean {
  const managers = databases.filter(
    (one) => one.id !== id && hasVotes(one) && promotionNeeds?.includes(one.id) !== false,
  );
  const isIn = (manager: DatabaseView) => {
    const { state, voting } = tallyOf(manager);
    return manager.withoutQuorum !== 'continues' && state !== 'lost' && voting.includes(node);
  };
  return promotedBy !== undefined && managers.length > 0 && managers.every(isIn);
}

/** What the headline has against writes, apart from who reaches the server: that differs from side to side. */
function otherObstacle(view: LabView, database: DatabaseView): string | undefined {
  const ofReach = database.replicas.map((replica) => reachWords(database, replica));
  return obstaclesOf(needsOf(view), []).find(
    ({ database: id = database.id, why, maybe }) => id === database.id && maybe !== true && !ofReach.includes(why),
  )?.why;
}
