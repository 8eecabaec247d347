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
  // The ports that the user has chosen, or null for the default. An empty destination means that the user types an
  // address.
  #chosenFrom = $state<string | null>(null);
  #chosenTo = $state<string | null>(null);
  #lastResult = $state.raw<CompletedTrace | null>(null);
  #error = $state.raw<WireError | null>(null);
  #runningTrace = $state.raw<{ readonly sendsRealPacket: boolean; readonly abortController: AbortController } | null>(
    null,
  );
  readonly #liveFingerprint: string;
  /**
   * Whether the user chose to evaluate only the rules, as if every port were bound to a chassis. While the source port
   * is unbound, later traces inherit this choice, because a normal trace would end at that port.
   */
  #isRulesOnly = false;

  readonly endpoints: ReturnType<typeof listTraceEndpoints>;
  /** The destination address, used if `to` is empty. */
  typedAddress = $state('');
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
    this.#liveFingerprint = $derived(`${downTunnelEnds} ${northboundJson}`);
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
    const usesTypedAddress = this.#chosenTo === '';
    return usesTypedAddress ? '' : resolveTraceEndpoint(this.endpoints.to, this.#chosenTo, this.from);
  }
  set to(name: string) {
    this.#chosenTo = name;
  }

  get lastResult(): CompletedTrace | null {
    return this.#lastResult;
  }
  /** Whether the network has changed since the last trace. */
  get isOutdated(): boolean {
    return this.#lastResult !== null && this.#lastResult.fingerprint !== this.#liveFingerprint;
  }
  /** The last trace, or null if there is none or it is outdated. */
  get upToDateTrace(): PacketTrace | null {
    return this.isOutdated ? null : (this.#lastResult?.trace ?? null);
  }
  get error(): WireError | null {
    return this.#error;
  }
  /** The running trace, or null. */
  get runningTrace(): { readonly sendsRealPacket: boolean } | null {
    return this.#runningTrace;
  }

  /**
   * Traces the chosen packet through the current network, and cancels a trace that is still running.
   * @param mode `send` also sends the packet for real, and `rules` treats all ports as bound. Default: a normal
   *   simulation
   */
  async run(mode?: 'send' | 'rules'): Promise<void> {
    const sendsRealPacket = mode === 'send';
    const { lab, from, protocol, port } = this;
    const network = this.getLiveNetwork();
    const fingerprint = this.#liveFingerprint;
    const destination = this.to || this.typedAddress.trim();
    if (network === null) return;
    const sourcePort = network.ports.get(from);
    const isSourceUnbound = sourcePort?.kind === 'switch' && sourcePort.port.state === 'unbound';
    this.#isRulesOnly = mode === 'rules' || (this.#isRulesOnly && isSourceUnbound);
    this.clear();
    // Pin the default ports, so that they do not change while their result is shown.
    [this.#chosenFrom, this.#chosenTo] = [from, this.to];
    lab.pastViews.returnToLive();
    lab.setCanvasMode('network');
    const abortController = new AbortController();
    this.#runningTrace = { sendsRealPacket, abortController };
    const packet = {
      from,
      to: destination,
      protocol,
      ...(protocol === 'icmp' || port === null ? {} : { port }),
      ...(this.#isRulesOnly && !sendsRealPacket && { rules: true }),
    };
    try {
      const trace = await lab.client.call(
        'network.trace',
        { lab: lab.name, ...packet, send: sendsRealPacket },
        abortController.signal,
      );
      if (!abortController.signal.aborted) this.#lastResult = { trace, network, fingerprint };
    } catch (error) {
      if (!abortController.signal.aborted) this.#error = toWireError(error);
    }
    if (!abortController.signal.aborted) this.#runningTrace = null;
  }

  /** Cancels the running trace, and forgets the last result or error. */
  clear(): void {
    this.#runningTrace?.abortController.abort();
    this.#runningTrace = null;
    this.#lastResult = null;
    this.#error = null;
  }
}
