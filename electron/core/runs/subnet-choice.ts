import pLimit from 'p-limit';
import type { Engines } from '../../engines/engine.ts';
import { chooseSubnets, getConfiguredRange, listHostSubnets, overlapsAnySubnet } from '../../engines/subnets.ts';
import type { LabSubnets } from '../../engines/subnets.ts';
import { parseSnapshotRecord } from './snapshots/record.ts';

/**
 * Chooses the subnets of new labs. It reserves them in memory until the engine has created the networks, so that two
 * labs that are deployed at the same time get different ones.
 */
export class SubnetChoice {
  readonly #reservedByLab = new Map<string, LabSubnets>();
  /** Each choice must see the reservation of the one before it. */
  readonly #oneAtATime = pLimit(1);

  constructor(private readonly engine: Pick<Engines, 'networks' | 'snapshots'>) {}

  /** Returns the subnets reserved for a lab, as CIDRs. They are stored as their first three bytes, e.g. `172.28.31`. */
  getReserved(lab: string): readonly string[] {
    const subnets = this.#reservedByLab.get(lab);
    return Object.values(subnets ?? {}).map((prefix) => `${prefix}.0/24`);
  }

  /** Chooses a free subnet for each network role, and reserves them for the lab. */
  chooseAndReserve(lab: string, roles: readonly string[], excludedCidrs: readonly string[]): Promise<LabSubnets> {
    return this.#oneAtATime(async () => {
      const reservedByOtherLabs = [...this.#reservedByLab.keys()]
        .filter((other) => other !== lab)
        .flatMap((other) => this.getReserved(other));
      // A lab that is set aside can only come back with its own addresses.
      const setAside = (await this.engine.snapshots.list(undefined, { skipsSavedNodes: true })).flatMap((snapshot) => {
        const record = snapshot.lab === lab ? null : parseSnapshotRecord(snapshot.record);
        return record?.isSetAside ? record.networks.map(({ subnet }) => subnet) : [];
      });
      const subnets = await this.findFree(roles, [...reservedByOtherLabs, ...setAside, ...excludedCidrs]);
      this.#reservedByLab.set(lab, subnets);
      return subnets;
    });
  }

  /** Finds a subnet for each network role that neither this machine nor the engine uses, without reserving it. */
  async findFree(roles: readonly string[], excludedCidrs: readonly string[]): Promise<LabSubnets> {
    const configuredRange = getConfiguredRange();
    const [hostSubnets, engineSubnets] = await Promise.all([listHostSubnets(), this.engine.networks.listSubnets()]);
    // `name` is the subnet's owner, for the error if no subnet is free.
    const excludedSubnets = excludedCidrs.map((subnet) => ({ subnet, name: 'another lab' }));
    if (configuredRange === null) return chooseSubnets([...hostSubnets, ...engineSubnets, ...excludedSubnets], roles);
    // The user has chosen a range with the variable `QUORATE_SUBNETS`, so the subnets of this machine are not checked.
    return chooseSubnets([...engineSubnets, ...excludedSubnets], roles, [configuredRange]);
  }

  /**
   * Waits for at most a second until the engine lists a network that uses one of the CIDRs that it has refused. The
   * engine starts refusing a subnet a moment before it lists the network that took it.
   */
  async waitUntilListed(refusedCidrs: readonly string[]): Promise<void> {
    const deadlineAt = Date.now() + 1000;
    while (Date.now() < deadlineAt) {
      const subnets = (await this.engine.networks.listSubnets()).map(({ subnet }) => subnet);
      if (refusedCidrs.some((cidr) => overlapsAnySubnet(cidr, subnets))) return;
      await new Promise((resolve) => setTimeout(resolve, 50));
    }
  }

  /** Releases the lab's reservation, because its networks exist or will not be created. */
  release(lab: string): void {
    this.#reservedByLab.delete(lab);
  }
}
