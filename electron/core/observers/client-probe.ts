import type { LabError } from '../../../shared/errors.ts';
import type { DatabaseView } from '../../../shared/model/database.ts';
import type { Replica } from '../../../shared/model/replica.ts';
import type { Warning } from '../../../shared/model/warning.ts';
import type { Quote } from '../../../shared/model/quote.ts';
import { isSilent, isStatusInDoubt } from '../../../shared/verdict/client-result.ts';
import { listServingMembers } from '../../../shared/verdict/votes.ts';
import { withLinkFaultEffects } from '../../../shared/verdict/mark-links.ts';
import { getQuorum } from '../../../shared/verdict/quorum.ts';
import type { Advice } from '../../../shared/verdict/remedy.ts';
import type { NodeSockets } from '../../engines/nodes/node-sockets.ts';
import { ClientPath } from './client-path.ts';
import type { WatchedNode } from './node-sources.ts';
import type { ObservedLab, ObserverPart } from './observed-lab.ts';

/**
 * The timeout of one attempt. It is generous because a login takes several round trips, and a slow link is not a broken
 * one.
 */
const attemptTimeoutMs = 8000;

/**
 * The timeout of a fallback attempt, to which the delay of slow links is added for each of `roundTrips`. It is short,
 * so that a single inspection has the result after it has already waited for the status.
 */
const fallbackTimeout = { baseMs: 3000, roundTrips: 10 };

/**
 * A server, and an address by which clients reach that server. In this file, a client is named by the node that it runs
 * on.
 */
export interface ClientTarget {
  readonly node: string;
  /** E.g. `tcp:172.28.31.11:6641`. */
  readonly address: string;
  /** True if the server currently accepts writes. */
  readonly acceptsWrites: boolean;
  /** Set if this is not the server's usual address: the nodes whose clients are configured with it. */
  readonly clientsWithThisAddress?: readonly string[];
  /** Set if this target tests one client's own login: that client. See {@link ClientProbe.hasLoginPerClient}. */
  readonly loginOwnerNode?: string;
  /** Set if the servers' status leaves open who accepts writes, so that a write is tried on each one that might. */
  readonly isFallback?: true;
}

/** One attempt of a client to connect to a server. */
export interface ClientAttempt extends ClientTarget {
  readonly clientNode: string;
  /** Opens connections from the client's node. */
  readonly sockets: NodeSockets;
  /** Milliseconds for the whole attempt. */
  readonly timeout: number;
}

/** An attempt that failed. */
export interface ClientFailure extends ClientTarget {
  /** The error that `attempt` threw. */
  readonly error: LabError;
  readonly quote: Quote;
}

/**
 * How a recipe connects to its product as real clients do: from another node, over the network, with their login and
 * certificates. This finds faults that the servers' own status does not show.
 */
export interface ClientProbe {
  /**
   * Returns the address by which clients reach this server. Null if they do not connect to it in this role, or not yet.
   */
  getAddress(replica: Replica, isLeader: boolean): string | null;
  /**
   * Returns the address that the client on a node is configured with, if that differs from `getAddress`. Such clients
   * are tried separately, but only with the server that accepts writes.
   */
  getConfiguredAddress?(clientNode: string, target: ClientTarget): string | undefined;
  /**
   * Set if the client on each node has its own login or certificate, so one that works says nothing about the others.
   */
  readonly hasLoginPerClient?: boolean;
  /** Set if the probe of another database already tries each of these logins. */
  readonly areLoginsTestedElsewhere?: boolean;
  /** Set if `attempt` also succeeds on a server without a quorum, so that a success cannot replace its status. */
  readonly succeedsWithoutQuorum?: boolean;
  /**
   * Opens a new connection, since an old connection outlives a changed password, rule or certificate. If the server
   * accepts writes, also tries a write without committing it. A successful attempt must leave nothing in data, indexes
   * or logs.
   * @throws LabError 'source/unreadable' with the server's own message if it refuses, 'source/silent' if it is not
   *   reached
   */
  attempt(attempt: ClientAttempt): Promise<void>;
  /** Returns the advice for a failure; see `explainError` in `recipes/causes.ts`. */
  explainFailure(failure: ClientFailure): Advice;
  /** Whether a node has what a client needs, e.g. certificates. By default, all nodes with a replica do. */
  canRunOn?(node: string): boolean;
  /** Whether the client on a node has the credentials that this server asks for. By default, it has. */
  hasCredentials?(clientNode: string, server: Replica): boolean;
}

export interface ProbedDatabase {
  /** The database, with `clientCheck`, `outage` and each replica's `refusesClients` filled in. */
  readonly database: DatabaseView;
  readonly warnings: readonly Warning[];
}

