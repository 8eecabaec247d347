import { LabError } from '../../../shared/errors.ts';
import { hasVotes, type DatabaseView } from '../../../shared/model/database.ts';
import type { Warning } from '../../../shared/model/warning.ts';
import { peerTraffic } from '../../../shared/verdict/mark-links.ts';
import { tallyOf } from '../../../shared/verdict/quorum.ts';
import { addressOn } from '../../engines/nodes/addresses.ts';
import { readFile } from '../../engines/nodes/read-file.ts';
import type { NodeSockets } from '../../engines/nodes/node-sockets.ts';
import { ClientPath } from './client-path.ts';
import { withFollowersApart } from './followers-apart.ts';
import type { ObservedLab, Part } from './observed-lab.ts';
import type { Observations } from './observer.ts';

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

/** How the ways between the followers of a product are tried. */
export interface PeerCheck {
  readonly code: Warning['code'];
  /** A try costs so little that it can be made often. */
  readonly isCheap: boolean;
  /** @param sockets those of `way.from` @returns null if the way is open, or the try says nothing about it */
  whyBlocked(way: Way, sockets: NodeSockets): Promise<string | null>;
  /** Without this, all followers that vote take part. */
  includes?(node: string): boolean;
}

/** Begins a TCP handshake, which the server does not see. */
const knock: PeerCheck = {
  code: 'replica/half-connected',
  isCheap: true,
  whyBlocked: async ({ address }, sockets) => {
    const seconds = Math.ceil(knockSeconds * sockets.timeoutFactor);
    const said = await readFile(sockets, `knock:${address} ${seconds}`, (seconds + 3) * 1000).catch(ifSilent);
    return said === null || said.length === 0 ? null : `${address}: ${said.toString()}`;
  },
};

type Seen = Pick<Observations, 'databases' | 'warnings'>;

/**
 * Followers only talk to their leader, so their status shows a firewall between two of them late or never. It can keep
 * them from electing the next leader.
 * @returns a function for every `current()`, which adds what tries of these ways have shown
 */
export function probePeers(lab: ObservedLab, check = knock): <S extends Seen>(seen: S) => S {
  const probe = lab.add(new PeerProbe(lab, check));
  return (seen) => probe.judge(seen);
}

class PeerProbe implements Part {
  #paths: ReadonlyMap<string, ClientPath> = new Map();
  #closed = false;

  constructor(
    private readonly lab: ObservedLab,
    private readonly check: PeerCheck,
  ) {}

  get waiting(): boolean {
    return [...this.#paths.values()].some(({ isOpen }) => isOpen);
  }

  close(): void {
    this.#closed = true;
    this.#follow([]);
  }

  judge<S extends Seen>(seen: S): S {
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
    const own = blocked.map((way) => warningOf(this.check.code, way));
    const isReplaced = (old: Warning) =>
      own.some((one) => one.code === old.code && one.node === old.node && one.database === old.database);
    return { ...seen, databases, warnings: [...seen.warnings.filter((old) => !isReplaced(old)), ...own] };
  }

  /** A server with a problem of its own, and a known fault of a link, have their warnings already. */
  #waysIn(database: DatabaseView): readonly Way[] {
    const { nodes, links } = this.lab;
    const { state, leader, voting } = tallyOf(database);
    if (!hasVotes(database) || state !== 'quorum' || leader === null) return [];
    const followers = database.replicas
      .filter(
        ({ node, cut, impaired }) => node !== leader && voting.includes(node) && cut !== true && impaired === undefined,
      )
      .filter(({ node }) => this.check.includes?.(node) !== false);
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
    const next = new Map<string, ClientPath>();
    const blocked = ways.flatMap((way) => {
      const key = `${way.database.id} ${way.from} ${way.address}`;
      const path = this.#paths.get(key) ?? this.#open(way);
      next.set(key, path);
      const why = path.result?.error?.message;
      return why === undefined ? [] : { ...way, why };
    });
    for (const [key, path] of this.#paths) if (!next.has(key)) path.close();
    this.#paths = next;
    return blocked;
  }

  #open(way: Way): ClientPath {
    const { lab, check } = this;
    const attempt = async (from: string) => {
      const why = await check.whyBlocked(way, lab.sockets(lab.nodes.named(from)?.id ?? ''));
      if (why !== null) throw new LabError('source/silent', why);
    };
    const pace = check.isCheap ? 'often' : 'rarely';
    return new ClientPath({ pace, clients: () => [way.from], attempt, now: lab.now, onChange: lab.changed });
  }
}

const warningOf = (code: Warning['code'], { database, from, to, why }: Way & { readonly why: string }): Warning => ({
  code,
  message: `${from} cannot connect to ${to} for ${database.short}, although both respond. The next election may need that.`,
  quote: { node: from, text: why },
  fix: 'The cause is not known. Look at the firewall, `ip rule` and `ip route` on both.',
  isCauseUnknown: true,
  node: from,
  peers: [to],
  database: database.id,
});

/** A node that cannot be asked says nothing about the way, and its own sources report it. */
function ifSilent(error: unknown): null {
  if (error instanceof LabError) return null;
  throw error;
}
