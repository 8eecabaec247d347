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
import { shouldFormCluster } from '../plans/nodes.ts';
import { folderLabNetwork } from '../run-script.ts';
import { queryStatus, type StatusFailure } from './query-status.ts';
import { buildFolderDatabaseView, type NodeStatusReport } from './database-view.ts';
import { findRelevantLogLine, CauseMatcher, type NodeSymptom } from './diagnose.ts';
import { applyManagerDependencies } from './managers.ts';
import { markMayVote } from './may-vote.ts';
import { ServicePoller } from '../../recipes/service-poller.ts';
import { LagDetector } from './lag.ts';
import { StatusSource } from './status-source.ts';
import { markUnreachableVoters } from './unreachable-voters.ts';
import { listFolderDatabaseWarnings, listUnfinishedNodeWarnings } from './warnings.ts';
import { createCanaryProber } from './probe.ts';
import { StatusShell } from './status-shell.ts';

/**
 * The longest time for which a change of roles is withheld while the other nodes are polled again. If one node's new
 * role were combined with the stale responses of the others, a switchover would look like a split brain.
 */
const roleChangeRoundMs = 300;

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
 * `#onResponse` decides when a new view is published, and `current` builds that view from the reports.
 * A node is marked (`isMarked`) once it has run all its setup steps, and has got a marker file.
 */
class StatusWatch implements ProductWatch {
  readonly #databases;
  readonly #applyProbes;
  readonly #servicePoller: ServicePoller;
  readonly #causeMatcher: CauseMatcher;
  #topologyJson: string | null = null;
  /** Cancels the timer of the round of polls after a change of roles. Null while there is no such round. */
  #cancelRoundTimer: (() => void) | null = null;

