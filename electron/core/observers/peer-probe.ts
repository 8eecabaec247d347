import { LabError } from '../../../shared/errors.ts';
import { hasVotes, type DatabaseView } from '../../../shared/model/database.ts';
import type { Warning } from '../../../shared/model/warning.ts';
import { getPeerTraffic } from '../../../shared/verdict/mark-links.ts';
import { getTally } from '../../../shared/verdict/quorum.ts';
import { findNodeAddress } from '../../engines/nodes/addresses.ts';
import { readNodeFile } from '../../engines/nodes/read-file.ts';
import type { NodeSockets } from '../../engines/nodes/node-sockets.ts';
import { ClientPath } from './client-path.ts';
import { withDisconnectedFollowers } from './disconnected-followers.ts';
import type { ObservedLab, ObserverPart } from './observed-lab.ts';
import type { Observations } from './observer.ts';

/** The timeout of a TCP handshake. A lost SYN is retransmitted after one second. */
const handshakeTimeoutSeconds = 2;

/** The route from one follower to the port on which another one receives vote requests. */
interface PeerRoute {
  readonly database: DatabaseView;
  readonly from: string;
  readonly to: string;
  /** E.g. `172.28.31.12:6643`. */
  readonly address: string;
}

/** How the routes between the followers of a product are tested. */
export interface PeerCheck {
  readonly code: Warning['code'];
  /** True if a test costs so little that it can run often. */
  readonly isCheap: boolean;
  /**
   * Tests a route.
   * @param sockets those of the node `route.from`
   * @returns the error if the route is blocked; null if it is open, or the test was inconclusive
   */
  findBlockage(route: PeerRoute, sockets: NodeSockets): Promise<string | null>;
  /** Whether a node takes part. By default, all followers that vote do. */
  includes?(node: string): boolean;
}

/** The default check: begins a TCP handshake, which the server does not see. */
const handshakeCheck: PeerCheck = {
  code: 'replica/half-connected',
  isCheap: true,
  findBlockage: async ({ address }, sockets) => {
    const seconds = Math.ceil(handshakeTimeoutSeconds * sockets.timeoutFactor);
    // The request has a longer timeout than the handshake, so that the node has time to report a failure.
    const requestTimeoutMs = (seconds + 3) * 1000;
    // The `knock:` request makes the node try a handshake. The output is the error, and is empty on success.
    const output = await readNodeFile(sockets, `knock:${address} ${seconds}`, requestTimeoutMs).catch(
      ignoreUnresponsive,
    );
    return output === null || output.length === 0 ? null : `${address}: ${output.toString()}`;
  },
};

type DatabaseObservations = Pick<Observations, 'databases' | 'warnings'>;

/**
 * Starts testing the connections between followers. Followers only talk to their leader, so their status shows a
 * firewall between two of them late or never, although it can keep them from electing the next leader.
 * @returns a function to call in every `current()`, which adds the results to the observations
 */
export function probePeers(
  lab: ObservedLab,
  check = handshakeCheck,
): <S extends DatabaseObservations>(observations: S) => S {
  const probe = lab.add(new PeerProbe(lab, check));
  return (observations) => probe.annotate(observations);
}

/** Keeps one `ClientPath` (a periodic connection check) for each route, and reports the blocked routes. */
class PeerProbe implements ObserverPart {
  #paths: ReadonlyMap<string, ClientPath> = new Map();
  #closed = false;

  constructor(
    private readonly lab: ObservedLab,
    private readonly check: PeerCheck,
  ) {}

