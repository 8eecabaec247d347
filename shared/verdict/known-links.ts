import { faultsOf, labLinks, qualityOf, type Quality, type Traffic } from '../links/reach.ts';
import type { NetworkView } from '../model/lab-network.ts';
import type { NodeState } from '../model/node.ts';
import type { LabLink } from '../model/link.ts';

/** The parts of a `LabView` that say who reaches whom. */
export interface LinkedLab {
  readonly nodes: readonly {
    readonly name: string;
    readonly state: NodeState;
    readonly cut: boolean;
    readonly entry?: true;
    readonly addresses: readonly { readonly network: string }[];
  }[];
  readonly networks: readonly Pick<NetworkView, 'name' | 'role' | 'links'>[];
}

/** How a connection between two nodes fares. */
export interface Connection {
  /** Milliseconds that the faults add, on average. */
  readonly roundTrip: number;
  /** Percent, in the worse direction. 100 if it is cut. */
  readonly loss: number;
}

/** Milliseconds that a percent of loss adds to a request, through the retransmissions of TCP. */
const perPercent = 30;
/** Kilobits of a large request, e.g. a login with certificates. */
const request = 64;

const waitOf = ({ delayMs, jitterMs = 0, loss, rateKbit = Infinity }: LabLink): number =>
  loss === 100 ? 0 : 2 * (delayMs + jitterMs) + loss * perPercent + (1000 * request) / rateKbit;

/** The faults of a lab's links. A partition of 50 nodes has more than a thousand, so they are indexed. */
export class KnownLinks {
  readonly all: readonly LabLink[];
  /** The role of the network that databases use. */
  readonly mainNetwork: string | undefined;
  /** About how many milliseconds the worst link that is not cut adds to a request and its response. */
  readonly slowest: number;
  readonly #bySender = new Map<string, Map<string, LabLink[]>>();

  constructor(readonly lab: LinkedLab) {
    this.all = labLinks(lab);
    const first = lab.nodes[0]?.addresses[0]?.network;
    this.mainNetwork = (lab.networks.find(({ name }) => name === first) ?? lab.networks[0])?.role;
    this.slowest = this.all.reduce((most, link) => Math.max(most, waitOf(link)), 0);
    for (const link of this.all) {
      const own = this.#bySender.get(link.from) ?? new Map<string, LabLink[]>();
      this.#bySender.set(link.from, own.set(link.to, [...(own.get(link.to) ?? []), link]));
    }
  }

  /** @param traffic without a network, that of the databases */
  between(a: string, b: string, traffic: Traffic = {}): Connection {
    const [there, back] = [this.#quality(a, b, traffic), this.#quality(b, a, traffic)];
    return { roundTrip: there.delayMs + back.delayMs, loss: Math.max(there.loss, back.loss) };
  }

  /** Whether no connection is possible. That needs both directions. */
  isCut(a: string, b: string, traffic: Traffic = {}): boolean {
    return this.between(a, b, traffic).loss === 100;
  }

  /** Whether packets from `from` are late or some are lost, but not all. */
  isSlow(from: string, to: string, traffic: Traffic = {}): boolean {
    const { delayMs, loss, rateKbit } = this.#quality(from, to, traffic);
    return loss < 100 && (delayMs > 0 || loss > 0 || rateKbit !== null);
  }

  #quality(from: string, to: string, { network = this.mainNetwork, port }: Traffic): Quality {
    return qualityOf(faultsOf(this.#bySender.get(from)?.get(to) ?? [], from, to, { network, port }));
  }
}

/** A lab without faults of links. */
export const noLinks = new KnownLinks({ nodes: [], networks: [] });
