import type { DatabaseView } from '../../../../shared/model/database.ts';
import type { ChassisView, Observed } from '../../../../shared/model/lab.ts';
import { quorumOf } from '../../../../shared/verdict/quorum.ts';
import type { FoundNode } from '../../../engines/engine.ts';
import { LabSockets } from '../../../nodes/lab-sockets.ts';
import { NodeSources, watchedNodes, type WatchedNode } from '../../../observe/node-sources.ts';
import type { Observations, ObserveContext, Observer } from '../../../observe/observer.ts';
import { ChassisWatch, type ChassisPaths } from './chassis/watch.ts';
import { DaemonSource, type Daemon } from './daemon-source.ts';
import type { OvnDatabase } from './ovsdb/database-server.ts';
import { DatabaseWatch } from './raft/database-watch.ts';
import { LabNodes } from '../../../observe/lab-nodes.ts';
import type { RespondingNode } from '../microovn/observe/member-status.ts';
import { MembersWatch } from '../microovn/observe/members-watch.ts';
import { memberTables, type Member } from '../microovn/observe/members.ts';
import { NetworkReader } from './network/reader.ts';
import { northboundTables, southboundTables } from './network/tables.ts';
import { SyncWarnings } from './sync/warnings.ts';
import { SyncWatch } from './sync/watch.ts';
import { TablesWatch, type ContentSource } from './network/tables-watch.ts';
import { UnjoinedSource } from '../microovn/observe/unjoined-source.ts';
import { DatabaseWarnings } from './raft/warnings.ts';

/** Where OVN's sources are in a node; the same in every node of a lab. */
export interface OvnSources {
  readonly databases: readonly OvnDatabase[];
  /** Path of the daemon's control socket if the database `cluster` has a table of members (our MicroOVN), else null. */
  readonly controlSocket: string | null;
  /** Null if the nodes are no chassis. */
  readonly chassis: ChassisPaths | null;
  /** Set if the databases are replicated by `--sync-from` instead of Raft. `promotedBy`: what makes one active, if the user does not. */
  readonly sync?: { readonly promotedBy?: string };
  /** Whether a node is set up as a chassis without database servers. */
  readonly isClient?: (node: string) => boolean;
  /** Daemons that can only be observed by their pid file. */
  readonly daemons?: readonly Daemon[];
}

/** One database over all nodes, however it is replicated. */
interface Watch {
  readonly database: OvnDatabase;
  readonly sources: readonly (ContentSource & {
    readonly settled: boolean;
    /** The server responds, or the node itself reports that there is none. */
    readonly nodeResponds: boolean;
  })[];
  nodes(nodes: readonly WatchedNode[]): void;
  view(): DatabaseView;
  asking(node: string): boolean;
  refresh(): void;
  close(): void;
}

/** Opens the sources of a lab with OVN: the databases and the switch of each node, and the contents of the replicated databases on one node. */
export function observeOvn(context: ObserveContext, sources: OvnSources): Observer {
  return new OvnObserver(context, sources);
}

class OvnObserver implements Observer {
  readonly #nodes = new LabNodes();
  readonly #databases: readonly Watch[];
  readonly #contents: ReadonlyMap<OvnDatabase['id'], TablesWatch>;
  readonly #network: NetworkReader;
  /** Null if the nodes are no chassis. */
  readonly #chassis: ChassisWatch | null;
  readonly #sockets: LabSockets;
  readonly #warnings: DatabaseWarnings;
  readonly #rafts: readonly DatabaseWatch[];
  readonly #syncs: readonly SyncWatch[];
  readonly #syncWarnings: SyncWarnings;
  readonly #daemons: readonly NodeSources<DaemonSource>[];
  /** Null if the product has no list of members. */
  readonly #members: MembersWatch | null;
  /** Null if the nodes start their servers without joining a cluster. */
  readonly #unjoined: NodeSources<UnjoinedSource> | null;
  #current: Observations | null = null;
  #isUpdating = false;
  #closed = false;

