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
import type { ObservedLab, OpenWatch, ProductWatch } from '../../../../core/observers/observed-lab.ts';
import type { Observations } from '../../../../core/observers/observer.ts';
import { toObserved } from '../../../../core/observers/poll-nodes.ts';
import { virtualIpResource } from '../commands.ts';
import { FailoverForecaster } from '../failover/forecaster.ts';
import { addFailoverPredictions } from '../failover/predictions.ts';
import { markOfflineReplicas } from './offline-replicas.ts';
import { listAddressResources, type Cib } from './cib.ts';
import { buildPacemakerEntities } from './entities.ts';
import { FailureLines } from './failure-lines.ts';
import { buildCorosyncView } from './membership.ts';
import { buildPacemakerMembers } from './members.ts';
import { chooseBestReport, type NodeReport } from './node-reports.ts';
import { PacemakerNodeSource } from './node-source.ts';
import { listSelfReportedRoles } from './self-reported-roles.ts';
import { listPacemakerWarnings } from './warnings.ts';

export interface PacemakerSources {
  /** The Pacemaker resource that manages the databases, e.g. `ovndb_servers`. */
  readonly resource: string;
  /** Creates the observer of the databases that this resource manages. */
  readonly openDatabaseWatch: OpenWatch;
}

/** Observes a lab with Pacemaker: Corosync and Pacemaker on each node, and the databases that they manage. */
export function watchPacemaker(lab: ObservedLab, sources: PacemakerSources): ProductWatch {
  return new PacemakerWatch(lab, sources);
}

/**
 * Combines the nodes' reports about Pacemaker with the observations of the managed databases. Each node reports its own
 * view of the cluster. The *best* report stands for the whole cluster: preferably that of the designated controller
 * (DC), in the partition with a quorum. `mon` is the `crm_mon` output in that report.
 */
class PacemakerWatch implements ProductWatch {
  readonly #nodeSources: NodeSources<PacemakerNodeSource>;
  readonly #getManagedObservations: () => Observations;
  readonly #forecaster: FailoverForecaster;
  readonly #failureLines: FailureLines;
  readonly #leaderless = new LeaderlessTimer();
  #lastCib: Cib | null = null;

