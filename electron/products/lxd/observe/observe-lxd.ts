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

/** Owns the sources of an LXD lab, tells them what to poll, and combines their state into the lab's observations. */
class LxdWatch implements ProductWatch {
  /** The daemon and the dqlite server of each node. */
  readonly #daemons: NodeSources<DaemonSource>;
  /** The member list and the global database, read through one member. */
  readonly #cluster: ClusterSource;
  /** The certificates, disks and logs that can explain a fault. */
  readonly #evidence: EvidenceSource;
  /** Tests writes, and the connections between followers. */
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
  readonly #leaderlessTimer = new LeaderlessTimer();

  constructor(
    private readonly lab: ObservedLab,
    private readonly productLayout: LxdSources,
  ) {
    const { engine, now, reportChange: onChange } = lab;
    this.#cluster = lab.addPart(
      new ClusterSource({
        sources: productLayout,
        now,
        listResponsiveDaemons: () => this.#listResponsiveMembers().filter(({ isServing }) => isServing),
        listSteadyDaemons: () =>
          this.#listResponsiveMembers().filter(({ canQueryGlobalDatabase }) => canQueryGlobalDatabase),
        onChange,
      }),
    );
    this.#unreachablePeers = lab.addPart(new UnreachablePeers(onChange, () => lab.links.worstDelayMs));
    this.#stuckMembers = new StuckMembers({
      now,
      query: ({ sockets }, timeoutMs) =>
        requestDaemon(sockets, productLayout.socketPath, { path: '/1.0/projects', timeoutMs }),
      onChange,
    });
    this.#debouncers = {
      votes: lab.addPart(new ProblemDebouncer(onChange)),
      leftovers: lab.addPart(new ProblemDebouncer(onChange)),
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
    this.#applyProbes = createMemberProbe(lab, productLayout, this.#daemons);
  }

  get settled(): boolean {
    return (
      // A member that has only just reported a leader is about to be queried for the global database. So wait until it
      // has reported the same leader twice in a row.
      this.#listResponsiveMembers().every(
        ({ dqliteStatus }) => dqliteStatus === null || dqliteStatus.leader === null || dqliteStatus.hasStableLeader,
      ) &&
      this.#cluster.memberListQuery.settled &&
      this.#cluster.globalDatabaseQuery.settled
    );
  }

  get waiting(): boolean {
    return this.#stuckMembers.isInitialPollPending;
  }

  close(): void {
    this.#stuckMembers.setPolledMembers([]);
  }

  /**
   * Tells the sources what to poll, given the current leader and faults, and polls the cluster if its members changed.
   */
  reactToChange(): void {
    const { reportedDatabase, impairments } = this.#assess(this.#listServers());
    const { leader } = getQuorum(reportedDatabase);
    this.#evidence.setLabHasProblem(
      impairments.size > 0 || this.#debouncers.votes.waiting || this.#hasSymptoms(reportedDatabase),
    );
    this.#leaderlessTimer.record(leader !== null, this.lab.now());
    this.#unreachablePeers.setLeaderSockets(leader === null ? null : (this.#daemons.get(leader)?.sockets ?? null));
    const membersWithStableLeader = this.#listResponsiveMembers().filter(
      ({ isServing, dqliteStatus }) => isServing && dqliteStatus?.hasStableLeader === true,
    );
    // While a node hangs, test whether the API of the other members is stuck too.
    const mayApisBeStuck = leader !== null && this.#listHangingNodes().length > 0;
    this.#stuckMembers.setPolledMembers(mayApisBeStuck ? membersWithStableLeader : []);
    const memberKeys = this.#listResponsiveMembers().map(
      ({ node, isServing, canQueryGlobalDatabase }) =>
        `${node}${isServing ? '' : '-'}${canQueryGlobalDatabase ? '' : '?'}`,
    );
    const pollKey = [leader ?? '', ...memberKeys].join(' ');
    if (pollKey !== this.#lastPollKey) {
      this.#lastPollKey = pollKey;
      this.#cluster.memberListQuery.pollNow();
      this.#cluster.globalDatabaseQuery.pollNow();
    }
  }

  /** Builds the observations of the lab. */
  getObservations(hasPersisted: HasPersisted): Observations {
    const servers = this.#listServers();
    const { reportedDatabase, impairments, upgrade, database } = this.#assess(servers);
    const evidence = this.#collectEvidence(servers);
    const probeResult = this.#applyProbes(database, evidence, getQuorum(reportedDatabase).leader);
    const { memberListQuery, globalDatabaseQuery } = this.#cluster;
    const tables = globalDatabaseQuery.value?.rows ?? null;
    const findNode = (address: string) => findLxdNodeByAddress(servers, address);
    const apiStatusByNode = new Map(servers.map(({ node, api }) => [node.node, api] as const));
    const servingNodes = servers.filter(({ api }) => api.answers).map(({ node }) => node.node);
    const formsCluster = this.lab.request.settings['form'] !== false;
    const leaderServerList = findLeaderServerList(servers);
    const memberSources = {
      observed: memberListQuery.observed,
      raftServers: leaderServerList ?? this.#listResponsiveMembers()[0]?.raftServers ?? [],
      memberRows: tables?.nodes ?? [],
      waitingNodes: upgrade?.waitingNodes ?? [],
      healthyNodes: reportedDatabase.replicas
        .filter(({ node, cut }) => servingNodes.includes(node) && cut !== true && !impairments.has(node))
        .map(({ node }) => node),
      findNodeByAddress: findNode,
    };
    const entities: EntitiesView | null =
      tables === null
        ? null
        : {
            ...globalDatabaseQuery.observed,
            entities: mapEntitiesToNodes(
              buildLxdEntities(
                tables,
                globalDatabaseQuery.value?.instanceStatuses ?? {},
                this.productLayout.clientCommand,
              ),
              tables.nodes,
              findNode,
            ),
          };
    const { lastFailure } = memberListQuery;
    const stuckErrors = this.#stuckMembers.failingMembers.map((daemon) => ({
      node: daemon.node,
      text: this.#stuckMembers.getLastError(daemon) ?? '',
    }));
    const warnings = buildLxdWarnings(
      {
        lab: this.lab.request.name,
        sources: this.productLayout,
        database: reportedDatabase,
        impairments,
        upgrade,
        leftovers: this.#findLeftovers(leaderServerList),
        memberRows: this.#getMemberRows(),
        members: memberListQuery.observed.answers ? (memberListQuery.value ?? []) : null,
        findNodeByAddress: findNode,
        stuckApis: { errors: stuckErrors, hangingNodes: this.#listHangingNodes() },
        apiError: lastFailure === null ? null : { node: lastFailure.node.node, text: lastFailure.text },
        evidence,
        // These nodes get a warning if they are not members. In a lab that is not formed, none should.
        respondingNodes: formsCluster ? servingNodes : [],
      },
      hasPersisted,
    );
    // A warning about an unresponsive API replaces the warnings of the probes for that node.
    const hasApiWarning = (node: string | undefined) =>
      warnings.some(
        (warning) =>
          warning.code === 'database/api-silent' || (warning.code === 'node/api-silent' && warning.node === node),
      );
    return {
      ...(tables === null ? {} : { config: readClusterConfig(tables.config) }),
      databases: [probeResult.database],
      members: (memberListQuery.value ?? []).map((member) => buildLxdMemberView(member, memberSources)),
      entities,
      services: new Map(servingNodes.map((node) => [node, [this.productLayout.serviceName]])),
      versions: new Map(
        servingNodes.map((node) => [node, { [this.productLayout.serviceName]: this.#daemons.get(node)?.version }]),
      ),
      answers: apiStatusByNode,
      warnings: [...warnings, ...probeResult.warnings.filter(({ node }) => !hasApiWarning(node))],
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
      if (daemon === null || daemon.ownRaftServer === null || foreignNodes.includes(node.node)) return [];
      const isCut = listDetachedAddresses(node).length > 0;
      // Each penalty outweighs all that follow it.
      const penalty = (daemon.isServing ? 0 : 4) + (isCut ? 2 : 0) + (isDqliteLeader(daemon) ? 0 : 1);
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

  #collectEvidence(servers: readonly LxdServer[]): ClusterEvidence {
    const { value, observed } = this.#cluster.globalDatabaseQuery;
    const evidence = this.#evidence.getCurrentEvidence(observed.answers ? (value?.rows ?? null) : null, (address) =>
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
      return daemon !== undefined && !daemon.asking && !(daemon.isServing && daemon.isDatabaseResponsive);
    };
    // LXD records its own warnings in the global database.
    const isClockSkewWarning = (row: SqlResultRow) => row['subject'] === null;
    return (
      (state === 'lost' && !asking) ||
      this.#cluster.memberListQuery.lastFailure !== null ||
      (this.#cluster.globalDatabaseQuery.value?.rows.warnings ?? []).some(isClockSkewWarning) ||
      this.lab.nodes.runningNames.some(isDown)
    );
  }

  /** Returns the leftovers: the Raft servers that have had no row in the table of members for some time. */
  #findLeftovers(raftServers: readonly RaftNode[] | null): readonly RaftNode[] {
    const memberRows = this.#getMemberRows();
    const areInputsKnown = raftServers !== null && memberRows !== null;
    return this.#debouncers.leftovers.runRound(
      this.lab.now(),
      (hasPersisted) => findLeftovers(raftServers, memberRows, hasPersisted),
      {
        hasAllData: areInputsKnown,
      },
    );
  }

  /**
   * Builds the view of the database, both as its servers report it and with the impaired replicas marked. Also finds
   * any rolling upgrade.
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
        ports: lxdPorts,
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
