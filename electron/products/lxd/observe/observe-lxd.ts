import { type DatabaseView, type DatabasePorts } from '../../../../shared/model/database.ts';
import type { EntitiesView } from '../../../../shared/model/entity.ts';
import type { Observed } from '../../../../shared/model/observed.ts';
import type { MemberView } from '../../../../shared/model/member-view.ts';
import type { Warning } from '../../../../shared/model/warning.ts';
import { withLinkFaultEffects } from '../../../../shared/verdict/mark-links.ts';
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
import { markEmptyStarts, type ClusterEvidence } from './evidence.ts';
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
import { withUnavailableObjects } from './listed-warnings.ts';
import type { RaftNode } from './raft-node.ts';
import type { LxdSources } from './sources.ts';
import type { SqlResultRow } from './sql-results.ts';
import { StuckMembers } from './stuck-members.ts';
import { UnreachablePeers } from './unreachable-peers.ts';
import { findLeftovers, buildLxdWarnings } from './warnings.ts';
import { dqliteReplication, lxdPorts } from '../traits.ts';
import { getClientUrl } from './client-request.ts';
import { noZone } from '../../../../shared/model/zone-layout.ts';
import { ZoneMemory } from '../../../core/observers/zone-memory.ts';

/**
 * Starts observing a lab with LXD or Incus: the daemon and the dqlite server of each node, and through one of them the
 * whole cluster.
 * @param productLayout the paths and names in which LXD and Incus differ. Other modules call it `sources`
 */
export function watchLxd(lab: ObservedLab, productLayout: LxdSources): ProductWatch {
  return new LxdWatch(lab, productLayout);
}

/**
 * Owns everything that polls an LXD lab, tells it what to poll, and combines the results into the lab's observations.
 * Membership has three records, which can disagree: the *member list* of the API, the *member rows* (the table `nodes`
 * in the global database, which dqlite replicates), and the *Raft servers* in dqlite's own configuration.
 * A daemon is *responsive* if its socket answers, and *serving* if it also handles API requests. It is responsive but
 * not serving while it starts, or waits for the upgrade of other members.
 */
class LxdWatch implements ProductWatch {
  /** The daemon and the dqlite server of each node. */
  readonly #daemons: NodeSources<DaemonSource>;
  /** The member list and the global database, read through one member. */
  readonly #cluster: ClusterSource;
  /** The certificates, disks and logs that can explain a fault. */
  readonly #evidence: EvidenceSource;
  /** Adds the results of two probes to the database's view: test writes, and connections between followers. */
  readonly #applyProbes: MemberProbe;
  /** The members that the leader cannot reach. */
  readonly #unreachablePeers: UnreachablePeers;
  /** The members that vote, but whose API hangs. */
  readonly #stuckMembers: StuckMembers<DaemonSource>;
  /**
   * Debouncers for members that have lost their vote, and for leftovers: Raft servers without a row in the table of
   * members. A problem that exists at the initial poll is reported at once.
   */
  readonly #debouncers: { readonly votes: ProblemDebouncer; readonly leftovers: ProblemDebouncer };
  /**
   * Identifies the leader, and the responsive members with their states. Whenever it changes, the cluster is polled at
   * once.
   */
  #lastPollKey = '';
  readonly #zoneMemory: ZoneMemory;
  readonly #leaderlessTimer = new LeaderlessTimer();

