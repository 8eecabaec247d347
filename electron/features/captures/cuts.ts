import { labLinks } from '../../../shared/links/reach.ts';
import type { Millis } from '../../../shared/model/observed.ts';
import type { Found } from '../../engines/found.ts';
import { label } from '../../engines/labels.ts';
import type { Origin } from './decode/tcp-flow.ts';

/** A direction in which nothing arrives. Without `from`, the receiver is disconnected. */
interface Cut {
  readonly network: string;
  readonly from?: string;
  readonly to: string;
  readonly port?: number | undefined;
}

/** The looks at the lab that saw a cut, and those around them that did not. */
interface Period {
  readonly cut: Cut;
  readonly before: Millis;
  readonly first: Millis;
  last: Millis;
  after: Millis;
}

const mostPeriods = 10_000;
/** Milliseconds by which a cut can act before the engine lists it, and afterwards. */
const slack = 2000;

/**
 * The cuts that a lab had during a capture. They are only known from looks, so each begins and ends between two of
 * them.
 */
export class Cuts {
  readonly #periods: Period[] = [];
  #open = new Map<string, Period>();
  #lastLook = -Infinity;

  /** @param look when the engine was asked, and when it responded */
  note(found: Found, look: { readonly from: Millis; readonly to: Millis }): void {
    const open = new Map<string, Period>();
    for (const cut of cutsOf(found)) {
      const key = JSON.stringify(cut);
      const known = this.#open.get(key);
      const period = known ?? { cut, before: this.#lastLook, first: look.to, last: look.from, after: Infinity };
      period.last = look.from;
      if (known === undefined && this.#periods.push(period) > mostPeriods) this.#periods.shift();
      open.set(key, period);
    }
    for (const [key, period] of this.#open) if (!open.has(key)) period.after = look.to;
    this.#open = open;
    this.#lastLook = look.from;
  }

  /** Whether a packet was sent into a cut. `maybe`: around its beginning or end. */
  covers({ micros, network, from, to, ports }: Origin): 'yes' | 'maybe' | 'no' {
    const at = micros / 1000;
    const around = this.#periods.filter(
      ({ cut, before, after }) =>
        at >= before - slack &&
        at <= after + slack &&
        cut.network === network &&
        cut.to === to &&
        (cut.from ?? from) === from &&
        (cut.port === undefined || ports.includes(cut.port)),
    );
    if (around.length === 0) return 'no';
    return around.some(({ first, last }) => at >= first && at <= last) ? 'yes' : 'maybe';
  }
}

function cutsOf({ nodes, networks: found }: Found): readonly Cut[] {
  const networks = found.map((network) => ({ ...network, role: network.labels[label.role] ?? network.name }));
  const links = labLinks({ networks }).filter(({ loss }) => loss === 100);
  const disconnected = networks.flatMap(({ name, role }) =>
    nodes
      .filter(({ state, attached }) => state === 'running' && attached.every(({ network }) => network !== name))
      .map(({ node }) => ({ network: role, to: node })),
  );
  return [...links.map(({ network, from, to, port }) => ({ network, from, to, port })), ...disconnected];
}
