import type { Millis } from '../../shared/model/lab.ts';
import type { LogicalNetwork } from '../../shared/network/network.ts';

/** Ports and rules kept per lab, in all its past networks together. The oldest networks are dropped first. */
const rowLimit = 40_000;

/** The history of one lab's logical network. It is kept apart from the views, because it is larger and changes less often. */
export class PastNetworks {
  readonly #kept: { readonly at: Millis; readonly network: LogicalNetwork | null }[] = [];
  #rows = 0;

  constructor(private readonly limit = rowLimit) {}

  /** @param network null if the lab is not observed from now on */
  keep(network: LogicalNetwork | null, at: Millis): void {
    if (network === (this.#kept.at(-1)?.network ?? null)) return;
    this.#kept.push({ at, network });
    this.#rows += rowsOf(network);
    while (this.#rows > this.limit && this.#kept.length > 1) this.#rows -= rowsOf(this.#kept.shift()?.network ?? null);
  }

  /** Null if the lab was not observed at that moment, or that network was already dropped. */
  at(moment: Millis): LogicalNetwork | null {
    return this.#kept.findLast(({ at }) => at <= moment)?.network ?? null;
  }
}

function rowsOf(network: LogicalNetwork | null): number {
  if (network === null) return 1;
  const { switches, routers, acls } = network;
  return [...switches, ...routers].reduce((sum, { ports }) => sum + 1 + ports.length, 1 + acls.length);
}