  constructor(
    private readonly lab: ObservedLab,
    private readonly productLayout: LxdSources,
  ) {
    const { engine, now, pace, reportChange: onChange } = lab;
    this.#cluster = lab.addPart(
      new ClusterSource({
        sources: productLayout,
        now,
        pace,
        listResponsiveDaemons: () => this.#listResponsiveMembers().filter(({ isServing }) => isServing),
        listSteadyDaemons: () =>
          this.#listResponsiveMembers().filter(({ canQueryGlobalDatabase }) => canQueryGlobalDatabase),
        onChange,
      }),
    );
    this.#unreachablePeers = lab.addPart(new UnreachablePeers(onChange, () => lab.links.worstDelayMs));
    this.#stuckMembers = new StuckMembers({
      now,
      pace,
      query: ({ sockets }, timeoutMs) =>
        requestDaemon(sockets, productLayout.socketPath, { path: '/1.0/projects', timeoutMs }),
      onChange,
    });
    this.#debouncers = {
      votes: lab.addPart(new ProblemDebouncer(onChange, pace)),
      leftovers: lab.addPart(new ProblemDebouncer(onChange, pace)),
    };
    this.#daemons = lab.openSources(
      (options, { id, name, startedAt }) =>
        new DaemonSource({
          ...options,
          engine,
          sources: productLayout,
          nodeId: id,
          nodeStartedAt: startedAt,
          addresses: lab.nodes.listAddresses(name),
          onEvent: (action) => this.#cluster.handleEvent(action),
        }),
    );
    this.#evidence = lab.addPart(new EvidenceSource(lab, productLayout, this.#daemons));
    this.#zoneMemory = lab.addPart(new ZoneMemory(lab));
    this.#applyProbes = createMemberProbe(lab, productLayout, this.#daemons);
  }

  get settled(): boolean {
    return (
      // A member is only queried for the global database once its leader is stable, i.e. it has reported the same
      // leader twice in a row. So wait for that, unless it knows no leader at all.
      this.#listResponsiveMembers().every(
        ({ dqliteStatus }) => dqliteStatus === null || dqliteStatus.leader === null || dqliteStatus.hasStableLeader,
      ) &&
      this.#cluster.memberListQuery.settled &&
      this.#cluster.globalDatabaseQuery.settled
    );
  }

  /** Whether a warning may be about to appear, because the first test for stuck APIs is under way. */
  get waiting(): boolean {
    return this.#stuckMembers.isInitialPollPending;
  }

  close(): void {
    this.#stuckMembers.setPolledMembers([]);
  }

  /** Tells the pollers what to poll, given the current leader and faults. */
  reactToChange(): void {
    const { reportedDatabase, impairments } = this.#assess(this.#listServers());
    const { leader } = getQuorum(reportedDatabase);
    // The logs are only read while there is a problem. A lost vote counts even before its debounce time is over.
    this.#evidence.setLabHasProblem(
      impairments.size > 0 || this.#debouncers.votes.waiting || this.#hasSymptoms(reportedDatabase),
    );
    this.#leaderlessTimer.record(leader !== null, this.lab.now());
    this.#unreachablePeers.setLeaderSockets(leader === null ? null : (this.#daemons.get(leader)?.sockets ?? null));
    this.#updateStuckMemberPolls(leader);
    this.#pollClusterIfChanged(leader);
    this.#reportZones();
  }

  /** Reports the members' failure domains as their zones. LXD's name for none is `default`, which equals `noZone`. */
  #reportZones(): void {
    const { value: members, observed } = this.#cluster.memberListQuery;
    if (members === null || !observed.answers) return;
    const servers = this.#listServers();
    const entries = members.flatMap(({ address, failureDomain }) => {
      const node = findLxdNodeByAddress(servers, address);
      return node === null ? [] : [[node, failureDomain || noZone] as const];
    });
    this.#zoneMemory.report(new Map(entries));
  }

  /**
   * While a node hangs, tests whether the APIs of the other members are stuck. A daemon's connection to a leader that
   * hangs can stay blocked long after another leader has been elected.
   */
  #updateStuckMemberPolls(leader: string | null): void {
    const membersWithStableLeader = this.#listResponsiveMembers().filter(
      ({ isServing, dqliteStatus }) => isServing && dqliteStatus?.hasStableLeader === true,
    );
    const mayApisBeStuck = leader !== null && this.#listHangingNodes().length > 0;
    this.#stuckMembers.setPolledMembers(mayApisBeStuck ? membersWithStableLeader : []);
  }

  /** Polls the cluster at once if the leader has changed, or the members through which the cluster can be read. */
  #pollClusterIfChanged(leader: string | null): void {
    // The key is only compared, so its marks are arbitrary.
    const memberKeys = this.#listResponsiveMembers().map(
      ({ node, isServing, canQueryGlobalDatabase }) =>
        `${node}${isServing ? '' : '-'}${canQueryGlobalDatabase ? '' : '?'}`,
    );
    const pollKey = [leader ?? '', ...memberKeys].join(' ');
    if (pollKey === this.#lastPollKey) return;
    this.#lastPollKey = pollKey;
    this.#cluster.memberListQuery.pollNow();
    this.#cluster.globalDatabaseQuery.pollNow();
  }

  /** Builds the observations of the lab. */
  getObservations(hasPersisted: HasPersisted): Observations {
    const servers = this.#listServers();
    const assessment = this.#assess(servers);
    const evidence = this.#collectEvidence(servers);
    const { leader } = getQuorum(assessment.reportedDatabase);
    const probeResult = this.#applyProbes(assessment.database, evidence, leader);
    const warnings = this.#buildWarnings(servers, assessment, evidence, hasPersisted);
    const tables = this.#cluster.globalDatabaseQuery.value?.rows ?? null;
    const servingNodes = listServingNodes(servers);
    const { serviceName } = this.productLayout;
    return {
      ...(tables === null ? {} : { config: readClusterConfig(tables.config) }),
      databases: [markEmptyStarts(probeResult.database, this.#collectEvidenceOfAllNodes(servers))],
      members: this.#buildMemberViews(servers, assessment),
      zones: this.#zoneMemory.zones,
      entities: this.#buildEntities(servers),
      services: new Map(servingNodes.map((node) => [node, [serviceName]])),
      versions: new Map(servingNodes.map((node) => [node, { [serviceName]: this.#daemons.get(node)?.version }])),
      answers: new Map(servers.map(({ node, api }) => [node.node, api] as const)),
      // If an API is known to be unresponsive, a failed probe of it is no news.
      warnings: [...warnings, ...probeResult.warnings.filter(({ node }) => !hasApiWarning(warnings, node))],
    };
  }

  /** Builds a view of each member in the last member list, with details from the other two records. */
  #buildMemberViews(
    servers: readonly LxdServer[],
    { reportedDatabase, impairments, upgrade }: ClusterAssessment,
  ): readonly MemberView[] {
    const { memberListQuery, globalDatabaseQuery } = this.#cluster;
    const servingNodes = listServingNodes(servers);
    const memberSources = {
      observed: memberListQuery.observed,
      raftServers: findLeaderServerList(servers) ?? this.#listResponsiveMembers()[0]?.raftServers ?? [],
      memberRows: globalDatabaseQuery.value?.rows.nodes ?? [],
      waitingNodes: upgrade?.waitingNodes ?? [],
      // If the member list still calls one of these nodes Offline, its view marks that status as outdated.
      healthyNodes: reportedDatabase.replicas
        .filter(({ node, cut }) => servingNodes.includes(node) && cut !== true && !impairments.has(node))
        .map(({ node }) => node),
      findNodeByAddress: (address: string) => findLxdNodeByAddress(servers, address),
    };
    return (memberListQuery.value ?? []).map((member) => buildLxdMemberView(member, memberSources));
  }

  /** Builds the entities, such as instances, from the global database. Null until that has been read. */
  #buildEntities(servers: readonly LxdServer[]): EntitiesView | null {
    const { value, observed } = this.#cluster.globalDatabaseQuery;
    if (value === null) return null;
    const tables = withUnavailableObjects(value.rows, value.listedWarnings);
    const entities = buildLxdEntities(tables, value.instanceStatuses, this.productLayout.clientCommand);
    return {
      ...observed,
      entities: mapEntitiesToNodes(entities, tables.nodes, (address) => findLxdNodeByAddress(servers, address)),
    };
  }

  /** Builds all warnings except those of the probes. */
  #buildWarnings(
    servers: readonly LxdServer[],
    { reportedDatabase, impairments, upgrade }: ClusterAssessment,
    evidence: ClusterEvidence,
    hasPersisted: HasPersisted,
  ): readonly Warning[] {
    const { memberListQuery, globalDatabaseQuery } = this.#cluster;
    const contents = globalDatabaseQuery.observed.answers ? globalDatabaseQuery.value : null;
    const formsCluster = this.lab.request.settings['form'] !== false;
    const { lastFailure } = memberListQuery;
    const stuckErrors = this.#stuckMembers.failingMembers.map((daemon) => ({
      node: daemon.node,
      text: this.#stuckMembers.getLastError(daemon) ?? '',
    }));
    return buildLxdWarnings(
      {
        lab: this.lab.request.name,
        sources: this.productLayout,
        database: withLinkFaultEffects(reportedDatabase, this.lab.links),
        impairments,
        upgrade,
        leftovers: this.#findLeftovers(findLeaderServerList(servers)),
        memberRows: this.#getMemberRows(),
        members: memberListQuery.observed.answers ? (memberListQuery.value ?? []) : null,
        findNodeByAddress: (address) => findLxdNodeByAddress(servers, address),
        stuckApis: { errors: stuckErrors, hangingNodes: this.#listHangingNodes() },
        apiError: lastFailure === null ? null : { node: lastFailure.node.node, text: lastFailure.text },
        evidence,
        ...(contents !== null && {
          reports: {
            listedWarnings: contents.listedWarnings,
            offlineThresholdSeconds: Number(readClusterConfig(contents.rows.config)['cluster.offline_threshold']),
          },
        }),
        // These nodes get a warning if they are not members. In a lab that is not formed, none should.
        respondingNodes: formsCluster ? listServingNodes(servers) : [],
      },
      hasPersisted,
    );
  }

  /**
   * Returns the members whose daemon is responsive, ordered by how suitable they are for queries: heard before silent,
   * serving before not serving, connected before cut, then the leader (which sees every heartbeat) before the others.
   * Left out are nodes that are no Raft server, and *foreign* nodes, which follow the leader of another cluster, e.g.
   * after a reinstallation.
   */
  #listResponsiveMembers(): readonly DaemonSource[] {
    const foreignNodes = listForeignLxdNodes(this.#listServers());
    const daemonsWithPenalty = this.lab.nodes.all.flatMap((node) => {
      const daemon = this.#findResponsiveDaemon(node);
      if (daemon === null || daemon.ownRaftServer === null || foreignNodes.includes(node.node)) return [];
      const isCut = listDetachedAddresses(node).length > 0;
      // Each penalty outweighs all that follow it.
      const flaws = [daemon.sockets.isCutOff, !daemon.isServing, isCut, !isDqliteLeader(daemon)];
      const penalty = flaws.reduce((sum, hasFlaw) => 2 * sum + Number(hasFlaw), 0);
      return [{ daemon, penalty }];
    });
    return daemonsWithPenalty.toSorted((a, b) => a.penalty - b.penalty).map(({ daemon }) => daemon);
  }

  /**
   * Returns the nodes that keep their connections open without responding: paused nodes, and those whose daemon hangs.
   */
  #listHangingNodes(): readonly string[] {
    const isHanging = ({ node, state }: FoundNode) => {
      const daemon = this.#daemons.get(node);
      return (
        state === 'paused' ||
        (state === 'running' && daemon?.answers === false && !daemon.hasNoListener && !daemon.asking)
      );
    };
    return this.lab.nodes.all.filter(isHanging).map(({ node }) => node);
  }

  /** Returns the daemon of a node, or null if it does not respond. */
  #findResponsiveDaemon(node: FoundNode): DaemonSource | null {
    const daemon = this.#daemons.get(node.node);
    return node.state === 'running' && daemon?.answers === true ? daemon : null;
  }

  /** Returns whether the API of a node responds, which requires that its daemon serves requests and does not hang. */
  #getApiStatus(node: FoundNode): Observed {
    const daemon = this.#daemons.get(node.node);
    // The dqlite server is polled more often than the API, so it reveals a hang first. On a disconnected node it cannot
    // be polled, so its silence means nothing there.
    const doesDatabaseHang = daemon?.isDatabaseResponsive === false && listDetachedAddresses(node).length === 0;
    return toObserved(this.productLayout.serviceName, {
      lastAnswerAt: daemon?.lastServedAt ?? null,
      answers: this.#findResponsiveDaemon(node)?.isServing === true && !doesDatabaseHang,
      asking: this.#daemons.isAwaitingFirstResponse(node.node),
    });
  }

  /** Returns each node of the lab with its daemon, and whether its API responds. */
  #listServers(): readonly LxdServer[] {
    return this.lab.nodes.all.map((node) => {
      const daemon = this.#daemons.get(node.node) ?? null;
      return { node, api: this.#getApiStatus(node), daemon };
    });
  }

  /** Returns the rows of LXD's table of members (`nodes`), or null while they are unknown. */
  #getMemberRows(): readonly SqlResultRow[] | null {
    const { value, observed } = this.#cluster.globalDatabaseQuery;
    return observed.answers ? (value?.rows.nodes ?? null) : null;
  }

  #collectEvidenceOfAllNodes(servers: readonly LxdServer[]): ClusterEvidence {
    const { value, observed } = this.#cluster.globalDatabaseQuery;
    return this.#evidence.getCurrentEvidence(observed.answers ? (value?.rows ?? null) : null, (address) =>
      findLxdNodeByAddress(servers, address),
    );
  }

  #collectEvidence(servers: readonly LxdServer[]): ClusterEvidence {
    const evidence = this.#collectEvidenceOfAllNodes(servers);
    // Leave out foreign nodes, whose certificates belong to another cluster.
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
      return daemon !== undefined && !daemon.asking && !(daemon.isServing && daemon.isDatabaseResponsive);
    };
    // The query only selects two kinds of LXD's own warnings: a failed heartbeat, whose subject is the member that
    // missed it, and clock skew, which has no subject.
    const isClockSkewWarning = (row: SqlResultRow) => row['subject'] === null;
    const isQuorumLost = state === 'lost' && !asking;
    return (
      isQuorumLost ||
      this.#cluster.memberListQuery.lastFailure !== null ||
      (this.#cluster.globalDatabaseQuery.value?.rows.warnings ?? []).some(isClockSkewWarning) ||
      this.lab.nodes.runningNames.some(isDown)
    );
  }

  /** Returns the leftovers: the Raft servers that have had no row in the table of members for some time. */
  #findLeftovers(raftServers: readonly RaftNode[] | null): readonly RaftNode[] {
    const memberRows = this.#getMemberRows();
    return this.#debouncers.leftovers.runRound(
      this.lab.now(),
      (hasPersisted) => findLeftovers(raftServers, memberRows, hasPersisted),
      { hasAllData: raftServers !== null && memberRows !== null },
    );
  }

  /**
   * Cross-checks all reports, and returns:
   * - `reportedDatabase`: the database as its servers report it
   * - `impairments`: by node, why a server that responds cannot vote
   * - `database`: `reportedDatabase` with those servers marked as impaired, which is what users see
   * - `upgrade`: the rolling upgrade in progress, or null
   */
  #assess(servers: readonly LxdServer[]): ClusterAssessment {
    const { memberListQuery } = this.#cluster;
    const since = this.#leaderlessTimer.since;
    return assessCluster({
      labName: this.lab.request.name,
      config: readClusterConfig(this.#cluster.globalDatabaseQuery.value?.rows.config ?? []),
      product: this.productLayout.productName,
      databaseInfo: {
        ...this.productLayout.database,
        ...dqliteReplication,
        ports: findLxdPorts(this.#listResponsiveMembers()[0]),
        electionTimer: null,
        ...(since === null ? {} : { leaderlessSince: since }),
      },
      servers,
      memberRows: this.#getMemberRows(),
      members: memberListQuery.observed.answers ? memberListQuery.value : null,
      unreachableAddresses: this.#unreachablePeers.peers,
      evidence: this.#collectEvidence(servers),
      dataFolder: this.productLayout.globalDatabaseFolder,
      debouncer: this.#debouncers.votes,
      now: this.lab.now(),
    });
  }
}

/** Returns the ports that a member advertises, or the deployed ones while no member responds. */
function findLxdPorts(member: DaemonSource | undefined): DatabasePorts {
  if (member?.address == null) return lxdPorts;
  const getPort = (address: string | null) => Number(/:(\d+)$/.exec(address ?? '')?.[1] ?? lxdPorts.peers);
  return {
    ...lxdPorts,
    peers: getPort(member.address),
    clients: getPort(getClientUrl(member.clientAddress, member.toIpAddress(member.address))),
  };
}

const listServingNodes = (servers: readonly LxdServer[]): readonly string[] =>
  servers.filter(({ api }) => api.answers).map(({ node }) => node.node);

/** Whether a warning says that the API is unresponsive, in the whole cluster or on this node. */
const hasApiWarning = (warnings: readonly Warning[], node: string | undefined): boolean =>
  warnings.some(
    (warning) =>
      warning.code === 'database/api-silent' || (warning.code === 'node/api-silent' && warning.node === node),
  );
