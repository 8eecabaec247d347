import { hasElections } from '../../../../shared/model/replication.ts';
import type { DatabaseView } from '../../../../shared/model/database.ts';
import type { ChassisView } from '../../../../shared/model/logical-view.ts';
import { listForeignReplicas } from '../../../../shared/verdict/foreign.ts';
import type { Observed } from '../../../../shared/model/observed.ts';
import { isSameProblem, type Warning } from '../../../../shared/model/warning.ts';
import { getQuorum } from '../../../../shared/verdict/quorum.ts';
import { probeClients, type ProbedDatabase } from '../../../core/observers/client-probe.ts';
import { ProblemDebouncer, type HasPersisted } from '../../../core/observers/problem-debouncer.ts';
import type { ObservedLab, ProductWatch } from '../../../core/observers/observed-lab.ts';
import type { Observations } from '../../../core/observers/observer.ts';
import { toObserved } from '../../../core/observers/poll-nodes.ts';
import { nodeTimers } from '../../../lib/node-timers.ts';
import { createOvsdbProbe } from '../client/probe.ts';
import { formatAllRemotes, remoteKeys } from '../client/remote-settings.ts';
import { ChassisWatch } from './chassis/watch.ts';
import { findNoQuote, LogQuotes, type FindQuote } from './daemons/log-quotes.ts';
import { OvnDatabases } from './databases.ts';
import { listOvnDiagnoses } from './diagnoses.ts';
import { NetworkReader } from './network/reader.ts';
import { hasLoadedMarker } from '../data/loaded-marker.ts';
import type { TablesWatch } from './network/tables-watch.ts';
import { northboundTables, southboundTables } from './network/tables.ts';
import { BacklogCheck } from './northd/backlog-check.ts';
import { NorthdWatch } from './northd/watch.ts';
import type { ProductMember, ProductMembership, OvnSources } from './sources.ts';
import { buildUnformedWarning, addUnfinishedMembers } from './unfinished.ts';
import { SchemaCheck } from './schemas.ts';
import { adviseUpgradeBeforeConversion } from './versions.ts';
import { FaultDelays, type IsDue } from './daemons/delays.ts';
import { addRestrictedClients, buildUnresolvedNotice, checkClientRemotes, type RemotesFinding } from './remotes.ts';
import { ClientRoutes } from './routes/client-routes.ts';
import { splitRemotes } from './routes/endpoints.ts';
import { resolveNodeName } from './routes/node-names.ts';

/**
 * Creates the observer of a lab with OVN. It combines the status of the databases, northd, the chassis and the logical
 * network into the lab's observations and warnings.
 */
export function watchOvn(lab: ObservedLab, sources: OvnSources): ProductWatch & { readonly routes: ClientRoutes } {
  return new OvnWatch(lab, sources);
}

/**
 * Owns the parts of the observer, each of which watches one aspect of the lab. `reactToChange` is called after each
 * change and drops the cached observations, and `getObservations` rebuilds them.
 */
class OvnWatch implements ProductWatch {
  readonly routes: ClientRoutes;
  readonly #databases: OvnDatabases;
  /** The client probe of each database, by database id. */
  readonly #clientProbes = new Map<string, (database: DatabaseView) => ProbedDatabase>();
  /** The schema check of each database, by database id. */
  readonly #schemaChecks = new Map<string, SchemaCheck>();
  readonly #northd: NorthdWatch;
  readonly #backlogCheck: BacklogCheck;
  readonly #logQuotes: LogQuotes;
  /** The observer of the chassis, or null if the lab's nodes are not chassis. */
  readonly #chassis: ChassisWatch | null;
  readonly #northbound: TablesWatch;
  readonly #southbound: TablesWatch;
  readonly #networkReader: NetworkReader;
  /** The product's list of members, or null if it has none. */
  readonly #membership: ProductMembership | null;
  /**
   * The cached observations, with their debounced warnings. They are expensive to build for a large lab, so they are
   * only rebuilt after a change.
   */
  #cachedObservations: Observations | null = null;
  /** Who started northd when the observations were cached. No source of this observer reports a change of that. */
  #cachedNorthdStarter: string | null = null;
  readonly #debouncer: ProblemDebouncer;
  readonly #faultDelays: FaultDelays;

