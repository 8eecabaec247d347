import type { Warning } from '../../../../shared/model/warning.ts';
import type { DatabaseView } from '../../../../shared/model/database.ts';
import { getTally } from '../../../../shared/verdict/quorum.ts';
import { nodeTimers } from '../../../lib/node-timers.ts';
import { findNodeAddress } from '../../../engines/nodes/addresses.ts';
import type { HasPersisted } from '../../observers/problem-debouncer.ts';
import { LeaderlessTimer } from '../../observers/leaderless.ts';
import type { NodeSources, WatchedNode } from '../../observers/node-sources.ts';
import { observeWith } from '../../observers/life-cycle.ts';
import type { ObservedLab, ProductWatch } from '../../observers/observed-lab.ts';
import type { Observations, ObserveContext, Observer } from '../../observers/observer.ts';
import { toObserved } from '../../observers/poll-nodes.ts';
import { getMainDatabase, type FileDatabase, type RecipeFile } from '../format/recipe-file.ts';
import { listRecipeLogs } from '../logs.ts';
import { folderLabNetwork } from '../run-script.ts';
import { repeatUntilObserved } from '../../observers/silent-nodes.ts';
import { queryStatus, type StatusFailure, type StatusResponse } from './query-status.ts';
import { buildFolderDatabaseView, type NodeStatusResult } from './database-view.ts';
import { findRelevantLogLine, CauseMatcher, type NodeSymptom } from './diagnose.ts';
import { applyManagerDependencies } from './managers.ts';
import { markPossibleVoters } from './may-vote.ts';
import { ServicePoller } from '../../recipes/service-poller.ts';
import { LagDetector } from './lag.ts';
import { StatusSource } from './status-source.ts';
import { markUnreachableVoters } from './unreachable-voters.ts';
import { listFolderDatabaseWarnings, listUnfinishedNodeWarnings } from './warnings.ts';
import { listDiagnosisWarnings } from './reported-warnings.ts';
import { createCanaryProber } from './probe.ts';
import { StatusShell } from './status-shell.ts';
import { UnobservableServerFinder } from './unobservable.ts';
import { shouldFormCluster } from '../../recipes/by-hand.ts';

/**
 * After a change of roles, all nodes are polled again in a *round* before a view is published. Otherwise one node's new
 * role would meet the stale responses of the others, and a switchover would look like a split brain. This is the
 * timeout of such a round.
 */
const roundTimeoutMs = 300;

/** A database of the recipe file, with what is kept about it between two views. */
interface WatchedDatabase {
  readonly database: FileDatabase;
  readonly sources: NodeSources<StatusSource>;
  readonly leaderlessTimer: LeaderlessTimer;
  readonly lagDetector: LagDetector;
}

/** A database with one report for each node, and the view that follows from those reports alone. */
interface ReportedDatabase {
  readonly database: FileDatabase;
  readonly leaderlessTimer: LeaderlessTimer;
  readonly reports: readonly NodeStatusResult[];
  readonly view: DatabaseView;
}

/** A database with its final view and its warnings. */
interface ObservedDatabase extends Omit<ReportedDatabase, 'leaderlessTimer'> {
  readonly warnings: readonly Warning[];
}

/**
 * Creates the observer of a recipe folder, which runs the recipe's status scripts in each node and turns their output
 * into database views and warnings.
 */
export const createStatusObserver = (file: RecipeFile): ((context: ObserveContext) => Observer) =>
  observeWith((lab) => new StatusWatch(file, lab), {
    // Also probe the connections between followers, if the nodes have the privilege to set up a firewall.
    probesPeers: file.needs.some(({ need }) => need === 'net-admin'),
  });

/**
 * Observes one lab of a recipe folder. Each database on each node has a source, which polls the recipe's status script.
 * A report is the latest result of one source, together with the state of the database's service.
 */
class StatusWatch implements ProductWatch {
  readonly #databases: readonly WatchedDatabase[];
  /** Adds the effects of link faults to a view, and the results of probes that connect to its servers as a client. */
  readonly #applyProbes;
  readonly #servicePoller: ServicePoller;
  readonly #causeMatcher: CauseMatcher;
  #topologyJson: string | null = null;
  /** Null while there is no round. */
  #cancelRoundTimer: (() => void) | null = null;

