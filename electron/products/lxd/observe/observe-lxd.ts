import type { DatabaseView } from '../../../../shared/model/database.ts';
import type { EntitiesView } from '../../../../shared/model/entity.ts';
import type { Observed } from '../../../../shared/model/observed.ts';
import { getQuorum } from '../../../../shared/verdict/quorum.ts';
import type { FoundNode } from '../../../engines/found-resources.ts';
import { listDetachedAddresses } from '../../../engines/nodes/addresses.ts';
import { LeaderlessTimer } from '../../../core/observers/leaderless.ts';
import { ProblemDebouncer, type HasPersisted } from '../../../core/observers/problem-debouncer.ts';
import type { NodeSources } from '../../../core/observers/node-sources.ts';
import type { ObservedLab, ProductWatch } from '../../../core/observers/observed-lab.ts';
import type { Observations } from '../../../core/observers/observer.ts';
import { toObserved } from '../../../core/observers/poll-nodes.ts';
import { requestDaemon } from './daemon-request.ts';
import { assessCluster, type ClusterAssessment } from './assessment.ts';
import { createMemberProbe, type MemberProbe } from './probe-members.ts';
import type { ClusterEvidence } from './evidence.ts';
import { EvidenceSource } from './member-evidence.ts';
import { readClusterConfig } from './cluster-config.ts';
import { ClusterSource } from './cluster-source.ts';
import { buildLxdMemberView } from './cluster-members.ts';
import { DaemonSource } from './daemon-source.ts';
import {
  listForeignLxdNodes,
  isDqliteLeader,
  findLxdNodeByAddress,
  findLeaderServerList,
  type LxdServer,
} from './database-view.ts';
import { mapEntitiesToNodes, buildLxdEntities } from './entities.ts';
import type { RaftNode } from './raft-node.ts';
import type { LxdSources } from './sources.ts';
import type { SqlResultRow } from './sql-results.ts';
import { StuckMembers } from './stuck-members.ts';
import { UnreachablePeers } from './unreachable-peers.ts';
import { findLeftovers, buildLxdWarnings } from './warnings.ts';
import { dqliteReplication, lxdPorts } from '../traits.ts';

/**
 * Starts observing a lab with LXD or Incus: the daemon and the dqlite server of each node, and through one of them the
 * whole cluster.
 */
export function watchLxd(lab: ObservedLab, sources: LxdSources): ProductWatch {
  return new LxdWatch(lab, sources);
}

/**
 * Owns the sources of an LXD lab:
 * - `#daemons`: the daemon and the dqlite server of each node;
 * - `#cluster`: the member list and the global database, read through one member;
 * - `#evidence`: the certificates, disks and logs that can explain a fault;
 * - `#probe`: test writes, and connections between followers;
 * - `#unreachable`: the members that the leader cannot reach;
 * - `#stuck`: the members that vote, but whose API hangs.
 * `react` steers the sources after each change, and `current` combines their state into the lab's observations.
 */
class LxdWatch implements ProductWatch {
  readonly #daemons: NodeSources<DaemonSource>;
  readonly #cluster: ClusterSource;
  readonly #evidence: EvidenceSource;
  readonly #probe: MemberProbe;
  readonly #unreachable: UnreachablePeers;
  readonly #stuck: StuckMembers<DaemonSource>;
  /**
   * Debouncers for members that have lost their vote, and for leftovers (Raft servers that are not in the table of
   * members). A problem that exists at the initial poll is reported at once.
   */
  readonly #debouncers: { readonly votes: ProblemDebouncer; readonly leftovers: ProblemDebouncer };
  /**
   * A text that names the leader and the responsive members, with the state of each. Whenever the text changes, the
   * cluster is polled immediately.
   */
  #lastPollKey = '';
  readonly #leaderless = new LeaderlessTimer();

