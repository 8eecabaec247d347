import type { DatabaseView, DatabaseOutage } from '../../../../../shared/model/database.ts';
import type { EntityView } from '../../../../../shared/model/entity.ts';
import type { MemberView } from '../../../../../shared/model/member-view.ts';
import type { Observed } from '../../../../../shared/model/observed.ts';
import { getQuorum } from '../../../../../shared/verdict/quorum.ts';
import { listEntityHolders } from '../../../../../shared/model/holders.ts';
import { formatList } from '../../../../../shared/text/sentences.ts';
import type { FoundNode } from '../../../../engines/found-resources.ts';
import { listDetachedAddresses } from '../../../../engines/nodes/addresses.ts';
import type { HasPersisted } from '../../../../core/observers/problem-debouncer.ts';
import { LeaderlessTimer } from '../../../../core/observers/leaderless.ts';
import type { NodeSources } from '../../../../core/observers/node-sources.ts';
import type { ObservedLab, ProductWatch } from '../../../../core/observers/observed-lab.ts';
import type { Observations } from '../../../../core/observers/observer.ts';
import { toObserved } from '../../../../core/observers/poll-nodes.ts';
import { ServicePoller } from '../../../../core/recipes/service-poller.ts';
import { virtualIpResource } from '../commands.ts';
import { FailoverForecaster } from '../failover/forecaster.ts';
import { addFailoverPredictions } from '../failover/predictions.ts';
import { corosyncLog, pacemakerLog } from '../logs.ts';
import { findDaemonCrash, type DaemonCrash } from './crashing-daemons.ts';
import { markOfflineReplicas } from './offline-replicas.ts';
import { listAddressResources, type Cib } from './cib.ts';
import { withAddressConsequences } from './consequences.ts';
import { buildPacemakerEntities } from './entities.ts';
import { FailureLines } from './failure-lines.ts';
import { addFencingPrediction, describeFencing } from './fencing.ts';
import { buildCorosyncView } from './membership.ts';
import { buildPacemakerMembers } from './members.ts';
import { chooseBestReport, type NodeReport } from './node-reports.ts';
import { PacemakerNodeSource } from './node-source.ts';
import { listSelfReportedRoles } from './self-reported-roles.ts';
import { listPacemakerWarnings } from './warnings.ts';
import type { AgentParameters } from '../agent-parameters.ts';

export interface PacemakerWatchOptions {
  /** The Pacemaker resource that manages the databases, e.g. `ovndb_servers`. */
  readonly resource: string;
  /**
   * Creates the observer of the databases that this resource manages.
   * @param getParameters returns the resource's present parameters, or undefined while they are unknown
   */
  readonly openDatabaseWatch: (lab: ObservedLab, getParameters: () => AgentParameters | undefined) => ProductWatch;
}

/** Observes a lab with Pacemaker: Corosync and Pacemaker on each node, and the databases that they manage. */
export function watchPacemaker(lab: ObservedLab, watchOptions: PacemakerWatchOptions): ProductWatch {
  return new PacemakerWatch(lab, watchOptions);
}

/**
 * Combines the nodes' reports about Pacemaker with the observations of the managed databases. Each node reports its own
 * view of the cluster. The *best* report stands for the whole cluster: preferably that of the designated controller
 * (DC), in the partition with a quorum.
 */
class PacemakerWatch implements ProductWatch {
  readonly #nodeSources: NodeSources<PacemakerNodeSource>;
  readonly #getManagedObservations: () => Observations;
  readonly #forecaster: FailoverForecaster;
  readonly #failureLogLines: FailureLines;
  readonly #servicePoller: ServicePoller;
  readonly #leaderlessTimer = new LeaderlessTimer();
  /** The CIB that was last read. It fills the gap while the CIB is read again after a change. */
  #lastCib: Cib | null = null;

