import { listEntityHolders } from '../../../shared/model/holders.ts';
import type { LabView } from '../../../shared/model/lab.ts';

/** A virtual IP address that moves between nodes, e.g. the one that follows the promoted server. */
export interface VirtualIpAddress {
  /** The address's name in the cluster manager, e.g. `VirtualIP`. */
  readonly name: string;
  /** The IP address, e.g. `172.28.31.100`. */
  readonly address: string;
  /** The nodes that have the address on an interface. It is not enough that the cluster manager reports it there. */
  readonly nodes: readonly string[];
  /** Whether `nodes` is up to date. */
  readonly isKnown: boolean;
}

/** Lists the lab's virtual IP addresses with the nodes that hold them, for display on the nodes' cards. */
export function listVirtualIpAddresses({ entities: entitiesView }: LabView): readonly VirtualIpAddress[] {
  const addresses = (entitiesView?.entities ?? []).filter(({ kind }) => kind === 'address');
  return addresses.map((entity) => {
    const isKnown = entitiesView?.answers === true && entity.state !== 'unknown';
    const address = entity.facts.find(({ id }) => id === 'address')?.value ?? '';
    return { name: entity.name, address, nodes: isKnown ? listEntityHolders(entity) : [], isKnown };
  });
}