  constructor(
    private readonly file: RecipeFile,
    private readonly lab: ObservedLab,
  ) {
    this.#databases = file.databases.map((database) => ({
      database,
      sources: lab.openSources((_options, node) => this.#openSource(database, node)),
      leaderlessTimer: new LeaderlessTimer(),
      lagDetector: new LagDetector(),
    }));
    this.#servicePoller = lab.addPart(new ServicePoller(lab, listRecipeLogs(file)));
    this.#causeMatcher = new CauseMatcher(lab.request.name, file);
    this.#applyProbes = createCanaryProber(file, lab, ({ node, quote }) =>
      this.#causeMatcher.getAdvice({ ...this.#collectSymptom(getMainDatabase(file), node), error: quote }),
    );
  }

  /**
   * False while it is undecided whether a standby lags in a database with manual failover. Plans wait for this, because
   * they must know about lagging standbys.
   */
  get settled(): boolean {
    return !this.#databases.some(
      ({ database, lagDetector }) => hasManualFailover(database) && lagDetector.hasUndecidedNodes,
    );
  }

  /** True while a warning may soon appear, because it is undecided whether a follower of any database lags. */
  get waiting(): boolean {
    return this.#databases.some(({ lagDetector }) => lagDetector.hasUndecidedNodes);
  }

  /** Polls all sources at once if the nodes or the link faults have changed. */
  follow(nodes: readonly WatchedNode[]): void {
    const previousTopologyJson = this.#topologyJson;
    this.#topologyJson = JSON.stringify([nodes, this.lab.links.faults]);
    if (previousTopologyJson !== null && previousTopologyJson !== this.#topologyJson)
      for (const source of this.#listAllSources()) source.wake();
  }

  close(): void {
    this.#cancelRoundTimer?.();
  }

  getObservations(hasPersisted: HasPersisted): Observations {
    const { file, lab } = this;
    const reportedDatabases = this.#databases.map((watched) => this.#collectReports(watched, hasPersisted));
    const observedDatabases = reportedDatabases.map((reported) =>
      this.#completeView(reported, reportedDatabases, hasPersisted),
    );
    // All databases have the same nodes.
    const nodeNames = this.#databases[0]?.sources.nodes.map(({ name }) => name) ?? [];
    const listNodeReports = (node: string) =>
      observedDatabases.flatMap(({ reports }) => reports.filter(({ name }) => name === node));
    const unfinishedNodes = new Set(
      shouldFormCluster(lab.request) ? nodeNames.filter((node) => hasUnfinishedSetup(listNodeReports(node))) : [],
    );
    const warnings = observedDatabases.flatMap((observed) => observed.warnings);
    const seemsHealthy = (node: string) =>
      !unfinishedNodes.has(node) &&
      observedDatabases.every(({ view }) => isWorking(view, node)) &&
      !warnings.some((warning) =>
        warning.node === undefined ? warning.subjects?.includes(node) : warning.node === node,
      );
    return {
      databases: observedDatabases.map(({ view }) => view),
      services: new Map(nodeNames.map((node) => [node, [...new Set(listServices(observedDatabases, node))]])),
      versions: new Map(nodeNames.map((node) => [node, getVersions(file, observedDatabases, node)])),
      answers: new Map(nodeNames.map((node) => [node, combineResponses(listNodeReports(node))])),
      otherMembers: observedDatabases.flatMap(({ view }) => listUnlistedMembers(view)),
      unfinishedMembers: unfinishedNodes,
      warnings: [
        ...listUnfinishedNodeWarnings(lab.request.name, unfinishedNodes),
        ...warnings,
        ...observedDatabases.flatMap(({ view: database, reports }) =>
          listDiagnosisWarnings(
            { lab: lab.request.name, database, reports, causeMatcher: this.#causeMatcher },
            seemsHealthy,
            hasPersisted,
          ),
        ),
      ],
    };
  }

  /** Collects the reports of one database, and builds its view from them alone. */
  #collectReports(
    { database, sources, leaderlessTimer, lagDetector }: WatchedDatabase,
    hasPersisted: HasPersisted,
  ): ReportedDatabase {
    const reports = sources.nodes.map((node) => this.#buildReport(database, node, sources));
    const reportedView = markPossibleVoters(
      buildFolderDatabaseView(this.file, database, reports),
      reports,
      hasPersisted,
    );
    const view = markUnreachableVoters(lagDetector.markLaggingReplicas(reportedView), hasPersisted);
    // It takes a second response to tell whether a follower lags, so ask for it at once.
    for (const node of lagDetector.undecidedNodes) sources.get(node)?.pollOnceMore();
    return { database, leaderlessTimer, reports, view };
  }

  /** Adds what a database's own reports do not show: the effects of other databases, the probes, and the warnings. */
  #completeView(
    reportedDatabase: ReportedDatabase,
    allDatabases: readonly ReportedDatabase[],
    hasPersisted: HasPersisted,
  ): ObservedDatabase {
    const { file, lab } = this;
    const { database, leaderlessTimer, reports } = reportedDatabase;
    // A failover manager can depend on another database of the lab, as Patroni does on etcd.
    const managedView = applyManagerDependencies(reportedDatabase, allDatabases);
    const hasOrNeedsNoLeader = database.leaderless || getTally(managedView).leaders.length > 0;
    leaderlessTimer.record(hasOrNeedsNoLeader, lab.now());
    const { since: leaderlessSince } = leaderlessTimer;
    const { database: view, warnings: probeWarnings } = this.#applyProbes(
      leaderlessSince === null ? managedView : { ...managedView, leaderlessSince },
      reports,
    );
    const collectSymptom = (node: string) => this.#collectSymptom(database, node);
    const facts = {
      lab: lab.request.name,
      recipeFile: file,
      database: view,
      reports,
      causeMatcher: this.#causeMatcher,
      collectSymptom,
    };
    return {
      database,
      view,
      reports,
      warnings: [...listFolderDatabaseWarnings(facts, hasPersisted), ...probeWarnings],
    };
  }

  /** Combines the last result of a database's status script on a node with the latest poll of that node's services. */
  #buildReport(database: FileDatabase, node: WatchedNode, sources: NodeSources<StatusSource>): NodeStatusResult {
    const { name } = node;
    const source = sources.get(name);
    const isRunning = node.state === 'running';
    const serviceReport = this.#servicePoller.peekReport(name);
    const { service } = database;
    return {
      ...node,
      address: findNodeAddress(this.lab.nodes.findByName(name), folderLabNetwork.role) ?? '',
      answers: isRunning && source?.answers === true,
      asking: sources.isAwaitingFirstResponse(name),
      lastAnswerAt: source?.lastAnswerAt ?? null,
      report: source?.status ?? null,
      failure: isRunning ? this.#markRefusal(source?.failure ?? null) : null,
      logQuote: findRelevantLogLine({
        node: name,
        service,
        serviceReport,
        lastHealthyAt: source?.lastHealthyAt ?? null,
      }),
      isCrashing: serviceReport?.services.get(service ?? '')?.isCrashing === true,
      // The member marker is a file that a node gets once it is set up as a member, and loses when it leaves.
      hasFinishedSetup: source?.hasMemberMarker ?? null,
      hasLedOrFollowed: source?.hasWorked === true && source.hasMemberMarker !== false,
    };
  }

  /**
   * Marks a failure as a refusal if its error is one of the recipe's known causes, which shows that the server has
   * responded.
   */
  #markRefusal(failure: StatusFailure | null): StatusFailure | null {
    const hasKnownCause = this.#causeMatcher.findCause(failure?.stderrLine ?? '') !== undefined;
    return failure !== null && failure.hasTimedOut !== true && hasKnownCause
      ? { ...failure, isRefusal: true }
      : failure;
  }

  /**
   * Collects the evidence for diagnosing a problem of a database on a node. This starts polling the node's services and
   * logs.
   */
  #collectSymptom({ id, service }: FileDatabase, node: string): NodeSymptom {
    const source = this.#databases.find(({ database }) => database.id === id)?.sources.get(node);
    return {
      node,
      service,
      serviceReport: this.#servicePoller.requestReport(node),
      lastHealthyAt: source?.lastHealthyAt ?? null,
    };
  }

  #listAllSources(): readonly StatusSource[] {
    return this.#databases.flatMap(({ sources }) => sources.all);
  }

  #openSource(database: FileDatabase, { id, name }: WatchedNode): StatusSource {
    const { lab } = this;
    const timeoutFactor = lab.nodes.findByName(name)?.timeoutFactor ?? 1;
    const { clock, timers } = lab.getSockets(id);
    const shell = new StatusShell(lab.engine, id, database, timers);
    const serverFinder = new UnobservableServerFinder(this.file, database, { id, timeoutFactor }, lab);
    const query = () => queryStatus(shell, timeoutFactor);
    const hasTimedOut = (response: StatusResponse) => 'failure' in response && response.failure.hasTimedOut === true;
    const source: StatusSource = new StatusSource({
      now: lab.now,
      pace: lab.pace,
      query: async () => serverFinder.review(await repeatUntilObserved(clock, query, hasTimedOut)),
      onClose: () => shell.close(),
      // The node's position in the lab as a fraction, so that the polls of the nodes are spread over time.
      getPollOffset: () => Math.max(0, lab.nodes.names.indexOf(name)) / Math.max(1, lab.nodes.names.length),
      onResponse: (change) => this.#onResponse(source, change),
    });
    return source;
  }

  /**
   * Handles the response of a source, and decides when to publish a new view.
   * - A change of roles starts a round, in which all other sources are polled again.
   * - During a round, nothing is published until all sources have responded, or the round times out.
   * - Outside a round, changed details are published at once.
   * @param change what the response has changed; null for nothing
   */
  #onResponse(source: StatusSource, change: 'roles' | 'details' | null): void {
    const endRoundAndPublish = () => {
      this.#cancelRoundTimer?.();
      this.#cancelRoundTimer = null;
      this.lab.reportChange();
    };
    const isInRound = () => this.#cancelRoundTimer !== null;
    if (change === 'roles' && !isInRound()) {
      this.#cancelRoundTimer = nodeTimers.after(roundTimeoutMs, endRoundAndPublish);
      for (const other of this.#listAllSources()) if (other !== source) other.wake();
    }
    if (isInRound()) {
      const haveAllResponded = !this.#listAllSources().some(({ isBusy }) => isBusy);
      if (haveAllResponded) endRoundAndPublish();
    } else if (change === null) this.lab.reportUnchanged();
    else endRoundAndPublish();
  }
}

