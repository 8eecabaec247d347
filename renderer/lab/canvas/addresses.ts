import { holdersOf } from '../../../shared/model/holders.ts';
import type { LabView } from '../../../shared/model/lab.ts';

/** An address that moves between nodes, e.g. that of the promoted server. */
export interface MovingAddress {
  /** As the cluster manager calls it, e.g. `VirtualIP`. */
  readonly name: string;
  /** E.g. `172.28.31.100`. */
  readonly address: string;
  /** Nodes that have it on an interface. The manager's word alone does not count. */
  readonly nodes: readonly string[];
  /** Whether `nodes` is up to date. */
  readonly isKnown: boolean;
}

export function movingAddresses({ entities }: LabView): readonly MovingAddress[] {
  const addresses = (entities?.entities ?? []).filter(({ kind }) => kind === 'address');
  return addresses.map((one) => {
    const isKnown = entities?.answers === true && one.state !== 'unknown';
    const address = one.facts.find(({ id }) => id === 'address')?.value ?? '';
    return { name: one.name, address, nodes: isKnown ? holdersOf(one) : [], isKnown };
  });
}
