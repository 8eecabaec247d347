import type { DatabaseView } from '../../../../shared/model/database.ts';
import type { Warning } from '../../../../shared/model/warning.ts';
import { getQuorum } from '../../../../shared/verdict/quorum.ts';
import type { HasPersisted } from '../../../core/observers/problem-debouncer.ts';
import type { WatchedNode } from '../../../core/observers/node-sources.ts';
import type { ObservedLab, ObserverPart } from '../../../core/observers/observed-lab.ts';
import { restrictConnectionPatterns } from './daemons/daemon-advice.ts';
import type { FindQuote } from './daemons/log-quotes.ts';
import { TablesWatch } from './network/tables-watch.ts';
import type { ObservedOvnDatabase } from './ovsdb/database-server.ts';
import { DiskSource } from './ovsdb/disk-source.ts';
import type { TableRequests } from './ovsdb/monitors.ts';
import { RaftDatabaseWatch, type RaftWatchContext } from './raft/database-watch.ts';
import { listOvsdbWarnings } from './raft/warnings.ts';
import type { OvnSources } from './sources.ts';
import { listActiveBackupWarnings } from './sync/warnings.ts';
import { SyncWatch } from './sync/watch.ts';
import { findNodeAddress } from '../../../engines/nodes/addresses.ts';
import { ServicePoller } from '../../../core/recipes/service-poller.ts';
import { listDeletedSocketWarnings, listStoppedServerWarnings } from './stopped-servers.ts';
import { resolveNodeName } from './routes/node-names.ts';

type ReplicationWatch = RaftDatabaseWatch | SyncWatch;
/** The polled server of one database on one node. */
type Server = ReplicationWatch['sources'][number];

/**
 * Whether any server of a database is connected, so that its contents could be loaded. `monitors` is null without a
 * connection.
 */
const hasConnectedServer = ({ readableSources }: ReplicationWatch) =>
  !readableSources.every(({ monitors }) => monitors === null);

const connectionWarningCodes = [
  'replica/unreachable',
  'replica/behind',
  'replica/half-connected',
  'replica/not-in-sync',
];

/**
 * Observes the replicated OVSDB databases of a lab, in two ways:
 * - Each database has a *replication watch*, which polls its server on every node for its role and health. It is a Raft
 *   watch, or a sync watch in an active-backup lab. A watch calls these servers its `sources`.
 * - `monitorContents` adds a *tables watch*, which follows the rows of chosen tables through one of those servers.
 */
export class OvnDatabases implements ObserverPart {
  readonly #raftWatches: readonly RaftDatabaseWatch[];
  readonly #syncWatches: readonly SyncWatch[];
  readonly #replicationWatches: readonly ReplicationWatch[];
  readonly #servicePoller: ServicePoller;
  readonly #contentMonitors: { readonly tablesWatch: TablesWatch; readonly replicationWatch: ReplicationWatch }[] = [];

  constructor(
    private readonly lab: ObservedLab,
    { databases, activeBackup, isChassisOnly }: OvnSources,
    baseRaftContext: Omit<RaftWatchContext, 'isDiskFull'>,
  ) {
    const getPathOnDatabaseDisk = ({ freeSpacePath, file }: ObservedOvnDatabase) => freeSpacePath ?? file;
    const diskPaths = databases.flatMap((database) => getPathOnDatabaseDisk(database) ?? []);
    const disks = lab.openSources(
      (source) => new DiskSource(source, diskPaths),
      ({ node }) => isChassisOnly?.(node) !== true,
    );
    const isDiskFull = (node: string, database: ObservedOvnDatabase) =>
      disks.get(node)?.isFull(getPathOnDatabaseDisk(database) ?? '') === true;
    const options = {
      sockets: lab.getSockets,
      now: lab.now,
      onChange: lab.reportChange,
      onUnchanged: lab.reportUnchanged,
    };
    const raftContext = {
      ...baseRaftContext,
      isDiskFull,
      getLinkDelayMs: () => lab.links.worstDelayMs,
      getNodes: () => lab.nodes.all,
    };
    const findNodeByAddress = (address: string) => lab.nodes.findNameByAddress(resolveNodeName(lab.nodes, address));
    // Only an active-backup lab has the options `activeBackup`.
    const usesRaft = activeBackup === undefined;
    this.#raftWatches = usesRaft
      ? databases.map((one) => new RaftDatabaseWatch(one, { ...options, context: raftContext }))
      : [];
    this.#syncWatches = usesRaft
      ? []
      : databases.map((one) => new SyncWatch(one, { ...options, ...activeBackup, findNodeByAddress, isDiskFull }));
    // Reads the states of a node's services when a warning has to explain why its server is stopped.
    this.#servicePoller = lab.addPart(new ServicePoller(lab, /* logs */ []));
    this.#replicationWatches = [...this.#raftWatches, ...this.#syncWatches];
  }