  constructor(
    private readonly lab: ObservedLab,
    private readonly watchOptions: PacemakerWatchOptions,
  ) {
    this.#nodeSources = lab.openSources((options) => {
      const notifyOtherNodes = () =>
        this.#nodeSources.all.forEach((source) => {
          if (source.node !== options.node) source.notifyChange();
        });
      return new PacemakerNodeSource({
        ...options,
        onMembershipChange: notifyOtherNodes,
        onUnchanged: lab.reportUnchanged,
      });
    });
    const getParameters = () => this.#lastCib?.resources.find(({ id }) => id === watchOptions.resource)?.parameters;
    this.#getManagedObservations = lab.nestWatch((innerLab) => watchOptions.openDatabaseWatch(innerLab, getParameters));
    this.#forecaster = lab.addPart(new FailoverForecaster(lab, watchOptions.resource));
    this.#failureLogLines = lab.addPart(new FailureLines(lab));
    this.#servicePoller = lab.addPart(new ServicePoller(lab, [corosyncLog, pacemakerLog]));
  }

  /** Passes the latest state on to the background tasks: the forecast, and the search for log lines. */
  reactToChange(): void {
    const { state, leader } = getQuorum(this.#buildCorosyncMembership());
    // Corosync's leader is the DC. If no node responds, it is unknown whether there is one.
    if (state !== 'unknown') this.#leaderlessTimer.record(leader !== null, this.lab.now());
    const bestReport = chooseBestReport(this.#collectReports());
    // Pacemaker's status, as its tool `crm_mon` reports it.
    const crmMon = bestReport?.clusterView?.pacemaker;
    const hasResource = crmMon?.instances.some(({ id }) => id === this.watchOptions.resource) === true;
    // While the DC's first response is outstanding, the forecast waits for it instead of using a node that has
    // responded sooner, because the DC has cached its earlier forecasts.
    const awaitsDc = this.#nodeSources.get(crmMon?.dc ?? '')?.asking === true && crmMon?.dc !== bestReport?.node;
    this.#forecaster.setState(
      bestReport !== null && hasResource && !awaitsDc ? { node: bestReport.node, crmMon } : null,
    );
    if (crmMon != null) this.#failureLogLines.setFailures(crmMon.failedActions);
  }

  /**
   * Returns the observations of the managed databases, extended by Corosync's membership, Pacemaker's members and
   * resources, the predicted failovers, outages of the virtual IP address, and the warnings about all of these.
   */
  getObservations(hasPersisted: HasPersisted): Observations {
    const reports = this.#collectReports().map((report) => ({ ...report, crash: this.#findCrash(report) }));
    const bestReport = chooseBestReport(reports);
    // Only the node with the best report reads the *placement inputs*: the CIB and the scores from which Pacemaker
    // decides where resources run.
    for (const source of this.#nodeSources.all) source.setRequestsPlacementInputs(source.node === bestReport?.node);
    const bestSource = bestReport === null ? undefined : this.#nodeSources.get(bestReport.node);
    const observed: Observed = {
      source: bestReport === null ? 'crm_mon' : `crm_mon on ${bestReport.node}`,
      observedAt: bestSource?.lastAnswerAt ?? null,
      answers: bestSource !== undefined,
    };
    const placementInputs = bestSource?.placementInputs ?? null;
    this.#lastCib = placementInputs?.cib ?? this.#lastCib;
    const managedObservations = this.#getManagedObservations();
    const entities = buildPacemakerEntities(reports, placementInputs, this.#lastCib);
    const crmMon = bestReport?.clusterView?.pacemaker ?? null;
    const members: readonly MemberView[] =
      crmMon === null ? [] : buildPacemakerMembers(crmMon, observed, (node) => this.#getCorosyncAddress(node));
    const corosync = {
      ...markOfflineReplicas(this.#buildCorosyncMembership(), reports),
      ...describeFencing(crmMon, this.#lastCib, this.lab.nodes.all),
    };
    const addressResources = this.#selectAddressResources(entities);
    // The forecaster holds its latest result in these two fields. Without Pacemaker's status, that result is not used.
    const failoverOutlook = crmMon === null ? { forecast: null, forecastError: null } : this.#forecaster;
    const databases = managedObservations.databases.map((database): DatabaseView => {
      const outage = crmMon === null ? null : diagnoseAddressOutage(database, addressResources);
      return {
        ...markOfflineReplicas(
          addFencingPrediction(addFailoverPredictions(database, failoverOutlook), crmMon),
          reports,
        ),
        ...(outage === null ? {} : { outage }),
      };
    });
    return {
      ...managedObservations,
      databases: [corosync, ...databases],
      members,
      entities: { ...observed, entities },
      services: this.#mergeServices(managedObservations),
      answers: new Map(
        this.lab.nodes.all.map((node) => [
          node.node,
          this.#observeNode(node, managedObservations.answers.get(node.node)),
        ]),
      ),
      unfinishedMembers: findUnfinishedMembers(reports, managedObservations),
      warnings: withAddressConsequences([
        ...listPacemakerWarnings(
          {
            lab: this.lab.request.name,
            corosync,
            databases,
            reports,
            placementInputs,
            cib: this.#lastCib,
            failoverOutlook,
            findLogLine: this.#failureLogLines.findLine,
            addressResources,
            entities,
            selfReportedRoles: listSelfReportedRoles(databases),
            databaseResource: this.watchOptions.resource,
            nodePowers: this.lab.nodes.all,
            respondingNodes: this.#listRespondingNodes(),
          },
          hasPersisted,
        ),
        ...managedObservations.warnings,
      ]),
    };
  }

  /**
   * Selects the resources that hold the clients' virtual IP address. Until the CIB is known, the usual name is assumed.
   */
  #selectAddressResources(entities: readonly EntityView[]): readonly EntityView[] {
    const names =
      this.#lastCib === null ? [virtualIpResource] : listAddressResources(this.#lastCib, this.watchOptions.resource);
    return entities.filter(({ name }) => names.includes(name));
  }

  /** Lists the services of each node: Pacemaker or Corosync, then those that the databases' observer has found. */
  #mergeServices(managedObservations: Observations): Observations['services'] {
    return new Map(
      this.lab.nodes.all.map(({ node }) => [
        node,
        [...this.#listServices(node), ...(managedObservations.services.get(node) ?? [])],
      ]),
    );
  }

  #listRespondingNodes(): readonly string[] {
    return this.lab.nodes.all
      .filter(({ node }) => this.#nodeSources.get(node)?.answers === true)
      .map(({ node }) => node);
  }

  #collectReports(): readonly NodeReport[] {
    return this.lab.nodes.all.map((node) => {
      const source = this.#nodeSources.get(node.node);
      return {
        node: node.node,
        answers: node.state === 'running' && source?.answers === true,
        cut: listDetachedAddresses(node).length > 0,
        clusterView: source?.clusterView ?? null,
      };
    });
  }

  /** Finds the daemon that keeps exiting on a node. Only a deployed node on which a daemon is down is polled for it. */
  #findCrash({ node, answers, clusterView }: NodeReport): DaemonCrash | null {
    if (!answers || clusterView === null || clusterView.unstartedServices.includes('ovn-controller')) return null;
    if (clusterView.corosync !== null && clusterView.pacemaker !== null) return null;
    const crash = findDaemonCrash(this.#servicePoller.requestReport(node));
    // A daemon counts as crashing for a while after its last exit, but its response is newer than that.
    return crash !== null && clusterView[crash.daemon] === null ? crash : null;
  }

  #buildCorosyncMembership(): DatabaseView {
    const reports = this.#collectReports();
    return buildCorosyncView(
      this.lab.nodes.all.map((node, index) => ({
        node: node.node,
        state: node.state,
        cut: isCutFromCorosync(node, findCorosyncAddress(reports[index]?.clusterView)),
        answers: reports[index]?.answers === true,
        asking: this.#nodeSources.isAwaitingFirstResponse(node.node),
        lastResponseAt: this.#nodeSources.get(node.node)?.lastAnswerAt ?? null,
        clusterView: reports[index]?.clusterView ?? null,
      })),
      this.#leaderlessTimer.since,
    );
  }

  #listServices(node: string): readonly string[] {
    const report = this.#collectReports().find((one) => one.node === node);
    if (report?.answers !== true || report.clusterView === null) return [];
    // Corosync is not listed beside Pacemaker, because Pacemaker implies it, and the node's card shows it anyway.
    const { corosync, pacemaker, unresponsiveDaemons } = report.clusterView;
    if (pacemaker !== null || unresponsiveDaemons.includes('pacemaker')) return ['pacemaker'];
    return corosync !== null || unresponsiveDaemons.includes('corosync') ? ['corosync'] : [];
  }

  #getCorosyncAddress(node: string): string {
    return findCorosyncAddress(this.#nodeSources.get(node)?.clusterView) ?? '';
  }

  /** Returns whether and when a node has responded, either about the cluster or about a managed database. */
  #observeNode(node: FoundNode, managedObservation: Observed | undefined): Observed {
    const source = this.#nodeSources.get(node.node);
    const lastResponseAt = Math.max(source?.lastAnswerAt ?? 0, managedObservation?.observedAt ?? 0);
    const hasNeverResponded = lastResponseAt === 0;
    return toObserved('cluster-state', {
      lastAnswerAt: hasNeverResponded ? null : lastResponseAt,
      answers: (node.state === 'running' && source?.answers === true) || managedObservation?.answers === true,
      asking: hasNeverResponded && this.#nodeSources.isAwaitingFirstResponse(node.node),
    });
  }
}