  constructor(
    private readonly lab: ObservedLab,
    private readonly sources: OvnSources,
  ) {
    const { nodes } = lab;
    this.#debouncer = lab.addPart(new ProblemDebouncer(lab.reportChange, lab.pace));
    this.#faultDelays = lab.addPart(new FaultDelays(lab));
    const databases = new OvnDatabases(lab, sources, {
      findNodeByAddress: (address) => nodes.findNameByAddress(resolveNodeName(nodes, address)),
      isNodeResponding: (node) => this.#observeNode(node).answers,
      getMemberRole: (node) =>
        this.#membership?.members.find(({ member }) => member.name === node)?.member.role ?? null,
      isCentral: (node) => getListedServices(this.#membership?.members ?? [], node).includes('central'),
      isUnjoined: (node) => this.#membership?.getUnjoinedObservation(node) != null,
    });
    this.#databases = lab.addPart(databases);
    const routes = new ClientRoutes(lab, sources, (id) =>
      nodes.runningNames.flatMap((node) => [
        ...splitRemotes(this.#getRemotesSetting(node, id)),
        ...this.#northd.listRemotes(node, id),
      ]),
    );
    this.routes = routes;
    // The database `cluster` is MicroOVN's own, and gets neither a client probe nor a schema check.
    for (const database of sources.databases) {
      const { id } = database;
      if (id === 'cluster' || sources.clients === undefined) continue;
      const clients = { ...sources.clients, getTlsFiles: routes.getTlsFiles };
      const probe = createOvsdbProbe(lab, database, clients, {
        getRemotes: (node) => this.#getRemotesSetting(node, id),
        getServerAddress: (node) => routes.getServerAddress(id, node),
        onFailure: routes.refresh,
      });
      this.#clientProbes.set(id, probeClients(lab, probe));
    }
    this.#northd = lab.addPart(new NorthdWatch(lab, sources, routes, (node, id) => this.#getRemotesSetting(node, id)));
    this.#backlogCheck = lab.addPart(new BacklogCheck(lab.reportChange));
    this.#logQuotes = lab.addPart(new LogQuotes(lab));
    this.#chassis = sources.chassis === null ? null : lab.addPart(new ChassisWatch(lab, sources.chassis));
    const contents = {
      nb: databases.monitorContents('nb', northboundTables),
      sb: databases.monitorContents('sb', southboundTables),
    };
    for (const database of sources.databases)
      if (database.id !== 'cluster')
        this.#schemaChecks.set(
          database.id,
          lab.addPart(new SchemaCheck(lab, database, contents[database.id].tablesWatch)),
        );
    this.#northbound = contents.nb.tablesWatch;
    this.#southbound = contents.sb.tablesWatch;
    this.#networkReader = new NetworkReader(contents.nb, contents.sb, {
      findNodeOfChassis: (chassis) => this.#findChassisNode(chassis),
      isNodeRunning: (node) => nodes.getState(node) === 'running',
      getBfdState: (node) => this.#chassis?.getBfdState(node) ?? null,
    });
    this.#membership =
      sources.createMembershipObserver?.(lab, {
        watchTables: (id, tables) => databases.monitorContents(id, tables).tablesWatch,
        isResponding: (node) => this.#observeServers(node).answers,
      }) ?? null;
  }

  reactToChange(): void {
    this.#cachedObservations = null;
  }

  getObservations(): Observations {
    const { startedBy } = this.sources.northd;
    if (startedBy !== this.#cachedNorthdStarter) this.#cachedObservations = null;
    this.#cachedNorthdStarter = startedBy;
    this.#cachedObservations ??= this.#observe();
    const [nbGlobalRow] = this.#northbound.tables.getTable('NB_Global').values();
    // Members whose workload port was never connected are marked as unfinished. That depends on the current time, so it
    // is not cached. It is skipped if the Northbound was loaded from a user's file, which could look like an
    // interrupted deploy.
    return this.sources.hasWorkloads === true && !hasLoadedMarker(nbGlobalRow)
      ? addUnfinishedMembers(this.#cachedObservations, this.lab)
      : this.#cachedObservations;
  }

  /** Builds the observations, with the warnings that are not confirmed yet. */
  #observe(): Observations {
    // The two wrappers supply `hasPersisted`, which delays warnings, and `findQuote`, which searches logs. They wrap
    // the whole build, so that they can afterwards forget the problems and logs that it has not asked about.
    const observations = this.#debouncer.runRound(this.lab.now(), (hasPersisted) =>
      this.#logQuotes.evaluateWarnings((findQuote) => this.#buildObservations(hasPersisted, findQuote)),
    );
    const { hasSuspects, isSuspected } = this.#debouncer;
    const { warnings, unconfirmed = [] } = observations;
    const supposed = [...(hasSuspects ? this.#databases.warnings(isSuspected, findNoQuote) : []), ...unconfirmed];
    return { ...observations, unconfirmed: supposed.filter((one) => !warnings.some((due) => isSameProblem(due, one))) };
  }

  /**
   * Builds the observations in stages: the databases with the results of the client probes, the logical network,
   * northd, and the chassis with their tunnels. The warnings of all stages are then combined.
   */
  #buildObservations(hasPersisted: HasPersisted, findQuote: FindQuote): Observations {
    const { nodes } = this.lab;
    const { names: nodeNames } = nodes;
    const probedDatabases = this.routes
      .addClientAddresses(this.#databases.listViews())
      .map((database) => this.#clientProbes.get(database.id)?.(database) ?? { database, warnings: [] });
    const members = this.#membership?.members ?? null;
    // `backlog` is a change that northd has not processed yet. `network` serves as the revision, since it changes with
    // the contents of the databases.
    const networkState = this.#networkReader.read(nodeNames);
    const { logical, network } = networkState;
    const southboundNode = nodes.findByName(this.#southbound.node ?? '');
    const timers = southboundNode === undefined ? nodeTimers : this.lab.getSockets(southboundNode.id).timers;
    const backlog = this.#backlogCheck.filter(networkState.backlog, timers);
    const northd = this.#northd.evaluate(
      probedDatabases.map(({ database }) => database),
      { backlog, revision: network },
      findQuote,
    );
    const { databases } = northd;
    const chassisNodes = logical.chassis.map((view) => ({ ...view, node: this.#findChassisNode(view) }));
    const nodesWithChassis = new Set(chassisNodes.map(({ node }) => node));
    const chassis = this.#evaluateChassis({ networkState, databases, chassisNodes, members }, findQuote);
    const northdVersions = new Map(nodeNames.map((node) => [node, this.#northd.getVersion(node)]));
    // The nodes whose deploy was interrupted before their database servers were started.
    const unformedNodes = nodes.runningNames.filter(
      (node) => this.sources.isChassisOnly?.(node) !== true && this.#databases.isUnformed(node),
    );
    const listServices = (node: string) =>
      members === null
        ? this.#listRunningServices(node, databases, nodesWithChassis)
        : getListedServices(members, node);
    const knownWarnings = [
      ...unformedNodes.map((node) => buildUnformedWarning(this.lab.request.name, node)),
      ...this.#databases.warnings(hasPersisted, findQuote),
      ...probedDatabases.flatMap((one) => one.warnings),
      ...this.routes.listUntestedWarnings(),
      ...databases
        .flatMap((one) => this.#listSchemaWarnings(one))
        .map((warning) => adviseUpgradeBeforeConversion(this.lab.request.name, warning, northdVersions)),
      ...northd.warnings.map((warning) => this.#northd.linkToLostSettings(warning, chassis.warnings)),
      ...chassis.warnings,
    ];
    // A node whose client fails already has a warning with that error, so it gets no warning about too few remotes.
    const failingNodes = [
      ...chassis.warnings.flatMap(({ code, node }) => (code === 'product/diagnosis' ? [] : node)),
      ...probedDatabases.flatMap((one) => one.warnings.map(({ quote }) => quote?.node)),
    ];
    const brokenChassisNodes = chassis.warnings
      .filter(({ code }) => code === 'chassis/not-working')
      .map(({ node }) => node);
    const diagnosisFacts = {
      lab: this.lab.request.name,
      nodes: nodes.all,
      databases,
      logical,
      southbound: this.#southbound.tables,
      labChassisNames: chassisNodes.flatMap(({ name, node }) => (node === null ? [] : name)),
      warnings: knownWarnings,
    };
    const checkTimed = (isDue: IsDue) => {
      // An ovn-controller that does not work depends on no node.
      const remotesFindings = databases
        .flatMap((one) => this.#checkRemotes(one, isDue))
        .filter(({ warning }) => warning.database !== 'sb' || !brokenChassisNodes.includes(warning.node));
      const remotesWarnings = remotesFindings
        .map(({ warning }) => warning)
        .filter(({ node }) => !failingNodes.includes(node));
      return { remotesFindings, warnings: [...remotesWarnings, ...listOvnDiagnoses(diagnosisFacts, isDue)] };
    };
    const timed = this.#faultDelays.runRound(checkTimed);
    const warnings = [...knownWarnings, ...timed.warnings];
    const supposedWarnings = [
      ...(northd.unconfirmed ?? []),
      ...chassis.unconfirmed,
      ...this.#faultDelays.suppose((isDue) => checkTimed(isDue).warnings),
    ];
    return {
      databases: databases.map((database) => addRestrictedClients(database, timed.remotesFindings)),
      members: members?.map(({ member }) => member) ?? [],
      nodesWithoutServer: this.#listChassisOnlyMembers(nodesWithChassis, logical.sb.answers),
      tunnels: chassis.tunnels,
      logical: { ...logical, chassis: logical.chassis.map((view) => this.#markIfConnected(view)) },
      network,
      services: new Map(nodeNames.map((node) => [node, listServices(node)])),
      versions: new Map(
        nodeNames.map((node) => [
          node,
          { 'ovn-northd': northdVersions.get(node), 'ovn-controller': this.#chassis?.getVersion(node) },
        ]),
      ),
      answers: new Map(nodeNames.map((node) => [node, this.#observeNode(node)])),
      unfinishedMembers: new Set(unformedNodes),
      warnings,
      unconfirmed: supposedWarnings,
    };
  }

  /**
   * Compares each chassis with what the databases and the product say about it. Returns the tunnels and the warnings,
   * which are empty if the lab has no chassis.
   */
  #evaluateChassis(
    {
      networkState,
      databases,
      chassisNodes,
      members,
    }: {
      readonly networkState: ReturnType<NetworkReader['read']>;
      readonly databases: readonly DatabaseView[];
      readonly chassisNodes: readonly (ChassisView & { readonly node: string | null })[];
      readonly members: readonly ProductMember[] | null;
    },
    findQuote: FindQuote,
  ): ReturnType<ChassisWatch['evaluate']> {
    const { logical, chassisLags, northdVersion } = networkState;
    const southbound = databases.find(({ id }) => id === 'sb');
    const southboundWorks = logical.sb.answers && southbound !== undefined && acceptsWrites(southbound);
    if (this.#chassis === null) return { tunnels: [], warnings: [], unconfirmed: [] };
    const hasSecondCluster = databases.some((database) => listForeignReplicas(database).length > 0);
    return this.#chassis.evaluate(
      {
        listChassis: (node) => chassisNodes.filter((one) => one.node === node),
        chassisLags,
        northdVersion,
        expectedSouthboundAddresses: southbound === undefined ? null : formatAllRemotes(southbound),
        southboundWorks,
        isChassisEnabled: (node) => {
          if (members === null) return null;
          // The members of a second cluster can use this one's Southbound, as in MicroOVN's datapath-only mode.
          if (hasSecondCluster && members.every(({ member }) => member.name !== node))
            return chassisNodes.some((one) => one.node === node);
          if (!['chassis', 'switch'].every((one) => getListedServices(members, node).includes(one))) return false;
          // The services of a member are listed before its join has started them.
          return members.some(({ member }) => member.name === node && member.joining === true) ? null : true;
        },
      },
      findQuote,
    );
  }

  /**
   * Lists the nodes that have no database server by design, and belong to the cluster as a chassis. Such a node is only
   * left out if it is running, and a responding Southbound shows that its chassis is missing.
   */
  #listChassisOnlyMembers(
    nodesWithChassis: ReadonlySet<string | null>,
    isSouthboundResponding: boolean,
  ): readonly string[] {
    const { nodes } = this.lab;
    const countsAsChassis = (node: string) =>
      nodesWithChassis.has(node) || !isSouthboundResponding || nodes.getState(node) !== 'running';
    return nodes.names.filter((node) => this.sources.isChassisOnly?.(node) === true && countsAsChassis(node));
  }

  #listSchemaWarnings(database: DatabaseView): readonly Warning[] {
    return this.#schemaChecks.get(database.id)?.listWarnings(getQuorum(database).leader) ?? [];
  }

  /**
   * Returns a node's *remotes* for a database: the Open vSwitch setting that lists the server addresses which the
   * node's clients use. Undefined if there is no such setting.
   */
  #getRemotesSetting(node: string, id: 'nb' | 'sb'): string | undefined {
    const { clients } = this.sources;
    if (id === 'nb' && clients !== undefined && clients.readsRemotesFromOvs !== true) return undefined;
    return this.#chassis?.switches.get(node)?.settings?.get(remoteKeys[id]);
  }

  /** Returns a finding for each node whose clients know too few of the servers of a Raft database. */
  #checkRemotes(view: DatabaseView, isDue: IsDue): readonly RemotesFinding[] {
    const { nodes, request } = this.lab;
    const database = this.sources.databases.find(({ id }) => id === view.id);
    const completeRemotes = formatAllRemotes(view);
    if (database === undefined || database.id === 'cluster' || completeRemotes === null || !hasElections(view))
      return [];
    if (getQuorum(view).state !== 'quorum') return [];
    const { id } = database;
    return nodes.all.flatMap(({ node, state, since, timeoutFactor = 1 }) => {
      const remotes = state === 'running' ? splitRemotes(this.#getRemotesSetting(node, id)) : [];
      const paths = this.routes.resolveRemotes(node, id, remotes);
      const { runningNames: runningNodes } = nodes;
      const isUnresolved = id === 'sb' && (paths ?? []).length === 0 && remotes.length > 0;
      const finding =
        isUnresolved && this.#chassis?.isConnected(node) === true
          ? { clients: [], warning: buildUnresolvedNotice(node, view, remotes) }
          : paths &&
            checkClientRemotes(request.name, view, { node, databaseId: id, paths, runningNodes, completeRemotes });
      return finding !== null && isDue(`${node} ${id}`, 'setting', [{ since, timeoutFactor }]) ? [finding] : [];
    });
  }

  /** Finds the lab node of a chassis by its host name or name, or else by the address of its tunnels. */
  #findChassisNode({ hostname, name, encapIp }: ChassisView): string | null {
    const { nodes } = this.lab;
    return nodes.all.find(({ node }) => node === hostname || node === name)?.node ?? nodes.findNameByAddress(encapIp);
  }

  /** Marks a chassis as `connected` if the observer has seen its ovn-controller connected to the Southbound. */
  #markIfConnected(view: ChassisView): ChassisView {
    return this.#chassis?.isConnected(this.#findChassisNode(view) ?? '') === true ? { ...view, connected: true } : view;
  }

  /** Reports whether a node responds: through its servers, or through its daemon if it has not joined a cluster. */
  #observeNode(node: string): Observed {
    return this.#membership?.getUnjoinedObservation(node) ?? this.#observeServers(node);
  }

  /** Reports whether a database server or the Open vSwitch of a node responds, and when one last did. */
  #observeServers(node: string): Observed {
    const servers = this.#databases.listServers(node);
    const ovs = this.#chassis?.switches.get(node);
    const lastResponseAt = Math.max(ovs?.lastAnswerAt ?? 0, ...servers.map(({ lastAnswerAt }) => lastAnswerAt ?? 0));
    const hasNeverResponded = lastResponseAt === 0;
    const responds = ovs?.answers === true || servers.some(({ nodeResponds }) => nodeResponds);
    return toObserved('ovsdb-server', {
      lastAnswerAt: hasNeverResponded ? null : lastResponseAt,
      answers: this.lab.nodes.getState(node) === 'running' && responds,
      asking: hasNeverResponded && this.#databases.asking(node),
    });
  }

  /** Lists the services to show on a node's card, for products that have no list of them. */
  #listRunningServices(
    node: string,
    databases: readonly DatabaseView[],
    nodesWithChassis: ReadonlySet<string | null>,
  ): readonly string[] {
    const replicas = databases.flatMap((database) => database.replicas.filter((replica) => replica.node === node));
    const services: string[] = [];
    const runsDatabaseServer = replicas.some(({ answers, votes }) => answers && votes !== null);
    if (runsDatabaseServer) services.push('central');
    // northd is only listed if the user starts it. In other recipes it is part of `central`, or a resource of the
    // cluster manager.
    if (this.sources.northd.startedBy === 'user' && this.#northd.isRunning(node)) services.push('northd');
    if (nodesWithChassis.has(node)) services.push('chassis');
    if (this.#chassis?.switches.get(node)?.answers === true) services.push('switch');
    return services;
  }
}

const acceptsWrites = (database: DatabaseView): boolean =>
  database.outage === undefined && getQuorum(database).leader !== null;

/** Returns the services that the product lists for a node. */
function getListedServices(members: readonly ProductMember[], node: string): readonly string[] {
  return members.find(({ member }) => member.name === node)?.services ?? [];
}
