import { XMLSerializer, type Element } from '@xmldom/xmldom';
import type { Quote } from '../../../../../shared/model/quote.ts';
import { formatList } from '../../../../../shared/text/sentences.ts';
import { listAddressResources, parseCib } from '../observe/cib.ts';
import { xmlAttribute, xmlChild, xmlChildren, xmlDescendants, parsePacemakerXml } from '../observe/xml.ts';
import { runRequiredQuery, type ClusterQueryRunner } from './cluster-query.ts';
import { findFencingFailure, type FencingFailure } from './fencing.ts';
import { appendXmlElement, findCibRepairs, type ConfigurationRepair } from './repairs.ts';
import { parseCrmSimulation, buildCrmSimulateArgv, type ResourcePlacement } from './simulation.ts';

/** The simulated state of the cluster after Pacemaker has done what it can. */
export type SchedulerOutcome = {
  /** The nodes on which a server runs. */
  readonly servingNodes: readonly string[];
  /** Pacemaker's errors and warnings, the most important one first. */
  readonly quotes: readonly Quote[];
} & (
  | {
      /** Clients can write. */
      readonly canClientsWrite: true;
      /** The promoted node. */
      readonly activeNode: string;
      /** Whether another node has the same promotion score, and could be promoted instead. */
      readonly isTie: boolean;
    }
  | {
      readonly canClientsWrite: false;
      /** What Pacemaker would do, as a phrase that follows "Pacemaker would", e.g. `promote no server`. */
      readonly predictedAction: string;
    }
);

export interface SchedulerOptions {
  readonly runQuery: ClusterQueryRunner;
  /** The node on which queries run if they name none. */
  readonly node: string;
  /** The resource that manages the databases. */
  readonly resource: string;
  /** The nodes on which Pacemaker is online. */
  readonly onlineNodes: readonly string[];
  /** The output of `cibadmin --query`. */
  readonly cib: string;
}

/**
 * The promotion score that OVN's resource agent gives a backup when it has started. Pacemaker promotes the node with
 * the highest score, whose servers OVN then calls *active*.
 */
const backupScore = '5';

/**
 * Runs Pacemaker's scheduler (`crm_simulate`) on one state of a cluster, to find out what it would do after failures.
 * The simulating methods throw LabError if Pacemaker's tools fail.
 */
export class PacemakerScheduler {
  /**
   * The settings and recorded failures in the CIB that could prevent a failover, each with the command that reverts it.
   * A simulation with such a repair shows whether that was the obstacle.
   */
  readonly repairs: readonly ConfigurationRepair[];
  /** The resources for virtual IP addresses, which must run on the promoted node. Empty with a load balancer. */
  readonly #addressResources: readonly string[];