/** Finds the nodes whose deploy is unfinished, because ovn-controller, their last service to start, was not started. */
function findUnfinishedMembers(reports: readonly NodeReport[], managedObservations: Observations): ReadonlySet<string> {
  return new Set(
    reports
      .filter(({ clusterView }) => clusterView?.unstartedServices.includes('ovn-controller'))
      .map(({ node }) => node)
      // The Southbound lists a new chassis immediately, whereas the node only reports the start in its next
      // response. So a node that is a chassis counts as finished.
      .filter((node) => managedObservations.services.get(node)?.includes('chassis') !== true),
  );
}

/**
 * Whether the node is disconnected from Corosync's network. If its address in that network is unknown, any disconnected
 * network counts.
 */
function isCutFromCorosync(node: FoundNode, corosyncAddress: string | undefined): boolean {
  const detachedAddresses = listDetachedAddresses(node);
  return corosyncAddress === undefined ? detachedAddresses.length > 0 : detachedAddresses.includes(corosyncAddress);
}

/** Returns the address of a node's first Corosync link, if the node has reported it. */
function findCorosyncAddress(clusterView: NodeReport['clusterView'] | undefined): string | undefined {
  return clusterView?.corosyncLinks?.links[0]?.address;
}

/**
 * Diagnoses why clients cannot write although a server is active: they only know the virtual IP address, and that
 * address is not on the active node. Returns null if the address is there, or if no server is active.
 * @param addressResources the resources with that address; empty if they are not known
 */
export function diagnoseAddressOutage(
  database: DatabaseView,
  addressResources: readonly EntityView[],
): DatabaseOutage | null {
  const { leader } = getQuorum(database);
  if (leader === null) return null;
  for (const entity of addressResources) {
    const holders = listEntityHolders(entity);
    if (holders.includes(leader)) continue;
    const where = holders.length === 0 ? 'is on no node' : `is on ${formatList(holders)}, but ${leader} is active`;
    return { why: `${entity.name} ${where}` };
  }
  return null;
}
