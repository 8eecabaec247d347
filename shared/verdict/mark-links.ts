import type { KnownLinks } from './known-links.ts';
import { reachWords } from './link-needs.ts';
import type { Traffic } from '../links/reach.ts';
import { hasVotes, type DatabaseView, type Impairment, type Replica } from '../model/database.ts';
import { tallyOf } from './quorum.ts';

/** From this percentage of loss on, TCP needs many seconds for one exchange. */
const heavyLoss = 50;

/** What a leader reports about a server that it cannot talk to. */
const symptoms: readonly Impairment['cause'][] = ['unreachable', 'offline', 'behind'];

/**
 * The database with what the links mean for each copy: `cutFrom`, `farFrom` and `reachedBy`. Servers need seconds or
 * minutes to notice a cut, and never notice one that only the next election would use. Marking twice changes nothing.
 */
export function markLinks(database: DatabaseView, links: KnownLinks): DatabaseView {
  if (links.all.length === 0) return database;
  const copies = database.replicas.filter(({ kind }) => kind !== 'none');
  const replicas = database.replicas.map((replica): Replica => {
    if (replica.kind === 'none') return replica;
    const others = copies.filter((one) => one !== replica);
    const cutFrom = others.filter((one) => areCut(database, links, replica, one));
    const farFrom = others.filter((one) => !cutFrom.includes(one) && areFar(database, links, replica, one));
    const { impaired, ...sound } = replica;
    // Its vote does not count now, but may in the next election.
    const isOnlyCut =
      hasVotes(database) &&
      database.traits.needsAllLinks !== true &&
      symptoms.some((cause) => cause === impaired?.cause) &&
      cutFrom.some(({ answers, leads }) => answers && leads === true);
    const reachedBy = clientsOf(database, links, replica.node);
    return {
      ...(isOnlyCut ? sound : replica),
      ...(cutFrom.length === 0 ? {} : { cutFrom: cutFrom.map(({ node }) => node) }),
      ...(farFrom.length === 0 ? {} : { farFrom: farFrom.map(({ node }) => node) }),
      ...(reachedBy === null ? {} : { reachedBy }),
    };
  });
  return withOutage({ ...database, replicas });
}

function withOutage(database: DatabaseView): DatabaseView {
  const { state, leader } = tallyOf(database);
  const own = database.replicas.find(({ node }) => node === leader);
  if (state !== 'quorum' || own?.reachedBy?.length !== 0 || database.traits.forwardsWrites === true) return database;
  return { outage: { why: reachWords(database, own) }, ...database };
}

/** The packets between the servers of a database, as one of them receives them. */
export function peerTraffic(database: DatabaseView, { address }: Pick<Replica, 'address'>): Traffic {
  const own = hasVotes(database) ? /:(\d+)$/.exec(address ?? '')?.[1] : undefined;
  return { port: own === undefined ? database.ports?.peers : Number(own) };
}

/** The packets of its clients. */
export function clientTraffic({ ports }: DatabaseView, { lab }: KnownLinks): Traffic {
  return { port: ports?.clients, network: lab.networks.find(({ role }) => role === ports?.clientNetwork)?.role };
}

const entryOf = ({ lab }: KnownLinks) => lab.nodes.find(({ entry }) => entry === true)?.name;

/** @param through the node that passes the connection on, if there is one */
function isCutOnWay(links: KnownLinks, [a, b]: readonly [string, string], traffic: Traffic, through?: string): boolean {
  if (through === undefined) return links.isCut(a, b, traffic);
  return links.isCut(a, through, traffic) || links.isCut(through, b, traffic);
}

/** Backups connect to their source as clients do, so also through the entry. */
function areCut(database: DatabaseView, links: KnownLinks, a: Replica, b: Replica): boolean {
  const through = hasVotes(database) ? undefined : entryOf(links);
  return [a, b].some((one) => isCutOnWay(links, [a.node, b.node], peerTraffic(database, one), through));
}

function areFar(database: DatabaseView, links: KnownLinks, a: Replica, b: Replica): boolean {
  if (a.votes !== true || b.votes !== true) return false;
  const { electionTimer, traits } = database;
  const { roundTrip, loss } = links.between(a.node, b.node, peerTraffic(database, b));
  // Beyond the average wait of a candidate, most of its calls for votes are answered too late.
  const limit = electionTimer === null ? Infinity : electionTimer + (traits.electionSpread ?? electionTimer) / 2;
  return loss >= heavyLoss || roundTrip > limit;
}

/** The running nodes that reach a server. Null if all do. */
function clientsOf(database: DatabaseView, links: KnownLinks, server: string): readonly string[] | null {
  if (database.ports !== undefined && database.ports.clients === undefined) return null;
  const entry = entryOf(links);
  const traffic = clientTraffic(database, links);
  const all = links.lab.nodes
    .filter(({ name, state, cut }) => name !== server && name !== entry && state === 'running' && !cut)
    .map(({ name }) => name);
  const reaching = all.filter((name) => !isCutOnWay(links, [name, server], traffic, entry));
  const isBehindCut = entry !== undefined && links.isCut(entry, server, traffic);
  return reaching.length === all.length && !isBehindCut ? null : reaching;
}
