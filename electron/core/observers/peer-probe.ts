import { LabError } from '../../../shared/errors.ts';
import { hasElections } from '../../../shared/model/replication.ts';
import type { DatabaseView } from '../../../shared/model/database.ts';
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
   * @param sockets the sockets of the node `route.from`
   * @returns the error if the route is blocked; null if it is open, or the test was inconclusive
   */
  findBlockage(route: PeerRoute, sockets: NodeSockets): Promise<string | null>;
  /** Whether a node takes part. By default, all followers that vote do. */
  includesNode?(node: string): boolean;
}

/** The default check: begins a TCP handshake, which the server does not see. */
const handshakeCheck: PeerCheck = {
  code: 'replica/half-connected',
  isCheap: true,
  findBlockage: async ({ address }, sockets) => {
    const timeoutSeconds = Math.ceil(handshakeTimeoutSeconds * sockets.timeoutFactor);
    // The request has a longer timeout than the handshake, so that the node has time to report a failure.
    const requestTimeoutMs = (timeoutSeconds + 3) * 1000;
    // The `knock:` request makes the node try a handshake. The output is the error, and is empty on success.
    const output = await readNodeFile(sockets, `knock:${address} ${timeoutSeconds}`, requestTimeoutMs).catch(
      ignoreUnresponsive,
    );
    return output === null || output.length === 0 ? null : `${address}: ${output.toString()}`;
  },
};

type DatabaseObservations = Pick<Observations, 'databases' | 'warnings'>;

/**
 * Starts testing the connections between followers. A firewall between two followers can break the next election. Their
 * status shows it late or never, because followers only talk to their leader.
 * @returns a function that adds the results to the observations. Call it for each new set of observations
 */
export function probePeers(
  lab: ObservedLab,
  check = handshakeCheck,
): <S extends DatabaseObservations>(observations: S) => S {
  const probe = lab.addPart(new PeerProbe(lab, check));
  return (observations) => probe.annotate(observations);
}

/**
 * Runs one checker for each route, and reports the blocked routes. A checker is a `ClientPath`, which repeats a
 * connection attempt.
 */
class PeerProbe implements ObserverPart {
  #checkers: ReadonlyMap<string, ClientPath> = new Map();
  #isClosed = false;

  constructor(
    private readonly lab: ObservedLab,
    private readonly check: PeerCheck,
  ) {}

  get waiting(): boolean {
    return [...this.#checkers.values()].some(({ isPending }) => isPending);
  }

  close(): void {
    this.#isClosed = true;
    this.#updateCheckers([]);
  }

  /**
   * Updates the routes to test. For blocked routes, adds warnings and predictions of failed elections to the
   * observations.
   */
  annotate<S extends DatabaseObservations>(observations: S): S {
    const routes = this.#isClosed ? [] : observations.databases.flatMap((database) => this.#listRoutes(database));
    const blockedRoutes = this.#updateCheckers(routes);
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
    const isReplaced = (oldWarning: Warning) =>
      newWarnings.some(
        ({ code, node, database }) =>
          code === oldWarning.code && node === oldWarning.node && database === oldWarning.database,
      );
    return {
      ...observations,
      databases,
      warnings: [...observations.warnings.filter((oldWarning) => !isReplaced(oldWarning)), ...newWarnings],
    };
  }

  /**
   * Lists the routes to test. Impaired servers and links with known faults are left out, because they have warnings
   * already.
   */
  #listRoutes(database: DatabaseView): readonly PeerRoute[] {
    const { nodes, links } = this.lab;
    const { state, leader, voting: voters } = getTally(database);
    if (!hasElections(database) || state !== 'quorum' || leader === null) return [];
    const followers = database.replicas
      .filter(
        ({ node, cut, impaired }) => node !== leader && voters.includes(node) && cut !== true && impaired === undefined,
      )
      .filter(({ node }) => this.check.includesNode?.(node) !== false);
    return followers.flatMap((replica) => {
      const { node: to } = replica;
      const { port } = getPeerTraffic(database, replica);
      const host = findNodeAddress(nodes.findByName(to), links.mainNetworkRole ?? 'mgmt');
      if (port === undefined || host === null) return [];
      return followers.flatMap(({ node: from }) => {
        const { loss, roundTripMs } = links.getQuality(from, to, { port });
        const hasLinkFault = loss > 0 || roundTripMs > 0;
        return from === to || hasLinkFault ? [] : { database, from, to, address: `${host}:${port}` };
      });
    });
  }

  /** Tests exactly these routes from now on. @returns those that are blocked */
  #updateCheckers(routes: readonly PeerRoute[]): readonly (PeerRoute & { readonly errorMessage: string })[] {
    const currentCheckers = new Map<string, ClientPath>();
    const blockedRoutes = routes.flatMap((route) => {
      const key = `${route.database.id} ${route.from} ${route.address}`;
      const checker = this.#checkers.get(key) ?? this.#startChecker(route);
      currentCheckers.set(key, checker);
      const why = checker.result?.error?.message;
      return why === undefined ? [] : { ...route, errorMessage: why };
    });
    for (const [key, checker] of this.#checkers) if (!currentCheckers.has(key)) checker.close();
    this.#checkers = currentCheckers;
    return blockedRoutes;
  }

  /**
   * Starts the periodic check of a route. A blockage is thrown as an error, which `ClientPath` counts as a failed
   * attempt.
   */
  #startChecker(route: PeerRoute): ClientPath {
    const { lab, check } = this;
    const attempt = async (from: string) => {
      const nodeId = lab.nodes.findByName(from)?.id ?? '';
      const blockage = await check.findBlockage(route, lab.getSockets(nodeId));
      if (blockage !== null) throw new LabError('source/silent', blockage);
    };
    const frequency = check.isCheap ? 'often' : 'rarely';
    return new ClientPath({
      frequency,
      listClients: () => [route.from],
      connectFrom: attempt,
      now: lab.now,
      pace: lab.pace,
      onChange: lab.reportChange,
    });
  }
}

const buildWarning = (
  code: Warning['code'],
  { database, from, to, errorMessage }: PeerRoute & { readonly errorMessage: string },
): Warning => ({
  code,
  message: `${from} cannot connect to ${to} for ${database.short}, although both respond. The next election may need that.`,
  quote: { node: from, text: errorMessage },
  fix: 'The cause is not known. Look at the firewall, `ip rule` and `ip route` on both.',
  isCauseUnknown: true,
  node: from,
  peers: [to],
  database: database.id,
});

/**
 * Ignores the error of an unresponsive node. The error says nothing about the route, and the node's own sources report
 * it.
 */
function ignoreUnresponsive(error: unknown): null {
  if (error instanceof LabError) return null;
  throw error;
}