  get waiting(): boolean {
    return [...this.#paths.values()].some(({ isPending }) => isPending);
  }

  close(): void {
    this.#closed = true;
    this.#updatePaths([]);
  }

  /**
   * Updates the routes to test. For blocked routes, adds warnings and predictions of failed elections to the
   * observations.
   */
  annotate<S extends DatabaseObservations>(observations: S): S {
    const blockedRoutes = this.#updatePaths(
      this.#closed ? [] : observations.databases.flatMap((one) => this.#listRoutes(one)),
    );
    if (blockedRoutes.length === 0) return observations;
    // Two followers count as disconnected even if only one direction is blocked. That is enough to break an election,
    // because a server may send its vote over the dead connection rather than the good one.
    const areDisconnected = (database: DatabaseView, a: string, b: string) =>
      blockedRoutes.some(
        (route) => route.database === database && [route.from, route.to].every((end) => end === a || end === b),
      );
    const databases = observations.databases.map((database) =>
      withDisconnectedFollowers(database, (a, b) => areDisconnected(database, a.node, b.node)),
    );
    const newWarnings = blockedRoutes.map((route) => buildWarning(this.check.code, route));
    const isReplaced = (old: Warning) =>
      newWarnings.some(
        ({ code, node, database }) => code === old.code && node === old.node && database === old.database,
      );
    return {
      ...observations,
      databases,
      warnings: [...observations.warnings.filter((old) => !isReplaced(old)), ...newWarnings],
    };
  }

  /**
   * Lists the routes to test. Impaired servers and links with known faults are left out, because they have warnings
   * already.
   */
  #listRoutes(database: DatabaseView): readonly PeerRoute[] {
    const { nodes, links } = this.lab;
    const { state, leader, voting } = getTally(database);
    if (!hasVotes(database) || state !== 'quorum' || leader === null) return [];
    const followers = database.replicas
      .filter(
        ({ node, cut, impaired }) => node !== leader && voting.includes(node) && cut !== true && impaired === undefined,
      )
      .filter(({ node }) => this.check.includes?.(node) !== false);
    return followers.flatMap((replica) => {
      const { node: to } = replica;
      const { port } = getPeerTraffic(database, replica);
      const host = findNodeAddress(nodes.findByName(to), links.mainNetwork ?? 'mgmt');
      if (port === undefined || host === null) return [];
      return followers.flatMap(({ node: from }) => {
        const { loss, roundTripMs } = links.getQuality(from, to, { port });
        const hasLinkFault = loss + roundTripMs > 0;
        return from === to || hasLinkFault ? [] : { database, from, to, address: `${host}:${port}` };
      });
    });
  }

  /** Tests exactly these routes from now on. @returns those that are blocked */
  #updatePaths(routes: readonly PeerRoute[]): readonly (PeerRoute & { readonly why: string })[] {
    const currentPaths = new Map<string, ClientPath>();
    const blockedRoutes = routes.flatMap((route) => {
      const key = `${route.database.id} ${route.from} ${route.address}`;
      const path = this.#paths.get(key) ?? this.#open(route);
      currentPaths.set(key, path);
      const why = path.result?.error?.message;
      return why === undefined ? [] : { ...route, why };
    });
    for (const [key, path] of this.#paths) if (!currentPaths.has(key)) path.close();
    this.#paths = currentPaths;
    return blockedRoutes;
  }

  /**
   * Starts the periodic check of a route. A blockage is thrown as an error, which `ClientPath` counts as a failed
   * attempt.
   */
  #open(route: PeerRoute): ClientPath {
    const { lab, check } = this;
    const attempt = async (from: string) => {
      const why = await check.findBlockage(route, lab.sockets(lab.nodes.findByName(from)?.id ?? ''));
      if (why !== null) throw new LabError('source/silent', why);
    };
    const frequency = check.isCheap ? 'often' : 'rarely';
    return new ClientPath({
      frequency,
      clients: () => [route.from],
      attempt,
      now: lab.now,
      onChange: lab.reportChange,
    });
  }
}

const buildWarning = (
  code: Warning['code'],
  { database, from, to, why }: PeerRoute & { readonly why: string },
): Warning => ({
  code,
  message: `${from} cannot connect to ${to} for ${database.short}, although both respond. The next election may need that.`,
  quote: { node: from, text: why },
  fix: 'The cause is not known. Look at the firewall, `ip rule` and `ip route` on both.',
  isCauseUnknown: true,
  node: from,
  peers: [to],
  database: database.id,
});

/**
 * Ignores the error of a node that does not respond. That says nothing about the route, and its own sources report it.
 */
function ignoreUnresponsive(error: unknown): null {
  if (error instanceof LabError) return null;
  throw error;
}