  constructor(
    private readonly lab: ObservedLab,
    private readonly sources: LxdSources,
  ) {
    const { engine, now, reportChange: onChange } = lab;
    this.#cluster = lab.add(
      new ClusterSource({
        sources,
        now,
        members: () => this.#listResponsiveMembers().filter(({ serves }) => serves),
        steadyMembers: () => this.#listResponsiveMembers().filter(({ hasGlobalDatabase }) => hasGlobalDatabase),
        onChange,
      }),
    );
    this.#unreachable = lab.add(new UnreachablePeers(onChange, () => lab.links.slowestMs));
    this.#stuck = new StuckMembers({
      now,
      query: ({ sockets }, timeoutMs) => requestDaemon(sockets, sources.socket, { path: '/1.0/projects', timeoutMs }),
      onChange,
    });
    this.#debouncers = {
      votes: lab.add(new ProblemDebouncer(onChange)),
      leftovers: lab.add(new ProblemDebouncer(onChange)),
    };
    this.#daemons = lab.openSources(
      (options, { id, name, since }) =>
        new DaemonSource({
          ...options,
          engine,
          sources,
          nodeId: id,
          since,
          addresses: lab.nodes.listAddresses(name),
          onEvent: (action) => this.#cluster.handleEvent(action),
        }),
    );
    this.#evidence = lab.add(new EvidenceSource(lab, sources, this.#daemons));
    this.#probe = createMemberProbe(lab, sources, this.#daemons);
  }

  get settled(): boolean {
    return (
      // A member that has only just reported a leader is about to be queried for the global database. So wait until it
      // has reported the same leader twice in a row (`hasStableLeader`).
      this.#listResponsiveMembers().every(
        ({ dqlite }) => dqlite === null || dqlite.leader === null || dqlite.hasStableLeader,
      ) &&
      this.#cluster.members.settled &&
      this.#cluster.contents.settled
    );
  }

  get waiting(): boolean {
    return this.#stuck.isInitialPollPending;
  }

  close(): void {
    // An empty list of members ends the polls.
    this.#stuck.follow([]);
  }

  /**
   * Tells the sources what to poll, given the current leader and faults, and polls the cluster if its members changed.
   */
  react(): void {
    const { reported, impairments } = this.#assess(this.#listServers());
    const { leader } = getQuorum(reported);
    this.#evidence.setTroubled(impairments.size > 0 || this.#debouncers.votes.waiting || this.#hasSymptoms(reported));
    this.#leaderless.record(leader !== null, this.lab.now());
    this.#unreachable.watch(leader === null ? null : (this.#daemons.get(leader)?.sockets ?? null));
    const membersWithStableLeader = this.#listResponsiveMembers().filter(
      ({ serves, dqlite }) => serves && dqlite?.hasStableLeader === true,
    );
    // While a node hangs, test whether the API of the other members is stuck too.
    this.#stuck.follow(leader !== null && this.#listHangingNodes().length > 0 ? membersWithStableLeader : []);
    // Each member's name gets `-` while it serves no requests, and `?` while its global database is not available.
    const memberKeys = this.#listResponsiveMembers().map(
      ({ node, serves, hasGlobalDatabase }) => `${node}${serves ? '' : '-'}${hasGlobalDatabase ? '' : '?'}`,
    );
    const pollKey = [leader ?? '', ...memberKeys].join(' ');
    if (pollKey !== this.#lastPollKey) {
      this.#lastPollKey = pollKey;
      this.#cluster.members.pollNow();
      this.#cluster.contents.pollNow();
    }
  }

  /**
   * Builds the observations of the lab. `reported` is the database as its servers report it, and `database` is the same
   * with the impaired replicas marked. The probes, the members, the entities (instances, pools etc.) and the warnings
   * are derived from these.
   */
  current(hasPersisted: HasPersisted): Observations {
    const servers = this.#listServers();
    const { reported, impairments, upgrade, database } = this.#assess(servers);
    const evidence = this.#collectEvidence(servers);
    const probed = this.#probe(database, evidence, getQuorum(reported).leader);
    const { members, contents } = this.#cluster;
    const rows = contents.value?.rows ?? null;
    const findNode = (address: string) => findLxdNodeByAddress(servers, address);
    const apiStatusByNode = new Map(servers.map(({ node, api }) => [node.node, api] as const));
    const servingNodes = servers.filter(({ api }) => api.answers).map(({ node }) => node.node);
    const formsCluster = this.lab.request.settings['form'] !== false;
    const leaderServerList = findLeaderServerList(servers);
    const memberSources = {
      observed: members.observed,
      raft: leaderServerList ?? this.#listResponsiveMembers()[0]?.raft ?? [],
      rows: rows?.nodes ?? [],
      waitingNodes: upgrade?.waitingNodes ?? [],
      healthyNodes: reported.replicas
        .filter(({ node, cut }) => servingNodes.includes(node) && cut !== true && !impairments.has(node))
        .map(({ node }) => node),
      nodeAt: findNode,
    };
    const entities: EntitiesView | null =
      rows === null
        ? null
        : {
            ...contents.observed,
            entities: mapEntitiesToNodes(
              buildLxdEntities(rows, contents.value?.statuses ?? {}, this.sources.client),
              rows.nodes,
              findNode,
            ),
          };
    const { failure } = members;
    const stuckErrors = this.#stuck.nodes.map((one) => ({ node: one.node, text: this.#stuck.getLastError(one) ?? '' }));
    const warnings = buildLxdWarnings(
      {
        lab: this.lab.request.name,
        sources: this.sources,
        database: reported,
        impairments,
        upgrade,
        leftovers: this.#findLeftovers(leaderServerList),
        rows: this.#getMemberRows(),
        members: members.observed.answers ? (members.value ?? []) : null,
        nodeAt: findNode,
        stuck: { errors: stuckErrors, hanging: this.#listHangingNodes() },
        apiError: failure === null ? null : { node: failure.node.node, text: failure.text },
        evidence,
        // A node in `running` gets a warning if it is not a member. In a lab that is not formed, that is no problem, so
        // the list is empty.
        running: formsCluster ? servingNodes : [],
      },
      hasPersisted,
    );
    // A warning about an unresponsive API replaces the warnings of the probes for that node.
    const hasApiWarning = (node: string | undefined) =>
      warnings.some(
        (one) => one.code === 'database/api-silent' || (one.code === 'node/api-silent' && one.node === node),
      );
    return {
      ...(rows === null ? {} : { config: readClusterConfig(rows.config) }),
      databases: [probed.database],
      members: (members.value ?? []).map((member) => buildLxdMemberView(member, memberSources)),
      entities,
      services: new Map(servingNodes.map((node) => [node, [this.sources.service]])),
      versions: new Map(
        servingNodes.map((node) => [node, { [this.sources.service]: this.#daemons.get(node)?.version }]),
      ),
      answers: apiStatusByNode,
      warnings: [...warnings, ...probed.warnings.filter(({ node }) => !hasApiWarning(node))],
    };
  }

  /**
   * Returns the members whose daemon responds, the best source first. The leader ranks highest, because it sees every
   * heartbeat. Disconnected members, and those that serve no requests yet, rank last. Members of a foreign cluster are
   * left out.
   */
  #listResponsiveMembers(): readonly DaemonSource[] {
    const foreignNodes = listForeignLxdNodes(this.#listServers());
    const daemonsWithPenalty = this.lab.nodes.all.flatMap((node) => {
      const daemon = this.#findResponsiveDaemon(node);
      if (daemon === null || daemon.self === null || foreignNodes.includes(node.node)) return [];
      const isCut = listDetachedAddresses(node).length > 0;
      // Each penalty outweighs all that follow it.
      const penalty = (daemon.serves ? 0 : 4) + (isCut ? 2 : 0) + (isDqliteLeader(daemon) ? 0 : 1);
      return [{ daemon, penalty }];
    });
    return daemonsWithPenalty.toSorted((a, b) => a.penalty - b.penalty).map(({ daemon }) => daemon);
  }

  /**
   * Returns the nodes that keep their connections open without responding: paused nodes, and those whose daemon hangs.
   * A daemon is `absent` if nothing listens on its socket, which is not a hang.
   */
  #listHangingNodes(): readonly string[] {
    const hangs = ({ node, state }: FoundNode) => {
      const daemon = this.#daemons.get(node);
      return (
        state === 'paused' || (state === 'running' && daemon?.answers === false && !daemon.absent && !daemon.asking)
      );
    };
    return this.lab.nodes.all.filter(hangs).map(({ node }) => node);
  }

  /** Returns the daemon of a node, or null if it does not respond. */
  #findResponsiveDaemon(node: FoundNode): DaemonSource | null {
    const daemon = this.#daemons.get(node.node);
    return node.state === 'running' && daemon?.answers === true ? daemon : null;
  }

  /** Returns whether the API of a node responds, which requires that its daemon serves requests and does not hang. */
  #getApiStatus(node: FoundNode): Observed {
    const daemon = this.#daemons.get(node.node);
    // The dqlite server is polled more often than the API, so it reveals a hang first. It cannot be polled on a
    // disconnected node.
    const hangs = daemon?.databaseAnswers === false && listDetachedAddresses(node).length === 0;
    return toObserved(this.sources.service, {
      lastAnswerAt: daemon?.servedAt ?? null,
      answers: this.#findResponsiveDaemon(node)?.serves === true && !hangs,
      asking: this.#daemons.asking(node.node),
    });
  }

  #listServers(): readonly LxdServer[] {
    return this.lab.nodes.all.map((node) => {
      const daemon = this.#daemons.get(node.node) ?? null;
      return { node, api: this.#getApiStatus(node), daemon };
    });
  }

  /** Returns the rows of the table `nodes`, or null while they are unknown. */
  #getMemberRows(): readonly SqlResultRow[] | null {
    const { value, observed } = this.#cluster.contents;
    return observed.answers ? (value?.rows.nodes ?? null) : null;
  }

  #collectEvidence(servers: readonly LxdServer[]): ClusterEvidence {
    const { value, observed } = this.#cluster.contents;
    const evidence = this.#evidence.current(observed.answers ? (value?.rows ?? null) : null, (address) =>
      findLxdNodeByAddress(servers, address),
    );
    // Leave out members of a foreign cluster, whose certificates are irrelevant to this one.
    const foreignNodes = listForeignLxdNodes(servers);
    return { ...evidence, members: evidence.members.filter(({ node }) => !foreignNodes.includes(node)) };
  }

  /**
   * Whether something is running but not working, so that the logs should be read for an explanation. A stopped node
   * needs no explanation.
   */
  #hasSymptoms(reported: DatabaseView): boolean {
    const { state, asking } = getQuorum(reported);
    const isDown = (node: string) => {
      const daemon = this.#daemons.get(node);
      return daemon !== undefined && !daemon.asking && !(daemon.serves && daemon.databaseAnswers);
    };
    // LXD records its own warnings in the global database. One without a `subject` is about clock skew.
    return (
      (state === 'lost' && !asking) ||
      this.#cluster.members.failure !== null ||
      (this.#cluster.contents.value?.rows.warnings ?? []).some((row) => row['subject'] === null) ||
      this.lab.nodes.running.some(isDown)
    );
  }

  /** Returns the leftovers: the Raft servers that have had no row in the table of members for some time. */
  #findLeftovers(raft: readonly RaftNode[] | null): readonly RaftNode[] {
    const rows = this.#getMemberRows();
    const isComplete = raft !== null && rows !== null;
    return this.#debouncers.leftovers.round(this.lab.now(), (hasPersisted) => findLeftovers(raft, rows, hasPersisted), {
      isComplete,
    });
  }

  /** Builds the view of the database from all sources, and finds the impaired members and any rolling upgrade. */
  #assess(servers: readonly LxdServer[]): ClusterAssessment {
    const { members } = this.#cluster;
    const since = this.#leaderless.since;
    return assessCluster({
      lab: this.lab.request.name,
      config: readClusterConfig(this.#cluster.contents.value?.rows.config ?? []),
      product: this.sources.product,
      databaseInfo: {
        ...this.sources.database,
        ...dqliteReplication,
        ports: lxdPorts,
        electionTimer: null,
        ...(since === null ? {} : { leaderlessSince: since }),
      },
      servers,
      rows: this.#getMemberRows(),
      members: members.observed.answers ? members.value : null,
      unreachableAddresses: this.#unreachable.peers,
      evidence: this.#collectEvidence(servers),
      folder: this.sources.globalDatabase,
      debouncer: this.#debouncers.votes,
      now: this.lab.now(),
    });
  }
}
