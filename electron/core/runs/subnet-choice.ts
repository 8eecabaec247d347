import type { Engines } from '../../engines/engine.ts';
import { chooseSubnets, chosenRange, hostSubnets, overlaps } from '../../engines/subnets.ts';
import type { Subnets } from '../../engines/subnets.ts';

/**
 * Chooses the subnets of new labs. Remembers them until the engine has the networks, so that two labs that are deployed
 * at once get different ones.
 */
export class SubnetChoice {
  readonly #chosen = new Map<string, Subnets>();

  constructor(private readonly engine: Pick<Engines, 'networks'>) {}

  /** The subnets chosen for a lab, as CIDRs. */
  of(lab: string): readonly string[] {
    const subnets = this.#chosen.get(lab);
    return Object.values(subnets ?? {}).map((prefix) => `${prefix}.0/24`);
  }

  /** Chooses a free subnet for each network, and remembers them. @param avoid CIDRs */
  async choose(lab: string, roles: readonly string[], avoid: readonly string[]): Promise<Subnets> {
    const others = [...this.#chosen.keys()].filter((other) => other !== lab).flatMap((other) => this.of(other));
    const subnets = await this.free(roles, [...others, ...avoid]);
    this.#chosen.set(lab, subnets);
    return subnets;
  }

  /** A subnet for each network that neither this machine nor the engine uses. @param avoid CIDRs */
  async free(roles: readonly string[], avoid: readonly string[]): Promise<Subnets> {
    const chosen = chosenRange();
    const [host, engine] = await Promise.all([hostSubnets(), this.engine.networks.subnets()]);
    const others = avoid.map((subnet) => ({ subnet, name: 'another lab' }));
    if (chosen === null) return chooseSubnets([...host, ...engine, ...others], roles);
    // Who names a range knows the routes.
    return chooseSubnets([...engine, ...others], roles, [chosen]);
  }

  /**
   * Waits until the engine lists the network that uses one of these CIDRs, for a second at most. The engine refuses a
   * subnet a moment before it lists the network that took it.
   */
  async whenListed(taken: readonly string[]): Promise<void> {
    for (const until = Date.now() + 1000; Date.now() < until; await new Promise((resolve) => setTimeout(resolve, 50))) {
      const subnets = (await this.engine.networks.subnets()).map(({ subnet }) => subnet);
      if (taken.some((cidr) => overlaps(cidr, subnets))) return;
    }
  }

  /** The lab has its networks now, or will not get any. */
  forget(lab: string): void {
    this.#chosen.delete(lab);
  }
}
