import { XMLSerializer, type Element } from '@xmldom/xmldom';
import type { Quote } from '../../../../../shared/model/quote.ts';
import { listed } from '../../../../../shared/text/sentences.ts';
import { addressesIn, readCib } from '../observe/cib.ts';
import { attribute, child, children, descendants, readXml } from '../observe/xml.ts';
import { answerTo, type Ask } from './ask.ts';
import { unfenced, type Unfenced } from './fencing.ts';
import { append, repairsIn, type Repair } from './repairs.ts';
import { readSimulation, simulateWords, type Placement } from './simulation.ts';

/** The simulated state of the cluster after Pacemaker has done what it can. */
export type Outcome = {
  /** The nodes on which a server runs. */
  readonly serving: readonly string[];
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
      readonly would: string;
    }
);

export interface SchedulerOptions {
  readonly ask: Ask;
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
 * Runs Pacemaker's scheduler (`crm_simulate`) on one state of a cluster, to find out what it would do after failures.
 * The simulating methods throw LabError if its tools fail.
 */
export class Scheduler {
  /** The settings and failures that could be reverted in this state. */
  readonly repairs: readonly Repair[];
  readonly #addresses: readonly string[];

  constructor(private readonly options: SchedulerOptions) {
    this.#addresses = addressesIn(readCib(options.cib), options.resource);
    this.repairs = repairsIn(this.#parse(), this.#addresses);
  }

  /** Simulates the failure of these nodes. */
  without(nodes: readonly string[]): Promise<Outcome> {
    return this.#simulate(`without ${nodes.join(' ')}`, this.options.cib, nodes);
  }

  /**
   * Simulates the failure of these nodes after some of the {@link repairs}, and after the servers that can then start
   * have reported their scores.
   */
  repaired(nodes: readonly string[], repairs: readonly Repair[]): Promise<Outcome> {
    const commands = repairs.map(({ command }) => command);
    const cib = this.#parse();
    for (const repair of repairsIn(cib, this.#addresses)) if (commands.includes(repair.command)) repair.apply();
    this.#addScores(cib);
    const label = `without ${nodes.join(' ')}, after: ${commands.join('; ')}`;
    return this.#simulate(label, new XMLSerializer().serializeToString(cib), nodes);
  }

  /**
   * Judges whether clients can write with this placement of resources. Returns the promoted node if they can, otherwise
   * what is wrong.
   */
  judge(places: readonly Placement[]): { readonly active: string } | { readonly would: string } {
    const listNodes = (resource: string, role: string) =>
      places.filter((one) => one.resource === resource && one.role === role).map(({ node }) => node);
    const promoted = listNodes(this.options.resource, 'Promoted').toSorted();
    const [active] = promoted;
    if (active === undefined) return { would: 'promote no server' };
    if (promoted.length > 1) return { would: `have ${listed(promoted)} promoted at the same time` };
    const [address] = this.#addresses;
    const holders = this.#addresses.flatMap((one) => listNodes(one, 'Started'));
    if (address === undefined || holders.includes(active)) return { active };
    return { would: `promote ${active}, but run ${address} on ${listed(holders) || 'no node'}` };
  }

  async #simulate(label: string, stdin: string, without: readonly string[]): Promise<Outcome> {
    const { ask, node, resource } = this.options;
    const result = await answerTo(ask, { label, words: simulateWords(without), stdin });
    const { before, after, fences, favourites, complaints } = readSimulation(result, without);
    const fencingFailure = await this.#findFencingFailure(fences, without);
    // While Pacemaker waits for a fencing that cannot succeed, the resources stay where they are.
    const places = fencingFailure === null ? after : before;
    const judged = this.judge(places);
    const commonFields = {
      serving: places.filter((one) => one.resource === resource).map((one) => one.node),
      quotes: [
        ...(fencingFailure?.quote === undefined ? [] : [fencingFailure.quote]),
        ...complaints.map((text) => ({ node, text })),
      ],
    };
    if ('would' in judged)
      return {
        ...commonFields,
        works: false,
        would: fencingFailure === null ? judged.would : `wait for the fencing of ${fencingFailure.target}`,
      };
    const { active } = judged;
    const wasPromoted = before.some((one) => one.node === active && one.role === 'Promoted');
    return { ...commonFields, works: true, active, isTie: !wasPromoted && favourites.some((one) => one !== active) };
  }

  async #findFencingFailure(targets: readonly string[], without: readonly string[]): Promise<Unfenced | null> {
    const { ask, online } = this.options;
    const remaining = online.filter((node) => !without.includes(node) && !targets.includes(node));
    for (const target of targets) {
      const problem = await unfenced(ask, this.#parse(), target, remaining);
      if (problem !== null) return problem;
    }
    return null;
  }

  #parse(): Element {
    return readXml(this.options.cib, 'cib');
  }

  /**
   * Gives a backup's promotion score to each node that has none. A simulation runs no agent, so a server that it starts
   * would get no score, and would not be promoted.
   */
  #addScores(cib: Element): void {
    const name = `master-${this.options.resource}`;
    for (const state of children(child(cib, 'status'), 'node_state')) {
      if (descendants(state, 'nvpair').some((pair) => attribute(pair, 'name') === name)) continue;
      const id = attribute(state, 'id');
      const attributes = child(state, 'transient_attributes') ?? append(state, 'transient_attributes', { id });
      const set =
        child(attributes, 'instance_attributes') ?? append(attributes, 'instance_attributes', { id: `status-${id}` });
      append(set, 'nvpair', { id: `status-${id}-${name}`, name, value: backupScore });
    }
  }
}