  constructor(private readonly options: SchedulerOptions) {
    this.#addressResources = listAddressResources(parseCib(options.cib), options.resource);
    this.repairs = findCibRepairs(this.#parseCibXml(), this.#addressResources);
  }

  /** Simulates the failure of these nodes. */
  simulateFailure(nodes: readonly string[]): Promise<SchedulerOutcome> {
    return this.#simulate(`without ${nodes.join(' ')}`, this.options.cib, nodes);
  }

  /** Simulates the failure of these nodes in a copy of the CIB to which some of the {@link repairs} were applied. */
  simulateAfterRepairs(nodes: readonly string[], repairs: readonly ConfigurationRepair[]): Promise<SchedulerOutcome> {
    const commands = repairs.map(({ command }) => command);
    const cib = this.#parseCibXml();
    // A repair changes the XML tree in which it was found, so the repairs must be found again in the copy.
    for (const repair of findCibRepairs(cib, this.#addressResources))
      if (commands.includes(repair.command)) repair.apply();
    this.#addBackupScores(cib);
    const cacheKey = `without ${nodes.join(' ')}, after: ${commands.join('; ')}`;
    return this.#simulate(cacheKey, new XMLSerializer().serializeToString(cib), nodes);
  }

  /**
   * Judges whether clients can write if the resources run on these nodes in these roles. They can if exactly one node
   * is promoted, and a virtual IP address, if there is any, runs on that node. Returns that node, or otherwise what is
   * wrong.
   */
  judgePlacements(
    placements: readonly ResourcePlacement[],
  ): { readonly activeNode: string } | { readonly predictedAction: string } {
    const listNodes = (resource: string, role: string) =>
      placements
        .filter((placement) => placement.resource === resource && placement.role === role)
        .map(({ node }) => node);
    const promoted = listNodes(this.options.resource, 'Promoted').toSorted();
    const [active] = promoted;
    if (active === undefined) return { predictedAction: 'promote no server' };
    if (promoted.length > 1) return { predictedAction: `have ${formatList(promoted)} promoted at the same time` };
    const [addressResource] = this.#addressResources;
    const addressNodes = this.#addressResources.flatMap((resource) => listNodes(resource, 'Started'));
    if (addressResource === undefined || addressNodes.includes(active)) return { activeNode: active };
    return {
      predictedAction: `promote ${active}, but run ${addressResource} on ${formatList(addressNodes) || 'no node'}`,
    };
  }

  /**
   * Simulates the failure of these nodes, and judges the result. `crm_simulate` assumes that each fencing succeeds, so
   * that is checked separately.
   * @param cacheKey identifies the simulation, so that its result can be reused
   */
  async #simulate(cacheKey: string, cibXml: string, failedNodes: readonly string[]): Promise<SchedulerOutcome> {
    const { runQuery, node: queryNode, resource } = this.options;
    const result = await runRequiredQuery(runQuery, {
      cacheKey,
      argv: buildCrmSimulateArgv(failedNodes),
      stdin: cibXml,
    });
    const { placementsBefore, placementsAfter, fencingTargets, topScoringNodes, errorsAndWarnings } =
      parseCrmSimulation(result, failedNodes);
    const fencingFailure = await this.#findFirstFencingFailure(fencingTargets, failedNodes);
    // While Pacemaker waits for a fencing that cannot succeed, the resources stay where they are.
    const placements = fencingFailure === null ? placementsAfter : placementsBefore;
    const judgement = this.judgePlacements(placements);
    const commonFields = {
      servingNodes: placements
        .filter((placement) => placement.resource === resource)
        .map((placement) => placement.node),
      quotes: [
        ...(fencingFailure?.quote === undefined ? [] : [fencingFailure.quote]),
        ...errorsAndWarnings.map((text) => ({ node: queryNode, text })),
      ],
    };
    if ('predictedAction' in judgement)
      return {
        ...commonFields,
        canClientsWrite: false,
        predictedAction:
          fencingFailure === null ? judgement.predictedAction : `wait for the fencing of ${fencingFailure.target}`,
      };
    const { activeNode } = judgement;
    const wasPromoted = placementsBefore.some(
      (placement) => placement.node === activeNode && placement.role === 'Promoted',
    );
    // A node that is already promoted keeps its role. In a new promotion, any node with the highest score could win.
    const isTie = !wasPromoted && topScoringNodes.some((topNode) => topNode !== activeNode);
    return { ...commonFields, canClientsWrite: true, activeNode, isTie };
  }

  /** Returns why the surviving nodes could not fence one of the targets, or null if they could fence all. */
  async #findFirstFencingFailure(
    targets: readonly string[],
    failedNodes: readonly string[],
  ): Promise<FencingFailure | null> {
    const { runQuery, onlineNodes } = this.options;
    const survivors = onlineNodes.filter((node) => !failedNodes.includes(node) && !targets.includes(node));
    for (const target of targets) {
      const failure = await findFencingFailure(runQuery, this.#parseCibXml(), target, survivors);
      if (failure !== null) return failure;
    }
    return null;
  }

  #parseCibXml(): Element {
    return parsePacemakerXml(this.options.cib, 'cib');
  }

  /**
   * Gives a backup's promotion score to each node that has none. Only OVN's agent sets scores, and a simulation does
   * not run it. Without a score, a server that the simulation starts would never be promoted.
   */
  #addBackupScores(cib: Element): void {
    const scoreAttribute = `master-${this.options.resource}`;
    for (const nodeState of xmlChildren(xmlChild(cib, 'status'), 'node_state')) {
      if (xmlDescendants(nodeState, 'nvpair').some((pair) => xmlAttribute(pair, 'name') === scoreAttribute)) continue;
      const id = xmlAttribute(nodeState, 'id');
      const attributes =
        xmlChild(nodeState, 'transient_attributes') ?? appendXmlElement(nodeState, 'transient_attributes', { id });
      const attributeSet =
        xmlChild(attributes, 'instance_attributes') ??
        appendXmlElement(attributes, 'instance_attributes', { id: `status-${id}` });
      appendXmlElement(attributeSet, 'nvpair', {
        id: `status-${id}-${scoreAttribute}`,
        name: scoreAttribute,
        value: backupScore,
      });
    }
  }
}