  constructor(
    private readonly file: RecipeFile,
    private readonly lab: ObservedLab,
  ) {
    this.#databases = file.databases.map((database) => ({
      database,
      sources: lab.openSources((_options, node) => this.#openSource(database, node)),
      leaderless: new LeaderlessTimer(),
      lag: new LagDetector(),
    }));
    this.#servicePoller = lab.add(new ServicePoller(lab, listRecipeLogs(file)));
    this.#causeMatcher = new CauseMatcher(lab.request.name, file);
    this.#applyProbes = createCanaryProber(file, lab, ({ node, quote }) =>
      this.#causeMatcher.getAdvice({ ...this.#symptom(getMainDatabase(file), node), error: quote }),
    );
  }

  /**
   * False while it is undecided whether a standby lags in a database with manual failover. A plan must know about
   * lagging standbys, even in a process that has only just begun to observe.
   */
  get settled(): boolean {
    return !this.#databases.some(
      ({ database, lag }) => database.kind === 'primary' && database.promotedBy === null && lag.hasUndecided,
    );
  }

  get waiting(): boolean {
    return this.#databases.some(({ lag }) => lag.hasUndecided);
  }

  /** Polls all sources at once if the nodes or the link faults have changed. */
  follow(nodes: readonly WatchedNode[]): void {
    const previousTopologyJson = this.#topologyJson;
    this.#topologyJson = JSON.stringify([nodes, this.lab.links.all]);
    if (previousTopologyJson !== null && previousTopologyJson !== this.#topologyJson)
      for (const source of this.#sources()) source.wake();
  }

  close(): void {
    this.#cancelRoundTimer?.();
  }

  current(hasPersisted: HasPersisted): Observations {
    const { file, lab } = this;
    // First build each database's view from its own status lines.
    const reportedDatabases = this.#databases.map(({ database, sources, leaderless, lag }) => {
      const reports = sources.nodes.map((node) => this.#buildReport(database, node, sources));
      const reportedView = markMayVote(buildFolderDatabaseView(file, database, reports), reports, hasPersisted);
      const view = markUnreachableVoters(lag.mark(reportedView), hasPersisted);
      for (const node of lag.undecided) sources.get(node)?.pollOnceMore();
      return { database, leaderless, reports, view };
    });
    // Then add the effects of the databases on each other, the results of client probes, and the warnings.
    const observedDatabases = reportedDatabases.map((reportedDatabase) => {
      const { database, leaderless, reports } = reportedDatabase;
      const managedView = applyManagerDependencies(reportedDatabase, reportedDatabases);
      leaderless.record(database.leaderless || getTally(managedView).leaders.length > 0, lab.now());
      const { since } = leaderless;
      const { database: view, warnings } = this.#applyProbes(
        since === null ? managedView : { ...managedView, leaderlessSince: since },
      );
      const collectSymptom = (node: string) => this.#symptom(database, node);
      const facts = {
        lab: lab.request.name,
        file,
        view,
        reports,
        causeMatcher: this.#causeMatcher,
        collectSymptom,
      };
      return { database, view, reports, warnings: [...listFolderDatabaseWarnings(facts, hasPersisted), ...warnings] };
    });
    const nodeNames = this.#databases[0]?.sources.nodes.map(({ name }) => name) ?? [];
    const listNodeReports = (node: string) =>
      observedDatabases.flatMap(({ reports }) => reports.filter(({ name }) => name === node));
    // A node without the marker file has not finished its setup. `isMarked` is null in reports that could not tell.
    const isUnmarked = (node: string) =>
      listNodeReports(node).findLast(({ isMarked }) => isMarked !== null)?.isMarked === false;
    const unfinished = new Set(shouldFormCluster(lab.request) ? nodeNames.filter(isUnmarked) : []);
    const listServices = (node: string) =>
      observedDatabases.flatMap(({ database, view }) =>
        view.replicas.some((one) => one.node === node && one.answers && one.kind !== 'none')
          ? [database.service ?? database.id]
          : [],
      );
    // With an `upgrade`, all databases share one version. Without one they may be different products, so report only
    // the main database's version.
    const databasesWithVersion = observedDatabases.filter(
      ({ database }) => file.upgrade !== null || database === getMainDatabase(file),
    );
    const getVersions = (node: string) =>
      Object.fromEntries(
        databasesWithVersion.map(({ database, reports }) => [
          database.service ?? database.id,
          reports.find(({ name, answers }) => name === node && answers)?.report?.version,
        ]),
      );
    return {
      databases: observedDatabases.map(({ view }) => view),
      services: new Map(nodeNames.map((node) => [node, [...new Set(listServices(node))]])),
      versions: new Map(nodeNames.map((node) => [node, getVersions(node)])),
      answers: new Map(nodeNames.map((node) => [node, combineResponses(listNodeReports(node))])),
      otherMembers: observedDatabases.flatMap(({ view }) => listUnlistedMembers(view)),
      unfinished,
      warnings: [
        ...listUnfinishedNodeWarnings(lab.request.name, unfinished),
        ...observedDatabases.flatMap(({ warnings }) => warnings),
      ],
    };
  }

  /** Combines the last result of a database's status script on a node with the latest poll of that node's services. */
  #buildReport(database: FileDatabase, node: WatchedNode, sources: NodeSources<StatusSource>): NodeStatusReport {
    const { name } = node;
    const source = sources.get(name);
    const isRunning = node.state === 'running';
    const servicePoll = this.#servicePoller.getLatest(name);
    const { service } = database;
    return {
      ...node,
      address: findNodeAddress(this.lab.nodes.findByName(name), folderLabNetwork.role) ?? '',
      answers: isRunning && source?.answers === true,
      asking: sources.asking(name),
      lastAnswerAt: source?.lastAnswerAt ?? null,
      report: source?.status ?? null,
      failure: isRunning ? this.#markRefusal(source?.failure ?? null) : null,
      logQuote: findRelevantLogLine({
        node: name,
        service,
        serviceReport: servicePoll,
        lastHealthyAt: source?.lastHealthyAt ?? null,
      }),
      isCrashing: servicePoll?.services.get(service ?? '')?.isCrashing === true,
      isMarked: source?.isMarked ?? null,
      hasWorked: source?.hasWorked === true && source.isMarked !== false,
    };
  }

  /**
   * Marks a failure as a refusal if its error is one of the recipe's known causes, which shows that the server has
   * responded.
   */
  #markRefusal(failure: StatusFailure | null): StatusFailure | null {
    const isKnown = this.#causeMatcher.findCause(failure?.error ?? '') !== undefined;
    return failure !== null && failure.hasTimedOut !== true && isKnown ? { ...failure, isRefusal: true } : failure;
  }

  /** Collects the evidence for diagnosing a problem of a database on a node. This starts polling the node's logs. */
  #symptom({ id, service }: FileDatabase, node: string): NodeSymptom {
    const source = this.#databases.find(({ database }) => database.id === id)?.sources.get(node);
    return {
      node,
      service,
      serviceReport: this.#servicePoller.request(node),
      lastHealthyAt: source?.lastHealthyAt ?? null,
    };
  }

  #sources(): readonly StatusSource[] {
    return this.#databases.flatMap(({ sources }) => sources.all);
  }

  #openSource(database: FileDatabase, { id, name }: WatchedNode): StatusSource {
    const { lab } = this;
    const timeoutFactor = lab.nodes.findByName(name)?.timeoutFactor ?? 1;
    const shell = new StatusShell(lab.engine, id, database);
    const source: StatusSource = new StatusSource({
      now: lab.now,
      query: () => queryStatus(shell, timeoutFactor),
      onClose: () => shell.close(),
      // The node's position in the lab as a fraction, so that the polls of the nodes are spread over time.
      getRoundOffset: () => Math.max(0, lab.nodes.names.indexOf(name)) / Math.max(1, lab.nodes.names.length),
      onResponse: (change) => this.#onResponse(source, change),
    });
    return source;
  }

  /**
   * Handles the response of a source, and decides when to publish a new view.
   * - A change of roles starts a round, in which all other sources are polled again.
   * - During a round, nothing is published until all sources have responded, or the round times out.
   * - Outside a round, changed details are published at once, and an unchanged response is only confirmed.
   * @param change what the response has changed; null for nothing
   */
  #onResponse(source: StatusSource, change: 'roles' | 'details' | null): void {
    const publish = () => {
      this.#cancelRoundTimer?.();
      this.#cancelRoundTimer = null;
      this.lab.reportChange();
    };
    if (change === 'roles' && this.#cancelRoundTimer === null) {
      this.#cancelRoundTimer = nodeTimers.after(roleChangeRoundMs, publish);
      for (const other of this.#sources()) if (other !== source) other.wake();
    }
    if (this.#cancelRoundTimer !== null) {
      if (!this.#sources().some(({ isBusy }) => isBusy)) publish();
    } else if (change === null) this.lab.reportUnchanged();
    else publish();
  }
}

/** Lists the nodes that may be members although the list of voters does not name them. */
function listUnlistedMembers({ replicas, traits }: DatabaseView): readonly string[] {
  // There are three cases:
  // - The node is still joining.
  // - The database needs no leader, and its list may name only its current members.
  // - The node is unresponsive, and may be a listed server that could not be matched to any node.
  const hasUnmatchedServer = replicas.some(({ servers }) => servers.some(({ node }) => node === null));
  return replicas
    .filter(
      ({ kind, answers }) =>
        kind === 'joining' || (kind !== 'none' && traits.leaderless) || (hasUnmatchedServer && !answers),
    )
    .map(({ node }) => node);
}

/** Combines the reports of one node: it counts as responding if any of its status scripts does. */
function combineResponses(reports: readonly NodeStatusReport[]) {
  const times = reports.flatMap(({ lastAnswerAt }) => lastAnswerAt ?? []);
  const answers = reports.some((one) => one.answers);
  return toObserved('status script', {
    answers,
    asking: !answers && reports.some(({ asking }) => asking),
    lastAnswerAt: times.length === 0 ? null : Math.max(...times),
  });
}