  /** Starts monitoring tables of a database. They stay empty if the lab does not have that database. */
  monitorContents(
    id: ObservedOvnDatabase['id'],
    tables: TableRequests,
  ): { readonly tablesWatch: TablesWatch; readonly socketPath: string } {
    const replicationWatch = this.#replicationWatches.find(({ database }) => database.id === id);
    const watch = new TablesWatch(replicationWatch?.database.name ?? '', tables, this.lab.reportChange);
    if (replicationWatch !== undefined) this.#contentMonitors.push({ tablesWatch: watch, replicationWatch });
    return { tablesWatch: watch, socketPath: replicationWatch?.database.socket ?? '' };
  }

  listViews(): readonly DatabaseView[] {
    return this.#replicationWatches.map((one) => one.getView());
  }

  listServers(node: string): readonly Server[] {
    return this.#replicationWatches
      .flatMap(({ sources }): readonly Server[] => sources)
      .filter((server) => server.node === node);
  }

  /** Whether this node's Raft server of some database was never started, and no node runs a server of that database. */
  isUnformed(node: string): boolean {
    return this.#raftWatches.some(
      ({ sources }) =>
        sources.every(({ absent }) => absent) && sources.some((one) => one.node === node && one.files.isUnstarted),
    );
  }

  /** Whether the initial poll of a server on this node is still in progress (see `NodeSources.asking`). */
  asking(node: string): boolean {
    return this.#replicationWatches.some((one) => one.asking(node));
  }

  /** Returns the warnings about all databases: the general ones, then those of Raft, then those of active-backup. */
  warnings(hasPersisted: HasPersisted, findQuote: FindQuote): readonly Warning[] {
    const lab = this.lab.request.name;
    const isWorkingVoter = (node: string) =>
      this.#raftWatches.some((raft) => getQuorum(raft.getView()).voting.includes(node));
    return [
      ...this.#replicationWatches.flatMap(({ database, sources }) =>
        listDeletedSocketWarnings(
          { lab, nodes: this.lab.nodes.all, serverDefinition: database },
          sources,
          hasPersisted,
        ),
      ),
      ...this.#replicationWatches.flatMap((one) =>
        listOvsdbWarnings(
          { lab, database: one.getView(), serverPaths: one.database, isMember: isWorkingVoter },
          hasPersisted,
        ),
      ),
      ...this.#raftWatches.flatMap((raft) => [
        ...raft.listWarnings(),
        ...listStoppedServerWarnings(
          {
            lab,
            nodes: this.lab.nodes.all,
            database: raft.getView(),
            serverDefinition: raft.database,
            serviceStates: this.#servicePoller,
            findQuote,
          },
          hasPersisted,
        ),
      ]),
      ...listActiveBackupWarnings({ lab, observers: this.#syncWatches }, hasPersisted),
    ].map((warning) => this.#withQuote(warning, findQuote));
  }

  /**
   * Attaches the relevant line of the server's log to a warning about a connection, because a server logs why it cannot
   * connect to a peer.
   */
  #withQuote(warning: Warning, findQuote: FindQuote): Warning {
    const { code, node, database: id } = warning;
    const watch = this.#replicationWatches.find(({ database }) => database.id === id);
    const log = watch?.database.log;
    if (node === undefined || watch === undefined || log === undefined || !connectionWarningCodes.includes(code))
      return warning;
    // The log has lines about all peers, so only those with the addresses of the affected peers are searched. An
    // unreachable replica without named peers is cut off from the leader.
    const peers = warning.peers ?? (code === 'replica/unreachable' ? getQuorum(watch.getView()).leaders : []);
    const hosts = peers.flatMap((peer) => findNodeAddress(this.lab.nodes.findByName(peer), 'mgmt') ?? []);
    const quote = findQuote(node, log, restrictConnectionPatterns(hosts));
    return quote === null ? warning : { ...warning, quote };
  }

  /** Passes the lab's current nodes to the replication watches, which open or close their connections accordingly. */
  follow(nodes: readonly WatchedNode[]): void {
    for (const one of this.#replicationWatches) one.setNodes(nodes);
  }

  /** Refreshes the databases after a change, and chooses again from which node their contents are read. */
  reactToChange(): void {
    for (const one of this.#replicationWatches) one.invalidateView();
    for (const { tablesWatch, replicationWatch } of this.#contentMonitors) {
      const foreignNodes = replicationWatch instanceof RaftDatabaseWatch ? replicationWatch.foreignNodes : [];
      if (foreignNodes.some((node) => node === tablesWatch.node)) tablesWatch.discardSource();
      tablesWatch.selectSource(this.lab.nodes.preferConnected<Server>(replicationWatch.readableSources));
    }
  }

  /**
   * True once the first results are complete: every server on a running node has responded or timed out, the tables are
   * loaded where possible, the backups have been compared with their active server, and each Raft watch has finished
   * its diagnosis.
   */
  get settled(): boolean {
    return (
      this.lab.nodes.runningNames.every((node) => this.listServers(node).every(({ settled }) => settled)) &&
      this.#contentMonitors.every(
        ({ tablesWatch, replicationWatch }) => tablesWatch.isLoaded || !hasConnectedServer(replicationWatch),
      ) &&
      this.#syncWatches.every((sync) => sync.areAllBackupsCompared) &&
      this.#raftWatches.every((raft) => raft.isDiagnosisComplete)
    );
  }

  close(): void {
    for (const one of this.#replicationWatches) one.close();
  }
}