/** Whether a node is connected, and reports that its server has a leader or belongs to a group, if it has a server. */
const isWorking = ({ replicas }: DatabaseView, node: string): boolean =>
  replicas.some((one) => one.node === node && one.answers && one.cut !== true && one.connected !== false);

/** Lists the nodes that may be members although the list of voters does not name them. */
function listUnlistedMembers({ replicas, traits }: DatabaseView): readonly string[] {
  // A listed server is unmatched if it could not be assigned to a node of the lab.
  const hasUnmatchedServer = replicas.some(({ servers }) => servers.some(({ node }) => node === null));
  return replicas
    .filter(({ kind, answers }) => {
      // In a leaderless database, the list may name only the servers that take part right now.
      const mayBeOmitted = kind !== 'none' && traits.leaderless;
      const mayBeUnmatchedServer = hasUnmatchedServer && !answers;
      return kind === 'joining' || mayBeOmitted || mayBeUnmatchedServer;
    })
    .map(({ node }) => node);
}

/** Whether a node's reports say that it is not set up as a member. Reports that could not tell are skipped. */
function hasUnfinishedSetup(nodeReports: readonly NodeStatusResult[]): boolean {
  return nodeReports.findLast(({ hasFinishedSetup }) => hasFinishedSetup !== null)?.hasFinishedSetup === false;
}