  constructor(
    private readonly lab: ObservedLab,
    private readonly sources: PacemakerSources,
  ) {
    this.#nodeSources = lab.openSources((options) => {
      const onMembers = () =>
        this.#nodeSources.all.forEach((source) => source.node !== options.node && source.notifyChange());
      return new PacemakerNodeSource({ ...options, onMembers, onConfirm: lab.reportUnchanged });
    });
    this.#getManagedObservations = lab.nestWatch(sources.openDatabaseWatch);
    this.#forecaster = lab.add(new FailoverForecaster(lab, sources.resource));
    this.#failureLines = lab.add(new FailureLines(lab));
  }

  /**
   * Passes the latest state on to the parts that work in the background: the forecast, and the search for log lines.
   */
  react(): void {
    const { state, leader } = getQuorum(this.#buildMembership());
    // If no node responds, it is unknown whether there is a designated controller (DC).
    if (state !== 'unknown') this.#leaderless.record(leader !== null, this.lab.now());
    const bestReport = chooseBestReport(this.#collectReports());
    const mon = bestReport?.clusterView?.pacemaker;
    const hasResource = mon?.instances.some(({ id }) => id === this.sources.resource) === true;
    // While the DC's first response is outstanding, the forecast waits for it instead of using a node that has
    // responded sooner, because the DC has the cached results of earlier simulations.
    const awaitsDc = this.#nodeSources.get(mon?.dc ?? '')?.asking === true && mon?.dc !== bestReport?.node;
    this.#forecaster.setState(bestReport !== null && hasResource && !awaitsDc ? { node: bestReport.node, mon } : null);
    if (mon != null) this.#failureLines.setFailures(mon.failures);
  }

  /**
   * Returns the observations of the managed databases, extended by Corosync's membership, Pacemaker's members and
   * resources, the predicted failovers, outages of the virtual IP address, and the warnings about all of these.
   */
  current(hasPersisted: HasPersisted): Observations {
    const managedObservations = this.#getManagedObservations();
    const reports = this.#collectReports();
    const bestReport = chooseBestReport(reports);
    for (const source of this.#nodeSources.all) source.setRequestsReasons(source.node === bestReport?.node);
    const source = bestReport === null ? undefined : this.#nodeSources.get(bestReport.node);
    const observed: Observed = {
      source: bestReport === null ? 'crm_mon' : `crm_mon on ${bestReport.node}`,
      observedAt: source?.lastAnswerAt ?? null,
      answers: source !== undefined,
    };
    const reasons = source?.placementInputs ?? null;
    this.#lastCib = reasons?.cib ?? this.#lastCib;
    const entities = buildPacemakerEntities(reports, reasons, this.#lastCib);
    const mon = bestReport?.clusterView?.pacemaker ?? null;
    const members: readonly MemberView[] =
      mon === null ? [] : buildPacemakerMembers(mon, observed, (node) => this.#getCorosyncAddress(node));
    const corosync = markOfflineReplicas(this.#buildMembership(), reports);
    const addressResourceNames =
      this.#lastCib === null ? [virtualIpResource] : listAddressResources(this.#lastCib, this.sources.resource);
    const addresses = entities.filter(({ name }) => addressResourceNames.includes(name));
    const outlook = mon === null ? { forecast: null, failure: null } : this.#forecaster;
    const databases = managedObservations.databases.map((database): DatabaseView => {
      const outage = mon === null ? null : diagnoseAddressOutage(database, addresses);
      return {
        ...markOfflineReplicas(addFailoverPredictions(database, outlook), reports),
        ...(outage === null ? {} : { outage }),
      };
    });
    return {
      ...managedObservations,
      databases: [corosync, ...databases],
      members,
      entities: { ...observed, entities },
      services: new Map(
        this.lab.nodes.all.map(({ node }) => [
          node,
          [...this.#listServices(node), ...(managedObservations.services.get(node) ?? [])],
        ]),
      ),
      answers: new Map(
        this.lab.nodes.all.map((node) => [
          node.node,
          this.#observeNode(node, managedObservations.answers.get(node.node)),
        ]),
      ),
      // A node's deploy is unfinished until ovn-controller, the last of its services to start, has been started.
      unfinished: new Set(
        reports
          .filter(({ clusterView }) => clusterView?.unstartedServices.includes('ovn-controller'))
          .map(({ node }) => node)
          // The Southbound lists a new chassis immediately, whereas the node only reports the start in its next
          // response. So a node that is a chassis counts as finished.
          .filter((node) => managedObservations.services.get(node)?.includes('chassis') !== true),
      ),
      warnings: [
        ...listPacemakerWarnings(
          {
            corosync,
            databases,
            reports,
            placementInputs: reasons,
            outlook,
            findLogLine: this.#failureLines.findLine,
            addresses,
            entities,
            roles: listSelfReportedRoles(databases),
            resource: this.sources.resource,
            running: this.lab.nodes.all
              .filter(({ node }) => this.#nodeSources.get(node)?.answers === true)
              .map(({ node }) => node),
          },
          hasPersisted,
        ),
        ...managedObservations.warnings,
      ],
    };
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

  #buildMembership(): DatabaseView {
    const reports = this.#collectReports();
    return buildCorosyncView(
      this.lab.nodes.all.map((node, index) => ({
        node: node.node,
        state: node.state,
        cut: isCut(node, reports[index]?.clusterView?.links?.links[0]?.address),
        answers: reports[index]?.answers === true,
        asking: this.#nodeSources.asking(node.node),
        lastAnswerAt: this.#nodeSources.get(node.node)?.lastAnswerAt ?? null,
        clusterView: reports[index]?.clusterView ?? null,
      })),
      this.#leaderless.since,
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
    return this.#nodeSources.get(node)?.clusterView?.links?.links[0]?.address ?? '';
  }

  /** Returns whether and when a node has responded, either about the cluster or about a managed database. */
  #observeNode(node: FoundNode, managedObservation: Observed | undefined): Observed {
    const source = this.#nodeSources.get(node.node);
    const lastResponseAt = Math.max(source?.lastAnswerAt ?? 0, managedObservation?.observedAt ?? 0);
    return toObserved('cluster-state', {
      lastAnswerAt: lastResponseAt === 0 ? null : lastResponseAt,
      answers: (node.state === 'running' && source?.answers === true) || managedObservation?.answers === true,
      asking: lastResponseAt === 0 && this.#nodeSources.asking(node.node),
    });
  }
}

/**
 * Whether the node is disconnected from Corosync's network. If the address of its link is unknown, any disconnected
 * network counts.
 */
function isCut(node: FoundNode, linkAddress: string | undefined): boolean {
  const detachedAddresses = listDetachedAddresses(node);
  return linkAddress === undefined ? detachedAddresses.length > 0 : detachedAddresses.includes(linkAddress);
}

/**
 * Diagnoses why clients cannot write although a server is active: they only know the virtual IP address, and that
 * address is not on the active node. Returns null if the address is there, or if no server is active.
 * @param addresses the resources with that address; empty if they are not known
 */
export function diagnoseAddressOutage(database: DatabaseView, addresses: readonly EntityView[]): DatabaseOutage | null {
  const { leader } = getQuorum(database);
  if (leader === null) return null;
  for (const entity of addresses) {
    const holders = listEntityHolders(entity);
    if (holders.includes(leader)) continue;
    const where = holders.length === 0 ? 'is on no node' : `is on ${formatList(holders)}, but ${leader} is active`;
    return { why: `${entity.name} ${where}` };
  }
  return null;
}
