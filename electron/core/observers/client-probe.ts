import type { LabError } from '../../../shared/errors.ts';
import type { DatabaseView, Replica } from '../../../shared/model/database.ts';
import type { Warning } from '../../../shared/model/warning.ts';
import type { Quote } from '../../../shared/model/quote.ts';
import { markLinks } from '../../../shared/verdict/mark-links.ts';
import { quorumOf } from '../../../shared/verdict/quorum.ts';
import type { Advice } from '../../../shared/verdict/remedy.ts';
import type { NodeSockets } from '../../engines/nodes/node-sockets.ts';
import { ClientPath } from './client-path.ts';
import type { WatchedNode } from './node-sources.ts';
import type { ObservedLab, Part } from './observed-lab.ts';

/** Milliseconds for an attempt. A login takes several round trips, and a slow link is not a broken one. */
const attemptLimit = 8000;

/** A server as clients reach it. */
export interface Target {
  readonly node: string;
  /** E.g. `tcp:172.28.31.11:6641`. */
  readonly address: string;
  /** It takes the writes now. */
  readonly writes: boolean;
  /** The clients that are configured with this address instead of the usual one. */
  readonly only?: readonly string[];
  /** The node whose client is tried by itself, see {@link ClientProbe.hasOwnLogin}. */
  readonly own?: string;
}

export interface Attempt extends Target {
  /** The node of the client. */
  readonly from: string;
  /** Those of `from`. */
  readonly sockets: NodeSockets;
  /** Milliseconds for the whole attempt. */
  readonly timeout: number;
}

export interface Failure extends Target {
  /** As `attempt` threw it. */
  readonly error: LabError;
  readonly quote: Quote;
}

/** How a product is asked as its clients do: from another node, over the network, with their login and certificates. */
export interface ClientProbe {
  /** The address by which clients reach this server. Null if they do not connect to it in this role, or not yet. */
  addressOf(replica: Replica, writes: boolean): string | null;
  /**
   * The address that the client on a node is configured with now, if that is not the one of `addressOf`. Such clients
   * are tried apart from the others, but only with the server that takes the writes.
   */
  configured?(from: string, target: Target): string | undefined;
  /**
   * The client on each node has a login or certificate that no server shares, so one that works says nothing about the
   * others.
   */
  readonly hasOwnLogin?: boolean;
  /** The probe of another database already tries each of these logins. */
  readonly sharesLogins?: boolean;
  /**
   * Opens a new connection, since an old one outlives a changed password, rule or certificate. If the server takes the
   * writes, tries one that is not committed. If this works, it must leave nothing in data, indexes or logs.
   * @throws LabError 'source/unreadable' with the server's own words if it refuses, 'source/silent' if it is not
   *   reached
   */
  attempt(attempt: Attempt): Promise<void>;
  /** See `explain` in `recipes/causes.ts`. */
  explain(failure: Failure): Advice;
  /** Whether a node has what a client needs, e.g. certificates. Without this, all nodes with a copy have. */
  canRunOn?(node: string): boolean;
}

export interface Probed {
  /** With `clientCheck`, `outage` and each `refusesClients`. */
  readonly database: DatabaseView;
  readonly warnings: readonly Warning[];
}

/**
 * Checks the way from clients to each working server of a database.
 * @returns a function for every `current()`: it takes the database as its servers report it, and adds what clients get
 */
export function probeClients(lab: ObservedLab, probe: ClientProbe): (database: DatabaseView) => Probed {
  const paths = lab.add(new ClientPaths(lab, probe));
  return (database) => paths.judge(markLinks(database, lab.links));
}

interface Followed {
  readonly target: Target;
  readonly path: ClientPath;
}

class ClientPaths implements Part {
  #paths: ReadonlyMap<string, ClientPath> = new Map();
  #targets: ReadonlyMap<string, Target> = new Map();
  #nodes: readonly WatchedNode[] = [];
  #withCopy: readonly string[] = [];
  #replicas: readonly Replica[] = [];
  #hasWorked = false;
  #closed = false;

