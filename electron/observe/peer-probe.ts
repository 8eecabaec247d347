import { LabError } from '../../shared/errors.ts';
import { hasVotes, type DatabaseView } from '../../shared/model/database.ts';
import type { Warning } from '../../shared/model/lab.ts';
import { peerTraffic } from '../../shared/verdict/mark-links.ts';
import { tallyOf } from '../../shared/verdict/quorum.ts';
import { addressOn } from '../nodes/addresses.ts';
import { readFile } from '../nodes/read-file.ts';
import { withFollowersApart } from './followers-apart.ts';
import type { ObservedLab, Part } from './observed-lab.ts';
import type { Observations } from './observer.ts';
import { PolledSource } from './polled-source.ts';

/** Milliseconds between two knocks: usually, and while they fail. */
const paces = { calm: 5000, failing: 500 } as const;
/** For an answer. A lost SYN is sent again after one. */
const knockSeconds = 2;

/** The way from one follower to the port on which another one is asked for its vote. */
interface Way {
  readonly database: DatabaseView;
  readonly from: string;
  readonly to: string;
  /** E.g. `172.28.31.12:6643`. */
  readonly address: string;
}

/**
 * Followers only talk to their leader, so their status shows a firewall between two of them late or never. It can keep them from electing
 * the next leader.
 * @returns a function for every `current()`, which adds what tries of these ways have shown
 */
export function probePeers(lab: ObservedLab): (seen: Observations) => Observations {
  const probe = lab.add(new PeerProbe(lab));
  return (seen) => probe.judge(seen);
}

class PeerProbe implements Part {
  #knocks: ReadonlyMap<string, Knock> = new Map();
  #closed = false;

  constructor(private readonly lab: ObservedLab) {}

  get waiting(): boolean {
    return [...this.#knocks.values()].some(({ isUndecided }) => isUndecided);
  }

  close(): void {
    this.#closed = true;
    this.#follow([]);
  }

  judge(seen: Observations): Observations {
    const blocked = this.#follow(this.#closed ? [] : seen.databases.flatMap((one) => this.#waysIn(one)));
    if (blocked.length === 0) return seen;
    // A server that has a dead connection beside a good one can send its vote into either.
    const databases = seen.databases.map((one) =>
      withFollowersApart(one, (a, b) =>
        blocked.some(
          ({ database, from, to }) => database === one && [from, to].every((end) => end === a.node || end === b.node),
        ),
      ),
    );
    const own = blocked.map(warningOf);
    const isReplaced = (old: Warning) =>
      own.some((one) => one.code === old.code && one.node === old.node && one.database === old.database);
    return { ...seen, databases, warnings: [...seen.warnings.filter((old) => !isReplaced(old)), ...own] };
  }

  /** A server with a problem of its own, and a known fault of a link, have their warnings already. */
  #waysIn(database: DatabaseView): readonly Way[] {
    const { nodes, links } = this.lab;
    const { state, leader, voting } = tallyOf(database);
    if (!hasVotes(database) || state !== 'quorum' || leader === null) return [];
    const followers = database.replicas.filter(
      ({ node, cut, impaired }) => node !== leader && voting.includes(node) && cut !== true && impaired === undefined,
    );
    return followers.flatMap((replica) => {
      const { node: to } = replica;
      const { port } = peerTraffic(database, replica);
      const host = addressOn(nodes.named(to), links.mainNetwork ?? 'mgmt');
      if (port === undefined || host === null) return [];
      return followers.flatMap(({ node: from }) => {
        const { loss, roundTrip } = links.between(from, to, { port });
        return from === to || loss + roundTrip > 0 ? [] : { database, from, to, address: `${host}:${port}` };
      });
    });
  }

  /** Tries these ways from now on. @returns those that are blocked */
  #follow(ways: readonly Way[]): readonly (Way & { readonly why: string })[] {
    const next = new Map<string, Knock>();
    const blocked = ways.flatMap((way) => {
      const key = `${way.database.id} ${way.from} ${way.address}`;
      const knock = this.#knocks.get(key) ?? new Knock(this.lab, way);
      next.set(key, knock);
      return knock.why === null ? [] : { ...way, why: knock.why };
    });
    for (const [key, knock] of this.#knocks) if (!next.has(key)) knock.close();
    this.#knocks = next;
    return blocked;
  }
}

const warningOf = ({ database, from, to, address, why }: Way & { readonly why: string }): Warning => ({
  code: 'replica/half-connected',
  message: `${from} cannot connect to ${to} for ${database.short}, although both respond. The next election may need that.`,
  quote: { node: from, text: `${address}: ${why}` },
  fix: 'The cause is not known. Look at the firewall, `ip rule` and `ip route` on both.',
  isCauseUnknown: true,
  node: from,
  peers: [to],
  database: database.id,
});

/** One way, tried again and again. */
class Knock extends PolledSource {
  /** Null unless two tries in a row have failed. A single one can meet a node that is just being killed. */
  why: string | null = null;
  #hasFailed = false;

  constructor(
    private readonly lab: ObservedLab,
    private readonly way: Way,
  ) {
    super(lab.now);
    void this.poll();
  }

  get isUndecided(): boolean {
    return this.asking || (this.#hasFailed && this.why === null);
  }

  protected async ask(): Promise<void> {
    const { lab, way } = this;
    const sockets = lab.sockets(lab.nodes.named(way.from)?.id ?? '');
    const seconds = Math.ceil(knockSeconds * sockets.timeoutFactor);
    const said = await readFile(sockets, `knock:${way.address} ${seconds}`, (seconds + 3) * 1000).catch(ifSilent);
    const why = said === null || said.length === 0 ? null : said.toString();
    this.why = this.#hasFailed ? why : null;
    this.#hasFailed = why !== null;
  }

  protected asked(): void {
    if (this.isNews(this.why, this.#hasFailed)) this.lab.changed();
  }

  protected pause(): number {
    return this.#hasFailed ? paces.failing : paces.calm;
  }
}

/** A node that cannot be asked says nothing about the way, and its own sources report it. */
function ifSilent(error: unknown): null {
  if (error instanceof LabError) return null;
  throw error;
}
