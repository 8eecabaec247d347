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
      readonly works: true;
      /** The promoted node. */
      readonly active: string;
      /** Whether another node has the same score, and could be promoted instead. */
      readonly isTie: boolean;
    }
  | {
      readonly works: false;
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
  readonly online: readonly string[];
  /** The output of `cibadmin --query`. */
  readonly cib: string;
}

/** The promotion score that OVN's agent gives a backup when it has started. */
const backupScore = '5';

/**
 * Runs Pacemaker's scheduler (`crm_simulate`) on one state of a cluster, to find out what it would do after failures. A
 * *repair* reverts one setting or failure in a copy of the CIB, so that a simulation shows whether it was the obstacle.
 * The simulating methods throw LabError if Pacemaker's tools fail.
 */
export class PacemakerScheduler {
  /** The settings and failures that could be reverted in this state. */
  readonly repairs: readonly ConfigurationRepair[];
  /** The resources for virtual IP addresses, which must run on the promoted node. Empty with a load balancer. */
  readonly #addresses: readonly string[];

  constructor(private readonly options: SchedulerOptions) {
    this.#addresses = listAddressResources(parseCib(options.cib), options.resource);
    this.repairs = findCibRepairs(this.#parseCibXml(), this.#addresses);
  }

  /** Simulates the failure of these nodes. */
  simulateFailure(nodes: readonly string[]): Promise<SchedulerOutcome> {
    return this.#simulate(`without ${nodes.join(' ')}`, this.options.cib, nodes);
  }

  /**
   * Simulates the failure of these nodes after some of the {@link repairs}, and after the servers that can then start
   * have reported their scores.
   */
  simulateAfterRepairs(nodes: readonly string[], repairs: readonly ConfigurationRepair[]): Promise<SchedulerOutcome> {
    const commands = repairs.map(({ command }) => command);
    const cib = this.#parseCibXml();
    for (const repair of findCibRepairs(cib, this.#addresses)) if (commands.includes(repair.command)) repair.apply();
    this.#addScores(cib);
    const label = `without ${nodes.join(' ')}, after: ${commands.join('; ')}`;
    return this.#simulate(label, new XMLSerializer().serializeToString(cib), nodes);
  }

  /**
   * Judges whether clients can write with this placement of resources. Returns the promoted node if they can, otherwise
   * what is wrong.
   */
  judge(placements: readonly ResourcePlacement[]): { readonly active: string } | { readonly predictedAction: string } {
    const listNodes = (resource: string, role: string) =>
      placements.filter((one) => one.resource === resource && one.role === role).map(({ node }) => node);
    const promoted = listNodes(this.options.resource, 'Promoted').toSorted();
    const [active] = promoted;
    if (active === undefined) return { predictedAction: 'promote no server' };
    if (promoted.length > 1) return { predictedAction: `have ${formatList(promoted)} promoted at the same time` };
    const [address] = this.#addresses;
    const holders = this.#addresses.flatMap((one) => listNodes(one, 'Started'));
    if (address === undefined || holders.includes(active)) return { active };
    return { predictedAction: `promote ${active}, but run ${address} on ${formatList(holders) || 'no node'}` };
  }

  /**
   * Simulates the failure of the nodes in `without`, checks that any fencing could succeed, and judges the result.
   * @param label the key under which the result is cached
   * @param stdin the XML of the CIB
   */
  async #simulate(label: string, stdin: string, without: readonly string[]): Promise<SchedulerOutcome> {
    const { runQuery, node, resource } = this.options;
    const result = await runRequiredQuery(runQuery, { label, words: buildCrmSimulateArgv(without), stdin });
    const { before, after, fences, favourites, complaints } = parseCrmSimulation(result, without);
    const fencingFailure = await this.#findFencingFailure(fences, without);
    // While Pacemaker waits for a fencing that cannot succeed, the resources stay where they are.
    const placements = fencingFailure === null ? after : before;
    const judgement = this.judge(placements);
    const commonFields = {
      servingNodes: placements.filter((one) => one.resource === resource).map((one) => one.node),
      quotes: [
        ...(fencingFailure?.quote === undefined ? [] : [fencingFailure.quote]),
        ...complaints.map((text) => ({ node, text })),
      ],
    };
    if ('predictedAction' in judgement)
      return {
        ...commonFields,
        works: false,
        predictedAction:
          fencingFailure === null ? judgement.predictedAction : `wait for the fencing of ${fencingFailure.target}`,
      };
    const { active } = judgement;
    const wasPromoted = before.some((one) => one.node === active && one.role === 'Promoted');
    // `favourites` are the nodes with the highest promotion score.
    const isTie = !wasPromoted && favourites.some((favourite) => favourite !== active);
    return { ...commonFields, works: true, active, isTie };
  }

  /** Returns why the surviving nodes could not fence one of the targets, or null if they could fence all. */
  async #findFencingFailure(targets: readonly string[], without: readonly string[]): Promise<FencingFailure | null> {
    const { runQuery, online } = this.options;
    const remaining = online.filter((node) => !without.includes(node) && !targets.includes(node));
    for (const target of targets) {
      const problem = await findFencingFailure(runQuery, this.#parseCibXml(), target, remaining);
      if (problem !== null) return problem;
    }
    return null;
  }

  #parseCibXml(): Element {
    return parsePacemakerXml(this.options.cib, 'cib');
  }

  /**
   * Gives a backup's promotion score to each node that has none. A simulation runs no agent, so a server that it starts
   * would get no score, and would not be promoted.
   */
  #addScores(cib: Element): void {
    const name = `master-${this.options.resource}`;
    for (const state of xmlChildren(xmlChild(cib, 'status'), 'node_state')) {
      if (xmlDescendants(state, 'nvpair').some((pair) => xmlAttribute(pair, 'name') === name)) continue;
      const id = xmlAttribute(state, 'id');
      const attributes =
        xmlChild(state, 'transient_attributes') ?? appendXmlElement(state, 'transient_attributes', { id });
      const set =
        xmlChild(attributes, 'instance_attributes') ??
        appendXmlElement(attributes, 'instance_attributes', { id: `status-${id}` });
      appendXmlElement(set, 'nvpair', { id: `status-${id}-${name}`, name, value: backupScore });
    }
  }
}