  constructor(
    private readonly lab: ObservedLab,
    private readonly probe: ClientProbe,
  ) {}

  get waiting(): boolean {
    return [...this.#paths.values()].some(({ isOpen }) => isOpen);
  }

  follow(nodes: readonly WatchedNode[]): void {
    this.#nodes = nodes;
  }

  close(): void {
    this.#closed = true;
    for (const path of this.#paths.values()) path.close();
  }

  judge(database: DatabaseView): Probed {
    this.#replicas = database.replicas;
    this.#withCopy = database.replicas.filter(({ kind }) => kind !== 'none').map(({ node }) => node);
    const all = this.#follow(this.#closed ? [] : this.#targetsOf(database));
    const seen = all.filter(({ target }) => target.own === undefined);
    const failures = failuresOf(seen);
    // A single client is only to blame if the others get through.
    const single = failuresOf(all.filter(({ target }) => target.own !== undefined)).filter(({ address }) =>
      seen.some(({ target, path }) => target.address === address && path.result?.error === null),
    );
    const forwards = database.traits.forwardsWrites === true;
    const writers = seen
      .filter(({ target }) => target.writes || forwards)
      .toSorted((a, b) => Number(b.target.writes) - Number(a.target.writes));
    const writer = writers.find(({ path }) => path.result === null || path.result.error === null) ?? writers[0];
    const result = writer?.path.result ?? null;
    this.#hasWorked ||= result?.error === null;
    // A server only refuses clients if it does so at each of its addresses.
    const failureOf = (node: string | undefined) =>
      seen.every(({ target, path }) => target.node !== node || (path.result?.error ?? null) !== null)
        ? failures.find((one) => one.node === node)
        : undefined;
    const stopped = failureOf(writer?.target.node);
    const replicas = database.replicas.map((replica) => {
      const failure = failureOf(replica.node);
      return failure === undefined ? replica : { ...replica, refusesClients: sentenceOf(failure) };
    });
    return {
      database: {
        ...database,
        replicas,
        ...(writer === undefined || result === null
          ? {}
          : { clientCheck: { from: result.from, address: writer.target.address, works: result.error === null } }),
        ...(stopped === undefined || database.outage !== undefined
          ? {}
          : { outage: { why: sentenceOf(stopped), ...(this.#hasWorked ? {} : { initial: true }) } }),
      },
      warnings: [...failures, ...single].map((failure) => this.#warningOf(database, failure)),
    };
  }

  /** None while there is no single leader, or a known outage: clients fail then for a reason that is shown already. */
  #targetsOf(database: DatabaseView): readonly Target[] {
    const { state, leader, voting } = quorumOf(database);
    if (state !== 'quorum' || (database.outage !== undefined && database.outage.partly !== true)) return [];
    return database.replicas.flatMap((replica) => {
      const { node, cut, impaired } = replica;
      const writes = node === leader;
      if (!voting.includes(node) || cut === true || (impaired !== undefined && !writes)) return [];
      const address = this.probe.addressOf(replica, writes);
      return address === null || this.#clientsOf(node).length === 0 ? [] : this.#byAddress({ node, address, writes });
    });
  }

  /** One target for each address by which clients try to reach a server. */
  #byAddress(usual: Target): readonly Target[] {
    const able = this.#able(usual.node);
    const others = [...new Set(able.flatMap((from) => this.#configured(from, usual) ?? []))].map((address) => ({
      ...usual,
      address,
      only: able.filter((from) => this.#configured(from, usual) === address),
    }));
    const { hasOwnLogin = false, sharesLogins = false } = this.probe;
    const singles = usual.writes && hasOwnLogin && !sharesLogins ? able.map((own) => ({ ...usual, own })) : [];
    return [...(this.#clientsFor(usual).length > 0 ? [usual] : []), ...others, ...singles];
  }

  #configured(from: string, target: Target): string | undefined {
    return target.writes ? this.probe.configured?.(from, target) : undefined;
  }

  #clientsFor(target: Target): readonly string[] {
    if (target.own !== undefined) return [target.own];
    if (target.only !== undefined) return target.only;
    const isUsual = (from: string) => this.#configured(from, target) === undefined;
    const usual = this.#clientsOf(target.node).filter(isUsual);
    return usual.length > 0 ? usual : this.#able(target.node).filter(isUsual);
  }

  /** A result only holds for one start of a node in one role, and for the same cut links. */
  #follow(targets: readonly Target[]): readonly Followed[] {
    const seen = targets.map((target) => {
      const { id, since } = this.#nodes.find(({ name }) => name === target.node) ?? {};
      // At first, the server's own node may be the only one that has responded.
      const isLocal = this.#clientsOf(target.node).includes(target.node);
      // The repair of one client does not make a wrong address right for the others.
      const way = { ...target, only: target.only !== undefined };
      const key = JSON.stringify([way, id, since, this.#reachedBy(target.node), isLocal]);
      return { key, target, path: this.#paths.get(key) ?? this.#open(key, target) };
    });
    this.#targets = new Map(seen.map(({ key, target }) => [key, target]));
    const next = new Map(seen.map(({ key, path }) => [key, path]));
    for (const [key, path] of this.#paths) if (!next.has(key)) path.close();
    this.#paths = next;
    return seen;
  }

  #open(key: string, target: Target): ClientPath {
    const { lab, probe } = this;
    return new ClientPath({
      pace: target.writes && target.own === undefined ? 'often' : 'rarely',
      witness: probe.hasOwnLogin === true && (target.own ?? target.only) === undefined ? target.node : undefined,
      clients: () => this.#clientsFor(this.#targets.get(key) ?? target),
      attempt: (from) => {
        const sockets = lab.sockets(lab.nodes.named(from)?.id ?? '');
        return probe.attempt({ ...target, from, sockets, timeout: attemptLimit * sockets.timeoutFactor });
      },
      now: lab.now,
      onChange: lab.changed,
      // The same fault may keep clients from the other servers, whose turn can be 20 s away.
      onDoubt: () => this.#paths.forEach((path) => path.checkNow()),
    });
  }

  /** Other nodes if there are any, because the server's own node does not use the network. */
  #clientsOf(server: string): readonly string[] {
    const able = this.#able(server);
    const others = able.filter((name) => name !== server);
    return others.length > 0 || this.#reachedBy(server) !== undefined ? others : able;
  }

  /** The nodes whose clients can try a server. What a cut link does to one is known without trying. */
  #able(server: string): readonly string[] {
    const reachedBy = this.#reachedBy(server);
    return this.#nodes
      .filter(({ state, detached }) => state === 'running' && detached.length === 0)
      .map(({ name }) => name)
      .filter((name) => this.probe.canRunOn?.(name) ?? this.#withCopy.includes(name))
      .filter((name) => name === server || reachedBy?.includes(name) !== false);
  }

  #reachedBy(server: string): readonly string[] | undefined {
    return this.#replicas.find(({ node }) => node === server)?.reachedBy;
  }

  #warningOf({ id, title, traits }: DatabaseView, failure: Failure): Warning {
    const { node, address, writes, error, quote } = failure;
    const isRefusal = error.code === 'source/unreadable';
    const what = isRefusal && (writes || traits.forwardsWrites === true) ? 'write to' : isRefusal ? 'use' : 'reach';
    return {
      code: isRefusal ? 'client/refused' : 'client/unreachable',
      message: `A client on ${quote.node} cannot ${what} ${title} on ${node} (${address}).`,
      node,
      database: id,
      quote,
      ...this.probe.explain(failure),
      ...(this.#hasWorked ? {} : { unfinished: true }),
    };
  }
}

const failuresOf = (followed: readonly Followed[]): readonly Failure[] =>
  followed.flatMap(({ target, path: { result } }) =>
    result === null || result.error === null
      ? []
      : [{ ...target, error: result.error, quote: { node: result.from, text: result.error.message } }],
  );

const sentenceOf = ({ node, error }: Failure): string =>
  error.code === 'source/unreadable' ? `${node} refuses clients: ${error.message}` : `clients cannot reach ${node}`;
