import type { EntitiesView, Observed } from '../../../../shared/model/lab.ts';
import { quorumOf } from '../../../../shared/verdict/quorum.ts';
import type { FoundNode } from '../../../engines/engine.ts';
import { detachedAddresses, labelledAddresses } from '../../../nodes/addresses.ts';
import { Leaderless } from '../../../observe/leaderless.ts';
import { NodeSockets } from '../../../nodes/node-sockets.ts';
import type { Observations, ObserveContext, Observer } from '../../../observe/observer.ts';
import { askDaemon } from './ask-daemon.ts';
import { assess, type Assessment } from './assessment.ts';
import { clusterConfig } from './cluster-config.ts';
import { ClusterSource } from './cluster-source.ts';
import { memberView } from './cluster-members.ts';
import { DaemonSource } from './daemon-source.ts';
import { leads, nodeAt, leaderServerList, type Server } from './database-view.ts';
import { onNodes, readEntities } from './entities.ts';
import { LastingOrInitial } from './lasting-or-initial.ts';
import type { LxdSources } from './sources.ts';
import type { Row } from './sql-results.ts';
import { StuckMembers } from './stuck-members.ts';
import { UnreachablePeers } from './unreachable-peers.ts';
import { LxdWarnings } from './warnings.ts';
import { dqlite } from '../traits.ts';

/** A node from one start to the next, with its sources. */
interface Open {
  readonly node: FoundNode;
  readonly sockets: NodeSockets;
  readonly daemon: DaemonSource;
}

/** Observes a lab with LXD or Incus: the daemon and dqlite server of each node, and through one of them the whole cluster. */
export function observeLxd(context: ObserveContext, sources: LxdSources): Observer {
  return new LxdObserver(context, sources);
}