/** Lists the service of each database of which the node has a replica that responds. */
function listServices(databases: readonly ObservedDatabase[], node: string): readonly string[] {
  return databases
    .filter(({ view }) =>
      view.replicas.some((replica) => replica.node === node && replica.answers && replica.kind !== 'none'),
    )
    .map(({ database }) => database.service ?? database.id);
}

/**
 * Returns the versions that a node reports, by service. If the recipe defines an upgrade, all its databases belong to
 * one product. Otherwise they may be different products, so only the main database's version is returned.
 */
function getVersions(file: RecipeFile, databases: readonly ObservedDatabase[], node: string) {
  return Object.fromEntries(
    databases
      .filter(({ database }) => file.upgrade !== null || database === getMainDatabase(file))
      .map(({ database, reports }) => [
        database.service ?? database.id,
        reports.find(({ name, answers }) => name === node && answers)?.report?.version,
      ]),
  );
}

const hasManualFailover = ({ kind, promotedBy: failoverManager }: FileDatabase): boolean =>
  kind === 'primary' && failoverManager === null;

/** Combines the reports of one node: it counts as responding if any of its status scripts does. */
function combineResponses(reports: readonly NodeStatusResult[]) {
  const responseTimes = reports.flatMap(({ lastAnswerAt }) => lastAnswerAt ?? []);
  const answers = reports.some((report) => report.answers);
  return toObserved('status script', {
    answers,
    asking: !answers && reports.some(({ asking }) => asking),
    lastAnswerAt: responseTimes.length === 0 ? null : Math.max(...responseTimes),
  });
}