  constructor(
    private readonly context: ObserveContext,
    private readonly sources: OvnSources,
  ) {
    const { now, engine, request } = context;
    const { sync, chassis: paths, controlSocket } = sources;
    const sockets = (this.#sockets = new LabSockets(engine));
    const report = () => this.#report();
    const common = { sockets: (nodeId: string) => sockets.of(nodeId), now, onChange: () => this.#changed() };
    const nodeAt = (address: string) => this.#nodes.at(address);
    const surroundings = {
      nodeAt,
      nodeAnswers: (node: string) => this.#answers(node).answers,
      memberRole: (node: string) => this.#members?.roleOf(node) ?? null,
      isUnjoined: (node: string) => this.#isUnjoined(node),
    };
    this.#rafts =
      sync === undefined
        ? sources.databases.map((database) => new DatabaseWatch(database, { ...common, surroundings }))
        : [];
    this.#syncs =
      sync === undefined
        ? []
        : sources.databases.map((database) => new SyncWatch(database, { ...common, ...sync, nodeAt }));
    this.#databases = [...this.#rafts, ...this.#syncs];
    this.#chassis =
      paths === null ? null : new ChassisWatch({ ...common, lab: request.name, paths, nodes: this.#nodes, sockets });
    this.#daemons = (sources.daemons ?? []).map(
      (daemon) => new NodeSources(({ id }) => new DaemonSource(sockets.of(id), daemon, report)),
    );
    this.#unjoined =
      controlSocket === null
        ? null
        : new NodeSources(({ id, name }) => {
            const hasServers = () => this.#servers(name).answers;
            return new UnjoinedSource({
              sockets: sockets.of(id),
              path: controlSocket,
              hasServers,
              now,
              onChange: report,
            });
          });
    this.#warnings = new DatabaseWarnings({
      lab: request.name,
      serverOf: (id) => this.#database(id)?.database,
      onDue: report,
    });
    this.#syncWarnings = new SyncWarnings({
      lab: request.name,
      subjects: this.#syncs,
      northdOn: (node) => this.#runs('northd', node),
      onDue: report,
    });
    const follow = { nb: northboundTables, sb: southboundTables, cluster: memberTables } as const;
    this.#contents = new Map(
      sources.databases
        .filter(({ id }) => id !== 'cluster' || controlSocket !== null)
        .map(({ id, name }) => [id, new TablesWatch(name, follow[id], report)]),
    );
    const contentsOf = (id: 'nb' | 'sb') => ({
      watch: this.#contents.get(id) ?? new TablesWatch('', {}, report),
      socket: this.#database(id)?.database.socket ?? '',
    });
    this.#network = new NetworkReader(contentsOf('nb'), contentsOf('sb'), {
      nodeOf: (chassis) => this.#nodes.ofChassis(chassis),
      runs: (node) => this.#nodes.stateOf(node) === 'running',
      bfdOf: (node) => this.#chassis?.bfdOf(node) ?? null,
    });
    const table = this.#contents.get('cluster');
    const nodeToAsk = (names: ReadonlySet<string>) => this.#nodeToAsk(names);
    this.#members =
      controlSocket === null || table === undefined
        ? null
        : new MembersWatch({ table, controlSocket, nodeToAsk, onChange: report });
  }

  nodes(nodes: readonly FoundNode[]): void {
    this.#sockets.setPatience(nodes);
    this.#nodes.set(nodes);
    const watched = watchedNodes(nodes);
    // Reported as one change, since a view in between would show a node in two states at once.
    this.#isUpdating = true;
    for (const database of this.#databases) database.nodes(watched);
    for (const daemon of this.#daemons) daemon.set(watched);
    this.#chassis?.nodes(watched);
    this.#unjoined?.set(watched);
    for (const { name, state } of watched) this.#unjoined?.of(name)?.freeze(state === 'paused');
    this.#sockets.keep(nodes);
    this.#isUpdating = false;
    this.#changed();
  }

  current(): Observations {
    this.#current ??= this.#build();
    return this.#current;
  }

  settled(): boolean {
    const running = new Set(this.#nodes.all.filter(({ state }) => state === 'running').map(({ node }) => node));
    const isSettled = (source: { readonly node: string; readonly settled: boolean }) =>
      !running.has(source.node) || source.settled;
    const contents = [...this.#contents].every(
      ([id, tables]) => tables.loaded || !this.#database(id)?.sources.some((source) => source.monitors !== null),
    );
    return (
      this.#databases.every(({ sources }) => sources.every(isSettled)) &&
      this.#chassis?.switches.all.every(isSettled) !== false &&
      contents &&
      this.#syncs.every((sync) => sync.measured) &&
      this.#rafts.every((raft) => raft.isJudged) &&
      this.#daemons.every((daemon) => [...running].every((node) => daemon.of(node)?.asking !== true)) &&
      [...running].every((node) => this.#unjoined?.asking(node) !== true || this.#servers(node).answers) &&
      this.#members?.settled !== false
    );
  }

  awaitsWarnings(): boolean {
    return this.#warnings.waiting || this.#syncWarnings.waiting || this.#chassis?.waiting === true;
  }

  close(): void {
    this.#closed = true;
    this.#warnings.close();
    this.#syncWarnings.close();
    this.#members?.close();
    this.#unjoined?.close();
    for (const database of this.#databases) database.close();
    for (const daemon of this.#daemons) daemon.close();
    this.#chassis?.close();
    this.#sockets.close();
  }

  #database(id: string): Watch | undefined {
    return this.#databases.find(({ database }) => database.id === id);
  }

  /** Whether a daemon runs on a node; null while unknown, and if this daemon is not observed. */
  #runs(service: string, node: string): boolean | null {
    const state = this.#nodes.stateOf(node);
    if (this.#daemons.length > 0 && (state === 'stopped' || state === 'gone')) return false;
    const onNode = this.#daemons.flatMap((daemon) => daemon.of(node) ?? []);
    return onNode.find(({ daemon }) => daemon.service === service)?.runs ?? null;
  }

  /** A source changed, so it may be better to read the contents from another node. */
  #changed(): void {
    if (this.#closed || this.#isUpdating) return;
    for (const [id, tables] of this.#contents)
      tables.choose(this.#nodes.preferConnected(this.#database(id)?.sources ?? []));
    this.#report();
  }

  #report(): void {
    if (this.#closed) return;
    this.#current = null;
    for (const database of this.#databases) database.refresh();
    this.#members?.refresh(this.#nodes.all.map(({ node }) => `${node} ${this.#answers(node).answers}`));
    this.context.onChange();
  }

  #nodeToAsk(names: ReadonlySet<string>): RespondingNode | null {
    const responding = this.#nodes.all.filter((one) => names.has(one.node) && this.#answers(one.node).answers);
    const [node] = this.#nodes.preferConnected(responding);
    return node === undefined ? null : { name: node.node, sockets: this.#sockets.of(node.id) };
  }

  #isUnjoined(node: string): boolean {
    return this.#unjoined?.of(node)?.answers === true && !this.#servers(node).answers;
  }

  #answers(node: string): Observed {
    if (!this.#isUnjoined(node)) return this.#servers(node);
    return { source: 'microovnd', observedAt: this.#unjoined?.of(node)?.lastAnswerAt ?? null, answers: true };
  }

  /** Whether a database or the switch of a node responds. */
  #servers(name: string): Observed {
    const databases = this.#databases.flatMap(({ sources }) => sources.filter(({ node }) => node === name));
    const onNode = [...databases, ...[this.#chassis?.switches.of(name)].filter((source) => source !== undefined)];
    const at = Math.max(0, ...onNode.map((source) => source.lastAnswerAt ?? 0));
    const responds = onNode.some((source) => ('nodeResponds' in source ? source.nodeResponds : source.answers));
    return {
      source: 'ovsdb-server',
      observedAt: at === 0 ? null : at,
      answers: this.#nodes.stateOf(name) === 'running' && responds,
      ...(at === 0 && this.#databases.some((database) => database.asking(name)) ? { asking: true as const } : {}),
    };
  }

  #build(): Observations {
    const databases = this.#databases.map((database) => database.view());
    const members = this.#members?.all ?? [];
    const { logical, network } = this.#network.read(this.#nodes.all.map(({ node }) => node));
    const chassis = new Set(logical.chassis.map((view) => this.#nodes.ofChassis(view)));
    const southbound = databases.find(({ id }) => id === 'sb');
    const { tunnels = [], warnings = [] } =
      this.#chassis?.look({
        registered: chassis,
        southboundWorks: logical.sb.answers && southbound !== undefined && quorumOf(southbound).leader !== null,
        isEnabled: (node) => {
          const services = members.find(({ member }) => member.name === node)?.services ?? [];
          return this.#members === null || (services.includes('chassis') && services.includes('switch'));
        },
      }) ?? {};
    return {
      databases,
      members: members.map(({ member }) => member),
      // Without the Southbound, there is no reason to say that a chassis is missing.
      clients: this.#nodes.all
        .map(({ node }) => node)
        .filter(
          (node) =>
            this.sources.isClient?.(node) === true &&
            (chassis.has(node) || !logical.sb.answers || this.#nodes.stateOf(node) !== 'running'),
        ),
      tunnels,
      logical: { ...logical, chassis: logical.chassis.map((view) => this.#withConnection(view)) },
      network,
      entities: null,
      services: new Map(this.#nodes.all.map(({ node }) => [node, this.#services(node, databases, members, chassis)])),
      answers: new Map(this.#nodes.all.map(({ node }) => [node, this.#answers(node)])),
      warnings: [
        ...this.#warnings.of(databases, this.context.now()),
        ...this.#rafts.flatMap((raft) => raft.warnings()),
        ...this.#syncWarnings.of(this.context.now()),
        ...warnings,
      ],
    };
  }

  #withConnection(view: ChassisView): ChassisView {
    return this.#chassis?.isConnected(this.#nodes.ofChassis(view) ?? '') === true ? { ...view, connected: true } : view;
  }

  /** The services on the card of a node: those in the product's list if there is one, otherwise those that respond. */
  #services(
    node: string,
    databases: readonly DatabaseView[],
    members: readonly Member[],
    chassis: ReadonlySet<string | null>,
  ): readonly string[] {
    if (this.#members !== null) return members.find(({ member }) => member.name === node)?.services ?? [];
    const replicas = databases.flatMap((database) => database.replicas.filter((replica) => replica.node === node));
    const found = [
      replicas.some(({ answers, votes }) => answers && votes !== null) && 'central',
      this.#runs('northd', node) === true && 'northd',
      chassis.has(node) && 'chassis',
      this.#chassis?.switches.of(node)?.answers === true && 'switch',
    ];
    return found.filter((service) => service !== false);
  }
}
