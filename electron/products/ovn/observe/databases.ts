import type { DatabaseView } from '../../../../shared/model/database.ts';
import type { Warning } from '../../../../shared/model/warning.ts';
import { quorumOf } from '../../../../shared/verdict/quorum.ts';
import type { Lasts } from '../../../core/observers/lasting.ts';
import type { WatchedNode } from '../../../core/observers/node-sources.ts';
import type { ObservedLab, Part } from '../../../core/observers/observed-lab.ts';
import { connectionLinesWith } from './daemons/daemon-advice.ts';
import type { FindQuote } from './daemons/log-quotes.ts';
import { TablesWatch } from './network/tables-watch.ts';
import type { OvnDatabase } from './ovsdb/database-server.ts';
import { DiskSource } from './ovsdb/disk-source.ts';
import type { TableRequests } from './ovsdb/monitors.ts';
import { DatabaseWatch, type Surroundings } from './raft/database-watch.ts';
import { databaseWarnings } from './raft/warnings.ts';
import type { OvnSources } from './sources.ts';
import { syncWarnings } from './sync/warnings.ts';
import { SyncWatch } from './sync/watch.ts';
import { addressOn } from '../../../engines/nodes/addresses.ts';
import { ServiceLooks } from '../../../core/recipes/service-looks.ts';
import { stoppedWarnings } from './stopped-servers.ts';

type Replicated = DatabaseWatch | SyncWatch;
type Server = Replicated['sources'][number];

const aboutConnections = ['replica/unreachable', 'replica/behind', 'replica/half-connected', 'replica/not-in-sync'];

/** The replicated databases of a lab: their servers on each node, and their contents on one. */
export class OvnDatabases implements Part {
  readonly #rafts: readonly DatabaseWatch[];
  readonly #syncs: readonly SyncWatch[];
  readonly #all: readonly Replicated[];
  readonly #looks: ServiceLooks;
  readonly #contents: { readonly watch: TablesWatch; readonly of: Replicated }[] = [];

  constructor(
    private readonly lab: ObservedLab,
    { databases, sync, isClient }: OvnSources,
    around: Omit<Surroundings, 'isDiskFull'>,
  ) {
    const files = databases.flatMap((one) => one.disk ?? one.file ?? []);
    const disks = lab.sources(
      (source) => new DiskSource(source, files),
      ({ node }) => isClient?.(node) !== true,
    );
    const isDiskFull = (node: string, { disk, file }: OvnDatabase) =>
      disks.of(node)?.isFull(disk ?? file ?? '') === true;
    const options = { sockets: lab.sockets, now: lab.now, onChange: lab.changed, onConfirm: lab.confirmed };
    const surroundings = { ...around, isDiskFull, linkDelay: () => lab.links.slowest };
    const nodeAt = (address: string) => lab.nodes.at(address);
    this.#rafts =
      sync === undefined ? databases.map((one) => new DatabaseWatch(one, { ...options, surroundings })) : [];
    this.#syncs =
      sync === undefined ? [] : databases.map((one) => new SyncWatch(one, { ...options, ...sync, nodeAt, isDiskFull }));
    this.#looks = lab.add(new ServiceLooks(lab, []));
    this.#all = [...this.#rafts, ...this.#syncs];
  }

  /** Follows tables of a database. They stay empty if the lab does not have it. */
  contents(id: OvnDatabase['id'], tables: TableRequests): { readonly watch: TablesWatch; readonly socket: string } {
    const of = this.#all.find(({ database }) => database.id === id);
    const watch = new TablesWatch(of?.database.name ?? '', tables, this.lab.changed);
    if (of !== undefined) this.#contents.push({ watch, of });
    return { watch, socket: of?.database.socket ?? '' };
  }

  views(): readonly DatabaseView[] {
    return this.#all.map((one) => one.view());
  }

  serversOn(node: string): readonly Server[] {
    return this.#all.flatMap(({ sources }): readonly Server[] => sources).filter((server) => server.node === node);
  }

  /** Whether the Raft servers of this node were never started, and no other node has one that responds. */
  isUnformed(node: string): boolean {
    return this.#rafts.some(
      ({ sources }) =>
        sources.every(({ absent }) => absent) && sources.some((one) => one.node === node && one.files.isUnstarted),
    );
  }

  /** See `NodeSources.asking`. */
  asking(node: string): boolean {
    return this.#all.some((one) => one.asking(node));
  }

  warnings(lasts: Lasts, find: FindQuote): readonly Warning[] {
    const lab = this.lab.request.name;
    const isMember = (node: string) => this.#rafts.some((raft) => quorumOf(raft.view()).voting.includes(node));
    return [
      ...this.#all.flatMap((one) =>
        databaseWarnings({ lab, database: one.view(), server: one.database, isMember }, lasts),
      ),
      ...this.#rafts.flatMap((raft) => [
        ...raft.warnings(),
        ...stoppedWarnings({ lab, database: raft.view(), server: raft.database, looks: this.#looks, find }, lasts),
      ]),
      ...syncWarnings({ lab, subjects: this.#syncs }, lasts),
    ].map((warning) => this.#withQuote(warning, find));
  }

  /** A server logs why it has no connection to another. */
  #withQuote(warning: Warning, find: FindQuote): Warning {
    const { code, node, database: id } = warning;
    const watch = this.#all.find(({ database }) => database.id === id);
    const log = watch?.database.log;
    if (node === undefined || watch === undefined || log === undefined || !aboutConnections.includes(code))
      return warning;
    // The log has lines about all peers.
    const peers = warning.peers ?? (code === 'replica/unreachable' ? quorumOf(watch.view()).leaders : []);
    const hosts = peers.flatMap((peer) => addressOn(this.lab.nodes.named(peer), 'mgmt') ?? []);
    const quote = find(node, log, connectionLinesWith(hosts));
    return quote === null ? warning : { ...warning, quote };
  }

  follow(nodes: readonly WatchedNode[]): void {
    for (const one of this.#all) one.nodes(nodes);
  }

  /** After a change, it may be better to read the contents from another node. */
  react(): void {
    for (const one of this.#all) one.refresh();
    for (const { watch, of } of this.#contents)
      watch.choose(this.lab.nodes.preferConnected<Server>(of instanceof SyncWatch ? of.readable : of.sources));
  }

  get settled(): boolean {
    return (
      this.lab.nodes.running.every((node) => this.serversOn(node).every(({ settled }) => settled)) &&
      this.#contents.every(({ watch, of }) => watch.loaded || of.sources.every(({ monitors }) => monitors === null)) &&
      this.#syncs.every((sync) => sync.measured) &&
      this.#rafts.every((raft) => raft.isJudged)
    );
  }

  close(): void {
    for (const one of this.#all) one.close();
  }
}
