import type { DatabaseView } from '../../../../shared/model/database.ts';
import type { EntitiesView } from '../../../../shared/model/entity.ts';
import type { Observed } from '../../../../shared/model/observed.ts';
import { quorumOf } from '../../../../shared/verdict/quorum.ts';
import type { FoundNode } from '../../../engines/found.ts';
import { detachedAddresses } from '../../../engines/nodes/addresses.ts';
import { Leaderless } from '../../../core/observers/leaderless.ts';
import { Lasting, type Lasts } from '../../../core/observers/lasting.ts';
import type { NodeSources } from '../../../core/observers/node-sources.ts';
import type { ObservedLab, Watch } from '../../../core/observers/observed-lab.ts';
import type { Observations } from '../../../core/observers/observer.ts';
import { observedBy } from '../../../core/observers/poll-nodes.ts';
import { askDaemon } from './ask-daemon.ts';
import { assess, type Assessment } from './assessment.ts';
import { probeMembers, type ProbeMembers } from './probe-members.ts';
import type { Evidence } from './evidence.ts';
import { EvidenceSource } from './member-evidence.ts';
import { clusterConfig } from './cluster-config.ts';
import { ClusterSource } from './cluster-source.ts';
import { memberView } from './cluster-members.ts';
import { DaemonSource } from './daemon-source.ts';
import { foreignNodes, leads, nodeAt, leaderServerList, type Server } from './database-view.ts';
import { onNodes, readEntities } from './entities.ts';
import type { RaftNode } from './raft-node.ts';
import type { LxdSources } from './sources.ts';
import type { Row } from './sql-results.ts';
import { StuckMembers } from './stuck-members.ts';
import { UnreachablePeers } from './unreachable-peers.ts';
import { findLeftovers, lxdWarnings } from './warnings.ts';
import { dqlite, ports } from '../traits.ts';

/**
 * Watches a lab with LXD or Incus: the daemon and dqlite server of each node, and through one of them the whole
 * cluster.
 */
export function watchLxd(lab: ObservedLab, sources: LxdSources): Watch {
  return new LxdWatch(lab, sources);
}

class LxdWatch implements Watch {
  readonly #daemons: NodeSources<DaemonSource>;
  readonly #cluster: ClusterSource;
  readonly #evidence: EvidenceSource;
  readonly #probe: ProbeMembers;
  readonly #unreachable: UnreachablePeers;
  readonly #stuck: StuckMembers<DaemonSource>;
  /** For problems that count at once if they are there at the first look. */
  readonly #lasting: { readonly votes: Lasting; readonly leftovers: Lasting };
  /** The leader and the responding members at the last refresh of the cluster. If they change, it is asked again. */
  #askedFor = '';
  readonly #leaderless = new Leaderless();

