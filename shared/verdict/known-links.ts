import {
  listLinkFaults,
  listLabLinks,
  combineLinkFaults,
  type LinkQuality,
  type TrafficSelector,
} from '../links/reach.ts';
import type { NetworkView } from '../model/lab-network.ts';
import type { NodeState } from '../model/node.ts';
import type { LabLink } from '../model/link.ts';

/** The parts of a `LabView` that determine which nodes can reach each other. */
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

/** The effect of link faults on a connection between two nodes. */
export interface ConnectionQuality {
  /** Milliseconds that the faults add to a round trip, on average. */
  readonly roundTripMs: number;
  /** Packet loss in percent, in the worse direction. 100 if the link is cut. */
  readonly loss: number;
}

/** The milliseconds that one percent of loss adds to a request, through the retransmissions of TCP. */
const delayPerLossPercentMs = 30;
/** Kilobits of a large request, e.g. a login with certificates. */
const largeRequestKbit = 64;

/** Estimates the delay that a link's fault adds to a request and its response. 0 for a cut link. */
const estimateDelayMs = ({ delayMs, jitterMs = 0, loss, rateKbit = Infinity }: LabLink): number =>
  // The sum of: the delay there and back, the retransmissions, and the time to send a large request at the limited
  // rate.
  loss === 100 ? 0 : 2 * (delayMs + jitterMs) + loss * delayPerLossPercentMs + (1000 * largeRequestKbit) / rateKbit;

/**
 * An index of a lab's link faults by sender and receiver, which tells whether the link between two nodes is cut or
 * slow. An index is needed because a partition of 50 nodes has more than a thousand faults.
 */
export class KnownLinks {
  readonly faults: readonly LabLink[];
  /** The role of the network that databases use, e.g. `mgmt`. */
  readonly mainNetworkRole: string | undefined;
  /** About how many milliseconds the worst link that is not cut adds to a request and its response. */
  readonly worstDelayMs: number;
  readonly #faultsBySenderAndReceiver = new Map<string, Map<string, LabLink[]>>();

  constructor(readonly lab: LinkedLab) {
    this.faults = listLabLinks(lab);
    const firstNetwork = lab.nodes[0]?.addresses[0]?.network;
    this.mainNetworkRole = (lab.networks.find(({ name }) => name === firstNetwork) ?? lab.networks[0])?.role;
    this.worstDelayMs = this.faults.reduce((highest, link) => Math.max(highest, estimateDelayMs(link)), 0);
    for (const link of this.faults) {
      const byReceiver = this.#faultsBySenderAndReceiver.get(link.from) ?? new Map<string, LabLink[]>();
      byReceiver.set(link.to, [...(byReceiver.get(link.to) ?? []), link]);
      this.#faultsBySenderAndReceiver.set(link.from, byReceiver);
    }
  }

  /**
   * Returns the combined effect of the faults in both directions.
   * @param traffic the port and network; by default the network of the databases
   */
  getQuality(a: string, b: string, traffic: TrafficSelector = {}): ConnectionQuality {
    const [there, back] = [this.#getOneWayQuality(a, b, traffic), this.#getOneWayQuality(b, a, traffic)];
    return { roundTripMs: there.delayMs + back.delayMs, loss: Math.max(there.loss, back.loss) };
  }

  /** Whether no connection is possible, which is so if either direction is cut. */
  isCut(a: string, b: string, traffic: TrafficSelector = {}): boolean {
    return this.getQuality(a, b, traffic).loss === 100;
  }

  /** Whether packets from `from` are late or some are lost, but not all. */
  isSlow(from: string, to: string, traffic: TrafficSelector = {}): boolean {
    const { delayMs, loss, rateKbit } = this.#getOneWayQuality(from, to, traffic);
    return loss < 100 && (delayMs > 0 || loss > 0 || rateKbit !== null);
  }

  #getOneWayQuality(from: string, to: string, { network = this.mainNetworkRole, port }: TrafficSelector): LinkQuality {
    return combineLinkFaults(
      listLinkFaults(this.#faultsBySenderAndReceiver.get(from)?.get(to) ?? [], from, to, { network, port }),
    );
  }
}

/** The index for a lab without link faults. */
export const noLinks = new KnownLinks({ nodes: [], networks: [] });
