import { toWireError, type WireError } from '../../../../shared/errors.ts';
import type { Trace, TraceInput } from '../../../../shared/network/trace.ts';
import type { LabState } from '../../lab-state.svelte.ts';
import type { Indexed } from '../objects.ts';
import { choiceOf, endsOf } from './ends.ts';

/** A trace, with the network that it went through. */
export interface Traced {
  readonly trace: Trace;
  readonly network: Indexed;
  /** All that its result depends on, as a text. */
  readonly basis: string;
}

/** The packet that the user has chosen, and its last trace. */
export class TraceState {
  #from = $state<string | null>(null);
  #to = $state<string | null>(null);
  #last = $state.raw<Traced | null>(null);
  #error = $state.raw<WireError | null>(null);
  #running = $state.raw<{ readonly sends: boolean; readonly stop: AbortController } | null>(null);
  readonly #basis: string;
  /**
   * The user has asked only the rules. That holds while the sender is unbound, since any other trace would end there.
   */
  #asksRules = false;

  readonly ends: ReturnType<typeof endsOf>;
  /** The destination if `to` is empty. */
  address = $state('');
  protocol = $state<TraceInput['protocol']>('icmp');
  port = $state<number | null>(80);

  constructor(
    private readonly lab: LabState,
    private readonly networkOf: () => Indexed | null,
  ) {
    this.ends = $derived(endsOf(networkOf()));
    const rows = $derived.by(() => {
      const network = networkOf();
      if (network === null) return '';
      const { switches, routers, portGroups, addressSets, acls, loadBalancers } = network;
      return JSON.stringify([switches, routers, portGroups, addressSets, acls, loadBalancers]);
    });
    const tunnels = $derived(
      lab.live?.tunnels.flatMap(({ state, from, to }) => (state === 'down' ? [from, to] : [])).join(),
    );
    this.#basis = $derived(`${tunnels} ${rows}`);
  }

  /** The name of a port. Empty if there is none. */
  get from(): string {
    return choiceOf(this.ends.from, this.#from);
  }
  set from(name: string) {
    this.#from = name;
  }

  /** The name of a port. Empty for a typed address. */
  get to(): string {
    return this.#to === '' ? '' : choiceOf(this.ends.to, this.#to, this.from);
  }
  set to(name: string) {
    this.#to = name;
  }

  get last(): Traced | null {
    return this.#last;
  }
  /** Whether the network is no longer the one of the last trace. */
  get isOutdated(): boolean {
    return this.#last !== null && this.#last.basis !== this.#basis;
  }
  /** The last trace, as long as it is true. */
  get current(): Trace | null {
    return this.isOutdated ? null : (this.#last?.trace ?? null);
  }
  get error(): WireError | null {
    return this.#error;
  }
  /** Null unless a trace is running. */
  get running(): { readonly sends: boolean } | null {
    return this.#running;
  }

  /**
   * Traces the chosen packet in the present network, instead of one that is still being traced.
   * @param how `send`: also for real. `rules`: as if all ports were bound
   */
  async run(how?: 'send' | 'rules'): Promise<void> {
    const sends = how === 'send';
    const { lab, from, protocol, port } = this;
    const [network, basis, to] = [this.networkOf(), this.#basis, this.to || this.address.trim()];
    if (network === null) return;
    const sender = network.ports.get(from);
    const isUnbound = sender?.kind === 'switch' && sender.port.state === 'unbound';
    this.#asksRules = how === 'rules' || (this.#asksRules && isUnbound);
    this.clear();
    // The defaults must not change while their result is shown.
    [this.#from, this.#to] = [from, this.to];
    lab.past.live();
    lab.showCanvas('network');
    const stop = new AbortController();
    this.#running = { sends, stop };
    const packet = {
      from,
      to,
      protocol,
      ...(protocol === 'icmp' || port === null ? {} : { port }),
      ...(this.#asksRules && !sends && { rules: true }),
    };
    try {
      const trace = await lab.client.call('network.trace', { lab: lab.name, ...packet, send: sends }, stop.signal);
      if (!stop.signal.aborted) this.#last = { trace, network, basis };
    } catch (error) {
      if (!stop.signal.aborted) this.#error = toWireError(error);
    }
    if (!stop.signal.aborted) this.#running = null;
  }

  clear(): void {
    this.#running?.stop.abort();
    this.#running = null;
    this.#last = null;
    this.#error = null;
  }
}
