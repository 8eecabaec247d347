import { toWireError, type WireError } from '../../../../shared/errors.ts';
import type { PacketTrace, TraceInput } from '../../../../shared/network/trace.ts';
import type { LabState } from '../../lab-state.svelte.ts';
import type { IndexedNetwork } from '../objects.ts';
import { resolveTraceEndpoint, listTraceEndpoints } from './endpoints.ts';

/** A completed trace, with the network that it was computed on. */
export interface CompletedTrace {
  readonly trace: PacketTrace;
  readonly network: IndexedNetwork;
  /** Everything that the result depends on, serialised, so that a later change can be detected. */
  readonly fingerprint: string;
}

/**
 * The state of the dock's Trace tab: the packet that the user has described, and its last trace through OVN's logical
 * network.
 * A trace simulates the packet's path, and can also send the packet for real. It becomes outdated when the logical
 * network or the set of broken tunnels changes, which a fingerprint of both detects.
 */
export class TraceState {
  // The ports that the user has chosen, or null for the default.
  #chosenFrom = $state<string | null>(null);
  #chosenTo = $state<string | null>(null);
  #last = $state.raw<CompletedTrace | null>(null);
  #error = $state.raw<WireError | null>(null);
  #running = $state.raw<{ readonly sends: boolean; readonly stop: AbortController } | null>(null);
  readonly #fingerprint: string;
  /**
   * Whether the user chose to evaluate only the rules, as if every port were bound to a chassis. The choice persists
   * for later traces while the source port is unbound, because a normal trace would end at that port.
   */
  #isRulesOnly = false;

  readonly endpoints: ReturnType<typeof listTraceEndpoints>;
  /** The destination address, used if `to` is empty. */
  address = $state('');
  protocol = $state<TraceInput['protocol']>('icmp');
  port = $state<number | null>(80);

  constructor(
    private readonly lab: LabState,
    private readonly getLiveNetwork: () => IndexedNetwork | null,
  ) {
    this.endpoints = $derived(listTraceEndpoints(getLiveNetwork()));
    const northboundJson = $derived.by(() => {
      const network = getLiveNetwork();
      if (network === null) return '';
      const { switches, routers, portGroups, addressSets, acls, loadBalancers } = network;
      return JSON.stringify([switches, routers, portGroups, addressSets, acls, loadBalancers]);
    });
    const downTunnelEnds = $derived(
      lab.liveView?.tunnels.flatMap(({ state, from, to }) => (state === 'down' ? [from, to] : [])).join(),
    );
    this.#fingerprint = $derived(`${downTunnelEnds} ${northboundJson}`);
  }

  /** The name of the source port, or empty if there is none. */
  get from(): string {
    return resolveTraceEndpoint(this.endpoints.from, this.#chosenFrom);
  }
  set from(name: string) {
    this.#chosenFrom = name;
  }

  /** The name of the destination port, or empty for a typed address. */
  get to(): string {
    return this.#chosenTo === '' ? '' : resolveTraceEndpoint(this.endpoints.to, this.#chosenTo, this.from);
  }
  set to(name: string) {
    this.#chosenTo = name;
  }

  get last(): CompletedTrace | null {
    return this.#last;
  }
  /** Whether the network has changed since the last trace. */
  get isOutdated(): boolean {
    return this.#last !== null && this.#last.fingerprint !== this.#fingerprint;
  }
  /** The last trace, or null if there is none or it is outdated. */
  get current(): PacketTrace | null {
    return this.isOutdated ? null : (this.#last?.trace ?? null);
  }
  get error(): WireError | null {
    return this.#error;
  }
  /** The running trace, or null. `sends` tells whether the packet is also sent for real. */
  get running(): { readonly sends: boolean } | null {
    return this.#running;
  }

  /**
   * Traces the chosen packet through the current network, and cancels a trace that is still running.
   * @param mode `send` also sends the packet for real, and `rules` treats all ports as bound
   */
  async run(mode?: 'send' | 'rules'): Promise<void> {
    const sends = mode === 'send';
    const { lab, from, protocol, port } = this;
    const network = this.getLiveNetwork();
    const fingerprint = this.#fingerprint;
    const to = this.to || this.address.trim();
    if (network === null) return;
    const sourcePort = network.ports.get(from);
    const isSourceUnbound = sourcePort?.kind === 'switch' && sourcePort.port.state === 'unbound';
    this.#isRulesOnly = mode === 'rules' || (this.#isRulesOnly && isSourceUnbound);
    this.clear();
    // Pin the default ports, so that they do not change while their result is shown.
    [this.#chosenFrom, this.#chosenTo] = [from, this.to];
    lab.past.returnToLive();
    lab.showCanvas('network');
    const stop = new AbortController();
    this.#running = { sends, stop };
    const packet = {
      from,
      to,
      protocol,
      ...(protocol === 'icmp' || port === null ? {} : { port }),
      ...(this.#isRulesOnly && !sends && { rules: true }),
    };
    try {
      const trace = await lab.client.call('network.trace', { lab: lab.name, ...packet, send: sends }, stop.signal);
      if (!stop.signal.aborted) this.#last = { trace, network, fingerprint };
    } catch (error) {
      if (!stop.signal.aborted) this.#error = toWireError(error);
    }
    if (!stop.signal.aborted) this.#running = null;
  }

  /** Cancels the running trace, and forgets the last result or error. */
  clear(): void {
    this.#running?.stop.abort();
    this.#running = null;
    this.#last = null;
    this.#error = null;
  }
}