  constructor(
    private readonly lab: ObservedLab,
    private readonly sources: LxdSources,
  ) {
    const { engine, now, changed: onChange } = lab;
    this.#cluster = lab.add(
      new ClusterSource({
        sources,
        now,
        members: () => this.#answeringMembers().filter(({ serves }) => serves),
        steadyMembers: () => this.#answeringMembers().filter(({ hasGlobalDatabase }) => hasGlobalDatabase),
        onChange,
      }),
    );
    this.#unreachable = lab.add(new UnreachablePeers(onChange, () => lab.links.slowest));
    this.#stuck = new StuckMembers({
      now,
      ask: ({ sockets }, timeout) => askDaemon(sockets, sources.socket, { path: '/1.0/projects', timeout }),
      onChange,
    });
    this.#lasting = { votes: lab.add(new Lasting(onChange)), leftovers: lab.add(new Lasting(onChange)) };
    this.#daemons = lab.sources(
      (options, { id, name, since }) =>
        new DaemonSource({
          ...options,
          engine,
          sources,
          nodeId: id,
          since,
          addresses: lab.nodes.addressesOf(name),
          onEvent: (action) => this.#cluster.event(action),
        }),
    );
    this.#evidence = lab.add(new EvidenceSource(lab, sources, this.#daemons));
    this.#probe = probeMembers(lab, sources, this.#daemons);
  }

  get settled(): boolean {
    return (
      // A member that has just reported a leader is about to be asked for more.
      this.#answeringMembers().every(({ dqlite }) => dqlite === null || dqlite.leader === null || dqlite.steady) &&
      this.#cluster.members.settled &&
      this.#cluster.contents.settled
    );
  }

  get waiting(): boolean {
    return this.#stuck.isAsking;
  }

  close(): void {
    this.#stuck.follow([]);
  }

  react(): void {
    const { reported, impairments } = this.#assess(this.#servers());
    const { leader } = quorumOf(reported);
    this.#evidence.setTroubled(impairments.size > 0 || this.#lasting.votes.waiting || this.#hasSymptoms(reported));
    this.#leaderless.see(leader !== null, this.lab.now());
    this.#unreachable.watch(leader === null ? null : (this.#daemons.of(leader)?.sockets ?? null));
    const followers = this.#answeringMembers().filter(({ serves, dqlite }) => serves && dqlite?.steady === true);
    this.#stuck.follow(leader !== null && this.#hanging().length > 0 ? followers : []);
    const members = this.#answeringMembers().map(
      ({ node, serves, hasGlobalDatabase }) => `${node}${serves ? '' : '-'}${hasGlobalDatabase ? '' : '?'}`,
    );
    const askedFor = [leader ?? '', ...members].join(' ');
    if (askedFor !== this.#askedFor) {
      this.#askedFor = askedFor;
      this.#cluster.members.now();
      this.#cluster.contents.now();
    }
  }

  current(lasts: Lasts): Observations {
    const servers = this.#servers();
    const { reported, impairments, upgrade, database } = this.#assess(servers);
    const evidence = this.#evidenceOf(servers);
    const probed = this.#probe(database, evidence, quorumOf(reported).leader);
    const { members, contents } = this.#cluster;
    const rows = contents.value?.rows ?? null;
    const nodeWith = (address: string) => nodeAt(servers, address);
    const answers = new Map(servers.map(({ node, api }) => [node.node, api] as const));
    const running = servers.filter(({ api }) => api.answers).map(({ node }) => node.node);
    const forms = this.lab.request.settings['form'] !== false;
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
    const { failure } = members;
    const stuck = this.#stuck.nodes.map((one) => ({ node: one.node, text: this.#stuck.errorOf(one) ?? '' }));
    const warnings = lxdWarnings(
      {
        lab: this.lab.request.name,
        sources: this.sources,
        database: reported,
        impairments,
        upgrade,
        leftovers: this.#leftovers(raft),
        rows: this.#rows(),
        members: members.observed.answers ? (members.value ?? []) : null,
        nodeAt: nodeWith,
        stuck: { errors: stuck, hanging: this.#hanging() },
        apiError: failure === null ? null : { node: failure.node.node, text: failure.text },
        evidence,
        running: forms ? running : [],
      },
      lasts,
    );
    const isSilent = (node: string | undefined) =>
      warnings.some(
        (one) => one.code === 'database/api-silent' || (one.code === 'node/api-silent' && one.node === node),
      );
    return {
      ...(rows === null ? {} : { config: clusterConfig(rows.config) }),
      databases: [probed.database],
      members: (members.value ?? []).map((member) => memberView(member, about)),
      entities,
      services: new Map(running.map((node) => [node, [this.sources.service]])),
      versions: new Map(running.map((node) => [node, { [this.sources.service]: this.#daemons.of(node)?.version }])),
      answers,
      warnings: [...warnings, ...probed.warnings.filter(({ node }) => !isSilent(node))],
    };
  }

  /**
   * Members whose daemon responds, the best source first. The leader is better than others, because it gets every
   * heartbeat. Disconnected members, and those that serve no requests yet, are only used if there is no other.
   */
  #answeringMembers(): readonly DaemonSource[] {
    const foreign = foreignNodes(this.#servers());
    const all = this.lab.nodes.all.flatMap((node) => {
      const daemon = this.#answering(node);
      if (daemon === null || daemon.self === null || foreign.includes(node.node)) return [];
      const isCut = detachedAddresses(node).length > 0;
      return [{ daemon, rank: (daemon.serves ? 0 : 4) + (isCut ? 2 : 0) + (leads(daemon) ? 0 : 1) }];
    });
    return all.toSorted((a, b) => a.rank - b.rank).map(({ daemon }) => daemon);
  }

  /** Nodes that keep their connections open without responding. */
  #hanging(): readonly string[] {
    const hangs = ({ node, state }: FoundNode) => {
      const daemon = this.#daemons.of(node);
      return (
        state === 'paused' || (state === 'running' && daemon?.answers === false && !daemon.absent && !daemon.asking)
      );
    };
    return this.lab.nodes.all.filter(hangs).map(({ node }) => node);
  }

  /** The daemon of a node; null if it does not respond. */
  #answering(node: FoundNode): DaemonSource | null {
    const daemon = this.#daemons.of(node.node);
    return node.state === 'running' && daemon?.answers === true ? daemon : null;
  }

  #api(node: FoundNode): Observed {
    const daemon = this.#daemons.of(node.node);
    // The database is asked more often, so it notices first that the daemon hangs. It cannot be asked on a disconnected
    // node.
    const hangs = daemon?.databaseAnswers === false && detachedAddresses(node).length === 0;
    return observedBy(this.sources.service, {
      lastAnswerAt: daemon?.servedAt ?? null,
      answers: this.#answering(node)?.serves === true && !hangs,
      asking: this.#daemons.asking(node.node),
    });
  }

  #servers(): readonly Server[] {
    return this.lab.nodes.all.map((node) => {
      const daemon = this.#daemons.of(node.node) ?? null;
      return { node, api: this.#api(node), daemon };
    });
  }

  /** Rows of the table `nodes`; null while unknown. */
  #rows(): readonly Row[] | null {
    const { value, observed } = this.#cluster.contents;
    return observed.answers ? (value?.rows.nodes ?? null) : null;
  }

  #evidenceOf(servers: readonly Server[]): Evidence {
    const { value, observed } = this.#cluster.contents;
    const all = this.#evidence.current(observed.answers ? (value?.rows ?? null) : null, (address) =>
      nodeAt(servers, address),
    );
    // The certificates of another cluster say nothing about this one.
    const foreign = foreignNodes(servers);
    return { ...all, members: all.members.filter(({ node }) => !foreign.includes(node)) };
  }

  /**
   * Whether something that runs does not work, so that the logs may explain it. A node that is switched off needs no
   * explanation.
   */
  #hasSymptoms(reported: DatabaseView): boolean {
    const { state, asking } = quorumOf(reported);
    const isDown = (node: string) => {
      const daemon = this.#daemons.of(node);
      return daemon !== undefined && !daemon.asking && !(daemon.serves && daemon.databaseAnswers);
    };
    return (
      (state === 'lost' && !asking) ||
      this.#cluster.members.failure !== null ||
      (this.#cluster.contents.value?.rows.warnings ?? []).some((row) => row['subject'] === null) ||
      this.lab.nodes.running.some(isDown)
    );
  }

  #leftovers(raft: readonly RaftNode[] | null): readonly RaftNode[] {
    const rows = this.#rows();
    const isComplete = raft !== null && rows !== null;
    return this.#lasting.leftovers.round(this.lab.now(), (lasts) => findLeftovers(raft, rows, lasts), { isComplete });
  }

  #assess(servers: readonly Server[]): Assessment {
    const { members } = this.#cluster;
    const since = this.#leaderless.since;
    return assess({
      lab: this.lab.request.name,
      config: clusterConfig(this.#cluster.contents.value?.rows.config ?? []),
      product: this.sources.product,
      about: {
        ...this.sources.database,
        ...dqlite,
        ports,
        electionTimer: null,
        ...(since === null ? {} : { leaderlessSince: since }),
      },
      servers,
      rows: this.#rows(),
      members: members.observed.answers ? members.value : null,
      unreachable: this.#unreachable.peers,
      evidence: this.#evidenceOf(servers),
      folder: this.sources.globalDatabase,
      lasting: this.#lasting.votes,
      now: this.lab.now(),
    });
  }
}