/**
 * Starts checking that clients can connect to each working server of a database.
 * @returns a function for the observer to call whenever it builds a view, in its `current()`. The function takes the
 *   database as its servers report it, and adds the clients' results
 */
export function probeClients(lab: ObservedLab, probe: ClientProbe): (database: DatabaseView) => ProbedDatabase {
  const paths = lab.addPart(new ClientPaths(lab, probe));
  return (database) => paths.annotate(withLinkFaultEffects(database, lab.links));
}

interface ProbedPath {
  readonly target: ClientTarget;
  readonly path: ClientPath;
}

/**
 * Checks whether clients can connect to the servers of one database, and turns failures into warnings and outages. A
 * path ({@link ClientPath}) is the periodic connection check of one target. There are three kinds of target:
 * - usual: a server at the address that `ClientProbe.getAddress` returns;
 * - configured: a server at another address, with which some clients are configured;
 * - login: a server at its usual address, tried by one client with its own login.
 *
 * Usual and configured targets are *shared*: one client that gets through stands for all their clients. While the
 * servers' status is in doubt, *fallback* targets replace all of these.
 */
class ClientPaths implements ObserverPart {
  #paths: ReadonlyMap<string, ClientPath> = new Map();
  #targets: ReadonlyMap<string, ClientTarget> = new Map();
  #nodes: readonly WatchedNode[] = [];
  #replicaNodes: readonly string[] = [];
  #replicas: readonly Replica[] = [];
  #leader: string | null = null;
  #haveWritesEverWorked = false;
  #isClosed = false;

  constructor(
    private readonly lab: ObservedLab,
    private readonly probe: ClientProbe,
  ) {}