class LxdObserver implements Observer {
  #nodes: readonly FoundNode[] = [];
  readonly #open = new Map<string, Open>();
  /** Nodes that were already running at the first look. Only these may need time for their first response. */
  #firstLook: Set<string> | null = null;
  readonly #cluster: ClusterSource;
  readonly #unreachable = new UnreachablePeers(() => this.#changed());
  readonly #stuck = new StuckMembers<DaemonSource>({
    now: () => this.context.now(),
    ask: ({ sockets }, timeout) => askDaemon(sockets, this.sources.socket, { path: '/1.0/projects', timeout }),
    onChange: () => this.#changed(),
  });
  readonly #warnings = new LxdWarnings(() => this.#changed());
  readonly #lasting = new LastingOrInitial(() => this.#changed());
  /** The leader and the members that could be asked when the cluster was last asked because of them. */
  #askedFor = '';
  readonly #leaderless = new Leaderless();
  #isUpdating = false;
  #closed = false;

  constructor(
    private readonly context: ObserveContext,
    private readonly sources: LxdSources,
  ) {
    const { now } = context;
    this.#cluster = new ClusterSource({
      sources,
      now,
      members: () => this.#answeringMembers().filter(({ serves }) => serves),
      steadyMembers: () => this.#answeringMembers().filter(({ dqlite }) => dqlite?.steady === true),
      onChange: () => this.#changed(),
    });
  }

  nodes(nodes: readonly FoundNode[]): void {
    this.#nodes = nodes;
    this.#firstLook ??= new Set(nodes.filter((node) => node.state === 'running').map((node) => node.node));
    // Reported as one change, because a view in between would show the node in two states at once.
    this.#isUpdating = true;
    for (const [name, open] of this.#open) {
      const next = nodes.find((node) => node.node === name);
      // An engine that does not respond says nothing about its nodes. Their sources stay open, and end by themselves if the nodes are gone.
      if (next?.state === 'unreachable') continue;
      const runs = next?.state === 'running' || next?.state === 'paused';
      const isSame = next?.id === open.node.id && (next.since === null || next.since === open.node.since);
      if (!runs || !isSame) this.#shut(open);
      if (next === undefined || (runs && !isSame)) this.#open.delete(name);
    }
    for (const node of nodes) {
      if (node.state !== 'running' && node.state !== 'paused') continue;
      const open = this.#open.get(node.node) ?? this.#begin(node);
      open.daemon.freeze(node.state === 'paused');
    }
    this.#isUpdating = false;
    this.#changed();
  }

  current(): Observations {
    return this.#build();
  }

  settled(): boolean {
    const running = this.#nodes.filter((node) => node.state === 'running');
    return (
      running.every(({ node }) => this.#open.get(node)?.daemon.settled !== false) &&
      // A member that has just reported a leader is about to be asked for more.
      this.#answeringMembers().every(({ dqlite }) => dqlite === null || dqlite.leader === null || dqlite.steady) &&
      this.#cluster.members.settled &&
      this.#cluster.contents.settled
    );
  }

  awaitsWarnings(): boolean {
    return this.#warnings.waiting || this.#lasting.waiting || this.#stuck.isAsking;
  }

  close(): void {
    this.#closed = true;
    this.#cluster.close();
    this.#unreachable.close();
    this.#stuck.follow([]);
    this.#warnings.close();
    this.#lasting.close();
    for (const open of this.#open.values()) this.#shut(open);
  }

  #begin(node: FoundNode): Open {
    const { engine, now } = this.context;
    const sockets = new NodeSockets(engine, node.id);
    sockets.patience = node.timeoutFactor ?? 1;
    const daemon = new DaemonSource({
      engine,
      sockets,
      sources: this.sources,
      nodeId: node.id,
      since: node.since,
      addresses: [...labelledAddresses(node).values()],
      node: node.node,
      now,
      onChange: () => this.#changed(),
      onEvent: (action) => this.#cluster.event(action),
    });
    const open = { node, sockets, daemon };
    this.#open.set(node.node, open);
    return open;
  }

  #shut({ node, sockets, daemon }: Open): void {
    this.#firstLook?.delete(node.node);
    daemon.close();
    sockets.close();
  }

  #changed(): void {
    if (this.#closed || this.#isUpdating) return;
    const { leader } = quorumOf(this.#assess(this.#servers()).reported);
    this.#leaderless.see(leader !== null, this.context.now());
    this.#unreachable.follow(leader === null ? null : (this.#open.get(leader)?.sockets ?? null));
    const followers = this.#answeringMembers().filter(({ serves, dqlite }) => serves && dqlite?.steady === true);
    this.#stuck.follow(leader !== null && this.#hanging().length > 0 ? followers : []);
    const members = this.#answeringMembers().map(
      ({ node, dqlite, serves }) => `${node}${serves ? '' : '-'}${dqlite?.steady === true ? '' : '?'}`,
    );
    const askedFor = [leader ?? '', ...members].join(' ');
    if (askedFor !== this.#askedFor) {
      this.#askedFor = askedFor;
      this.#cluster.members.now();
      this.#cluster.contents.now();
    }
    this.context.onChange();
  }

  /**
   * Members whose daemon responds, the best source first. The leader is better than others, because it gets every heartbeat. Disconnected members,
   * and those that serve no requests yet, are only used if there is no other.
   */
  #answeringMembers(): readonly DaemonSource[] {
    const all = this.#nodes.flatMap((node) => {
      const daemon = this.#answering(node);
      if (daemon === null || daemon.self === null) return [];
      const isCut = detachedAddresses(node).length > 0;
      return [{ daemon, rank: (daemon.serves ? 0 : 4) + (isCut ? 2 : 0) + (leads(daemon) ? 0 : 1) }];
    });
    return all.toSorted((a, b) => a.rank - b.rank).map(({ daemon }) => daemon);
  }

  /** Nodes that keep their connections open without responding. */
  #hanging(): readonly string[] {
    const hangs = ({ node, state }: FoundNode) => {
      const daemon = this.#open.get(node)?.daemon;
      return (
        state === 'paused' || (state === 'running' && daemon?.answers === false && !daemon.absent && !daemon.asking)
      );
    };
    return this.#nodes.filter(hangs).map(({ node }) => node);
  }

  /** The daemon of a node; null if it does not respond. */
  #answering(node: FoundNode): DaemonSource | null {
    const daemon = this.#open.get(node.node)?.daemon;
    return node.state === 'running' && daemon?.answers === true ? daemon : null;
  }

  #api(node: FoundNode): Observed {
    const daemon = this.#open.get(node.node)?.daemon;
    const asking = node.state === 'running' && this.#firstLook?.has(node.node) === true && daemon?.asking === true;
    // The database is asked more often, so it notices first that the daemon hangs. It cannot be asked on a disconnected node.
    const hangs = daemon?.databaseAnswers === false && detachedAddresses(node).length === 0;
    return {
      source: this.sources.service,
      observedAt: daemon?.servedAt ?? null,
      answers: this.#answering(node)?.serves === true && !hangs,
      ...(asking ? { asking: true as const } : {}),
    };
  }

  #servers(): readonly Server[] {
    return this.#nodes.map((node) => {
      const daemon = this.#open.get(node.node)?.daemon ?? null;
      return { node, api: this.#api(node), daemon };
    });
  }

  /** Rows of the table `nodes`; null while unknown. */
  #rows(): readonly Row[] | null {
    const { value, observed } = this.#cluster.contents;
    return observed.answers ? (value?.rows.nodes ?? null) : null;
  }

  #assess(servers: readonly Server[]): Assessment {
    const { members } = this.#cluster;
    const since = this.#leaderless.since;
    return assess({
      lab: this.context.request.name,
      config: clusterConfig(this.#cluster.contents.value?.rows.config ?? []),
      product: this.sources.product,
      about: {
        ...this.sources.database,
        ...dqlite,
        electionTimer: null,
        ...(since === null ? {} : { leaderlessSince: since }),
      },
      servers,
      rows: this.#rows(),
      members: members.observed.answers ? members.value : null,
      unreachable: this.#unreachable.peers,
      lasting: this.#lasting,
      now: this.context.now(),
    });
  }

  #build(): Observations {
    const servers = this.#servers();
    const { reported, impairments, upgrade, database } = this.#assess(servers);
    const { members, contents } = this.#cluster;
    const rows = contents.value?.rows ?? null;
    const nodeWith = (address: string) => nodeAt(servers, address);
    const answers = new Map(servers.map(({ node, api }) => [node.node, api] as const));
    const running = servers.filter(({ api }) => api.answers).map(({ node }) => node.node);
    const forms = this.context.request.settings['form'] !== false;
    const raft = leaderServerList(servers);
    const about = {
      observed: members.observed,
      raft: raft ?? this.#answeringMembers()[0]?.raft ?? [],
      rows: rows?.nodes ?? [],
      waiting: upgrade?.waiting ?? [],
      sound: reported.replicas
        .filter(({ node, cut }) => running.includes(node) && cut !== true && !impairments.has(node))
        .map(({ node }) => node),
      nodeAt: nodeWith,
    };
    const entities: EntitiesView | null =
      rows === null
        ? null
        : {
            ...contents.observed,
            entities: onNodes(
              readEntities(rows, contents.value?.statuses ?? {}, this.sources.client),
              rows.nodes,
              nodeWith,
            ),
          };
    return {
      ...(rows === null ? {} : { config: clusterConfig(rows.config) }),
      databases: [database],
      members: (members.value ?? []).map((member) => memberView(member, about)),
      tunnels: [],
      logical: null,
      entities,
      services: new Map(running.map((node) => [node, [this.sources.service]])),
      answers,
      warnings: this.#warnings.of({
        lab: this.context.request.name,
        sources: this.sources,
        database: reported,
        impairments,
        upgrade,
        now: this.context.now(),
        raft,
        rows: this.#rows(),
        members: members.observed.answers ? (members.value ?? []) : null,
        nodeAt: nodeWith,
        stuck: { nodes: this.#stuck.nodes.map(({ node }) => node), hanging: this.#hanging() },
        running: forms ? running : [],
      }),
    };
  }
}