  get waiting(): boolean {
    // One fallback that works is the result, whatever the others find.
    const hasResult = [...this.#paths].some(([key, path]) => this.#targets.get(key)?.isFallback && isWorking(path));
    return !hasResult && [...this.#paths.values()].some(({ isPending }) => isPending);
  }

  follow(nodes: readonly WatchedNode[]): void {
    this.#nodes = nodes;
  }

  close(): void {
    this.#isClosed = true;
    for (const path of this.#paths.values()) path.close();
  }

  /**
   * Updates the set of paths for a database, and adds their latest results to the database:
   * - `refusesClients`, on each server that no client gets through to;
   * - `clientCheck`, the result for the *write path*, which leads to the server that clients would write to;
   * - `outage`, if no client gets through to that server. The outage is `initial` if writes have never worked.
   */
  annotate(database: DatabaseView): ProbedDatabase {
    this.#replicas = database.replicas;
    this.#replicaNodes = database.replicas
      .filter(({ kind, foreign }) => kind !== 'none' && foreign !== true)
      // A silent node may not have joined yet, and then has no client's credentials.
      .filter(({ kind, role }) => this.lab.isFormed || kind !== 'unknown' || role !== null)
      .map(({ node }) => node);
    if (!this.#isClosed && database.outage === undefined && isStatusInDoubt(database)) return this.#fallBack(database);
    const allPaths = this.#updatePaths(this.#isClosed ? [] : this.#listTargets(database));
    // A follower that has forwarded writes to the old leader may still be waiting for it.
    const { leader } = getQuorum(database);
    if (leader !== this.#leader && database.traits.forwardsWrites === true)
      for (const { path } of allPaths) if (path.result !== null) path.checkNow();
    this.#leader = leader;
    const sharedPaths = allPaths.filter(({ target }) => !isLoginTarget(target));
    const writePath = chooseWritePath(sharedPaths, database);
    this.#haveWritesEverWorked ||= writePath !== undefined && isWorking(writePath.path);
    const replicas = database.replicas.map((replica) => {
      const failure = findServerFailure(sharedPaths, replica.node);
      return failure === undefined ? replica : { ...replica, refusesClients: describeFailure(failure) };
    });
    const writeFailure = findServerFailure(sharedPaths, writePath?.target.node);
    const failures = [...listFailures(sharedPaths), ...listLoginFailures(allPaths)];
    return {
      database: {
        ...database,
        replicas,
        ...(writePath === undefined ? this.#explainMissingCheck(database) : getClientCheckField(writePath)),
        ...this.#getOutageField(database, writeFailure),
      },
      warnings: failures.map((failure) => this.#buildWarning(database, failure)),
    };
  }

  /**
   * Lets clients decide what the status leaves open, by a write on each server that might accept it. One success shows
   * that the database works. If all fail, a database in an unknown state has an outage. Any other state already says
   * why they fail.
   */
  #fallBack(database: DatabaseView): ProbedDatabase {
    const candidates = database.replicas.filter(
      (replica) =>
        isSilent(replica) ||
        (replica.answers && replica.cut !== true && (replica.votes === true || replica.leads === true)),
    );
    const isStateUnknown = getQuorum(database).state === 'unknown';
    const trustsSuccess = this.probe.succeedsWithoutQuorum !== true;
    const paths = this.#updatePaths(
      (isStateUnknown || trustsSuccess ? candidates : []).flatMap((replica): readonly ClientTarget[] => {
        const { node } = replica;
        const address = this.probe.getAddress(replica, /* isLeader */ true);
        const hasClient = this.#listPreferredClients(node).length > 0;
        return address !== null && hasClient ? [{ node, address, acceptsWrites: true, isFallback: true }] : [];
      }),
    );
    const workingPath = paths.find(({ path }) => isWorking(path));
    if (workingPath !== undefined && trustsSuccess)
      return { database: { ...database, ...getClientCheckField(workingPath) }, warnings: [] };
    const failures = listFailures(paths);
    if (!isStateUnknown || failures.length < candidates.length) return { database, warnings: [] };
    // The error of a server that refuses says more than the silence of another.
    const failure = failures.find(({ error }) => isRefusal(error)) ?? failures[0];
    return {
      database: {
        ...database,
        ...getClientCheckField(paths.find(({ target }) => target.node === failure?.node)),
        ...this.#getOutageField(database, failure),
      },
      warnings: failure === undefined ? [] : [this.#buildWarning(database, failure)],
    };
  }

  #explainMissingCheck(database: DatabaseView): Pick<DatabaseView, 'whyNoClientCheck'> {
    const { state, leader } = getQuorum(database);
    if (state !== 'quorum' || leader === null || database.outage !== undefined || this.#isClosed) return {};
    const hasClient = this.#listPreferredClients(leader).length > 0;
    const reason = hasClient ? 'its address for clients is not known' : 'no node has what a client needs';
    return { whyNoClientCheck: `No client has tried ${database.title} on ${leader}, because ${reason}.` };
  }

  /** Returns the outage that a failure on the write path causes, unless the database already has an outage. */
  #getOutageField(database: DatabaseView, writeFailure: ClientFailure | undefined): Pick<DatabaseView, 'outage'> {
    if (writeFailure === undefined || database.outage !== undefined) return {};
    return { outage: { why: describeFailure(writeFailure), ...(this.#haveWritesEverWorked ? {} : { initial: true }) } };
  }

  /**
   * Lists the targets to probe, for the servers that are known to work: those that serve clients, are not cut, and are
   * not impaired followers. There are none without a single leader or during a known outage, because clients then fail
   * for a reason that is already shown.
   */
  #listTargets(database: DatabaseView): readonly ClientTarget[] {
    const { state, leader } = getQuorum(database);
    const servingMembers = listServingMembers(database, getQuorum(database));
    const hasTotalOutage = database.outage !== undefined && database.outage.partly !== true;
    if (state !== 'quorum' || hasTotalOutage) return [];
    return database.replicas.flatMap((replica) => {
      const { node, cut, impaired } = replica;
      const isLeader = node === leader;
      const isImpairedFollower = impaired !== undefined && !isLeader;
      if (!servingMembers.includes(node) || cut === true || isImpairedFollower) return [];
      const address = this.probe.getAddress(replica, isLeader);
      return address === null || this.#listPreferredClients(node).length === 0
        ? []
        : this.#expandTarget({ node, address, acceptsWrites: isLeader });
    });
  }

  /**
   * Returns one target for each address by which clients try to reach a server, and one for each login that is tried
   * separately.
   */
  #expandTarget(usualTarget: ClientTarget): readonly ClientTarget[] {
    const possibleClients = this.#listPossibleClients(usualTarget.node);
    const configuredAddresses = new Set(
      possibleClients.flatMap((clientNode) => this.#getConfiguredAddress(clientNode, usualTarget) ?? []),
    );
    const configuredTargets = [...configuredAddresses].map((address): ClientTarget => ({
      ...usualTarget,
      address,
      clientsWithThisAddress: possibleClients.filter(
        (clientNode) => this.#getConfiguredAddress(clientNode, usualTarget) === address,
      ),
    }));
    const { hasLoginPerClient = false, areLoginsTestedElsewhere = false } = this.probe;
    const loginTargets =
      usualTarget.acceptsWrites && hasLoginPerClient && !areLoginsTestedElsewhere
        ? possibleClients.map((clientNode) => ({ ...usualTarget, loginOwnerNode: clientNode }))
        : [];
    const isUsualAddressUsed = this.#listTargetClients(usualTarget).length > 0;
    return [...(isUsualAddressUsed ? [usualTarget] : []), ...configuredTargets, ...loginTargets];
  }

  #getConfiguredAddress(clientNode: string, target: ClientTarget): string | undefined {
    return target.acceptsWrites ? this.probe.getConfiguredAddress?.(clientNode, target) : undefined;
  }

  /**
   * Lists the clients that try a target. A usual target is tried by clients that are not configured with another
   * address.
   */
  #listTargetClients(target: ClientTarget): readonly string[] {
    if (target.loginOwnerNode !== undefined) return [target.loginOwnerNode];
    const usesAddress = (clientNode: string) =>
      target.clientsWithThisAddress?.includes(clientNode) ??
      this.#getConfiguredAddress(clientNode, target) === undefined;
    const preferredClients = this.#listPreferredClients(target.node).filter(usesAddress);
    return preferredClients.length > 0 ? preferredClients : this.#listPossibleClients(target.node).filter(usesAddress);
  }

  /**
   * Opens a path for each new target, and closes the paths that are no longer needed. A result is only valid until the
   * server's node restarts, the server changes its role, or the set of nodes that can reach it changes. These facts are
   * therefore part of a path's key, so that a change opens a new path.
   */
  #updatePaths(targets: readonly ClientTarget[]): readonly ProbedPath[] {
    const entries = targets.map((target) => {
      const { id: containerId, startedAt } = this.#nodes.find(({ name }) => name === target.node) ?? {};
      const hasOnlyLocalClient = this.#listPreferredClients(target.node).includes(target.node);
      // The key leaves out which clients are configured with the address: reconfiguring one of them must not reset the
      // result for the others.
      const { clientsWithThisAddress, ...targetIdentity } = target;
      const isConfiguredTarget = clientsWithThisAddress !== undefined;
      const reachingNodes = this.#getReachingNodes(target.node);
      const key = JSON.stringify([
        targetIdentity,
        isConfiguredTarget,
        containerId,
        startedAt,
        reachingNodes,
        hasOnlyLocalClient,
      ]);
      return { key, target, path: this.#paths.get(key) ?? this.#openPath(key, target) };
    });
    this.#targets = new Map(entries.map(({ key, target }) => [key, target]));
    const currentPaths = new Map(entries.map(({ key, path }) => [key, path]));
    for (const [key, path] of this.#paths) if (!currentPaths.has(key)) path.close();
    this.#paths = currentPaths;
    return entries;
  }

  /** Starts the periodic check of a target. */
  #openPath(key: string, target: ClientTarget): ClientPath {
    const { lab, probe } = this;
    const isUsualTarget = !isLoginTarget(target) && target.clientsWithThisAddress === undefined;
    const getSockets = (node: string) => lab.getSockets(lab.nodes.findByName(node)?.id ?? '');
    const isSilentNode = (node: string) => getSockets(node).clock?.silentSince != null;
    return new ClientPath({
      frequency: target.acceptsWrites && !isLoginTarget(target) ? 'often' : 'rarely',
      // A refusal may be due to one client's login, so the client on the server's own node then repeats the attempt.
      fallbackClient: probe.hasLoginPerClient === true && isUsualTarget ? target.node : undefined,
      listClients: () => this.#listTargetClients(this.#targets.get(key) ?? target).filter((one) => !isSilentNode(one)),
      isSilent: isSilentNode,
      connectFrom: (clientNode) => {
        const sockets = getSockets(clientNode);
        const timeoutMs = target.isFallback
          ? fallbackTimeout.baseMs + fallbackTimeout.roundTrips * lab.links.worstDelayMs
          : attemptTimeoutMs;
        return probe.attempt({ ...target, clientNode, sockets, timeout: timeoutMs * sockets.timeoutFactor });
      },
      now: lab.now,
      pace: lab.pace,
      onChange: lab.reportChange,
      // The same fault may keep clients from the other servers, whose next check can be 20 s away.
      onFirstFailure: () => this.#paths.forEach((path) => path.checkNow()),
    });
  }

  /**
   * Lists the clients to use for a server. Clients on other nodes are preferred, because a client on the server's own
   * node does not use the network. That local client is only used if there is no other client, and no link to the
   * server is cut.
   */
  #listPreferredClients(server: string): readonly string[] {
    const possibleClients = this.#listPossibleClients(server);
    const remoteClients = possibleClients.filter((name) => name !== server);
    const hasCutLink = this.#getReachingNodes(server) !== undefined;
    return remoteClients.length > 0 || hasCutLink ? remoteClients : possibleClients;
  }

  /**
   * Lists the nodes whose clients can try a server. Those behind a cut link are left out, since their result is known.
   */
  #listPossibleClients(server: string): readonly string[] {
    const reachingNodes = this.#getReachingNodes(server);
    const replica = this.#replicas.find(({ node }) => node === server);
    return this.#nodes
      .filter(({ state, disconnectedAddresses }) => state === 'running' && disconnectedAddresses.length === 0)
      .map(({ name }) => name)
      .filter((name) => this.probe.canRunOn?.(name) ?? this.#replicaNodes.includes(name))
      .filter((name) => replica === undefined || this.probe.hasCredentials?.(name, replica) !== false)
      .filter((name) => name === server || reachingNodes === undefined || reachingNodes.includes(name));
  }

  /** Returns the nodes that can still reach a server despite cut links. Undefined if no link to the server is cut. */
  #getReachingNodes(server: string): readonly string[] | undefined {
    return this.#replicas.find(({ node }) => node === server)?.reachedBy;
  }

  #buildWarning({ id, title, traits }: DatabaseView, failure: ClientFailure): Warning {
    const { node, address, acceptsWrites, error, quote } = failure;
    const refusedVerb = acceptsWrites || traits.forwardsWrites === true ? 'write to' : 'use';
    const verb = isRefusal(error) ? refusedVerb : 'reach';
    return {
      code: isRefusal(error) ? 'client/refused' : 'client/unreachable',
      message: `A client on ${quote.node} cannot ${verb} ${title} on ${node} (${address}).`,
      node,
      database: id,
      quote,
      subjects: [quote.node],
      ...this.probe.explainFailure(failure),
      // An `unfinished` warning is hidden while the cluster is being formed.
      ...(this.#haveWritesEverWorked ? {} : { unfinished: true }),
    };
  }
}

// A path without a result yet is neither working nor failing.
const isWorking = ({ result }: ClientPath): boolean => result?.error === null;
const isFailing = ({ result }: ClientPath): boolean => result !== null && result.error !== null;

const isLoginTarget = (target: ClientTarget): boolean => target.loginOwnerNode !== undefined;

const listFailures = (paths: readonly ProbedPath[]): readonly ClientFailure[] =>
  paths.flatMap(({ target, path: { result } }) =>
    result === null || result.error === null
      ? []
      : [{ ...target, error: result.error, quote: { node: result.clientNode, text: result.error.message } }],
  );

/** Lists the failures of single clients' logins. A login is only to blame if others get through to the same address. */
function listLoginFailures(paths: readonly ProbedPath[]): readonly ClientFailure[] {
  const worksForOthers = (address: string) =>
    paths.some(({ target, path }) => !isLoginTarget(target) && target.address === address && isWorking(path));
  return listFailures(paths.filter(({ target }) => isLoginTarget(target))).filter(({ address }) =>
    worksForOthers(address),
  );
}

/** Returns a server's failure, but only if attempts fail at each of its addresses. */
function findServerFailure(sharedPaths: readonly ProbedPath[], node: string | undefined): ClientFailure | undefined {
  const serverPaths = sharedPaths.filter(({ target }) => target.node === node);
  return serverPaths.every(({ path }) => isFailing(path)) ? listFailures(serverPaths)[0] : undefined;
}

/**
 * Chooses the path on which clients would write. The candidates lead to the leader, and then to the followers if these
 * forward writes to it. The first one that is not known to fail wins, or else the first of all.
 */
function chooseWritePath(sharedPaths: readonly ProbedPath[], { traits }: DatabaseView): ProbedPath | undefined {
  const candidates = sharedPaths
    .filter(({ target }) => target.acceptsWrites || traits.forwardsWrites === true)
    .toSorted((a, b) => Number(b.target.acceptsWrites) - Number(a.target.acceptsWrites));
  return candidates.find(({ path }) => !isFailing(path)) ?? candidates[0];
}

/** Returns the latest result of the write path, or an empty object while there is none. */
function getClientCheckField(writePath: ProbedPath | undefined): Pick<DatabaseView, 'clientCheck'> {
  const result = writePath?.path.result ?? null;
  if (writePath === undefined || result === null) return {};
  return { clientCheck: { from: result.clientNode, address: writePath.target.address, works: result.error === null } };
}

/** Whether the server was reached and refused the client; see {@link ClientProbe.attempt}. */
const isRefusal = (error: LabError): boolean => error.code === 'source/unreadable';

const describeFailure = ({ node, error }: ClientFailure): string =>
  isRefusal(error) ? `${node} refuses clients: ${error.message}` : `clients cannot reach ${node}`;
