import type { ChassisView } from '../../../../../shared/model/logical-view.ts';
import type { ChassisPlace, GatewayChassis } from '../../../../../shared/network/network.ts';
import { flag, references, stringMap, text, type Tables } from '../../../../../shared/ovsdb/rows.ts';

/** What the observer knows about the nodes from sources other than OVN's databases. */
export interface NodeFacts {
  /** Returns the lab's node that has the chassis' name or underlay address. */
  readonly nodeOf: (chassis: ChassisView) => string | null;
  readonly runs: (node: string) => boolean;
  /** Returns the state of the BFD sessions to a node (see `GatewayChassis.bfd`). */
  readonly bfdOf: (node: string) => GatewayChassis['bfd'];
}

/** A row of `Port_Binding`: the chassis to which a port is bound, and whether it is up. */
export interface Binding {
  readonly place: ChassisPlace | null;
  readonly up: boolean | null;
}

/** An index of the Southbound that maps chassis to the lab's nodes, and logical ports to the chassis that bind them. */
export class NetworkPlaces {
  readonly chassis: readonly ChassisView[];
  readonly #byName: ReadonlyMap<string, ChassisPlace>;
  readonly #bindings: ReadonlyMap<string, Binding>;
  readonly #mappings: readonly { readonly network: string; readonly node: string }[];

  constructor(
    southbound: Tables,
    private readonly nodes: NodeFacts,
  ) {
    const views = readChassis(southbound);
    const byId = new Map(
      [...views].map(([id, view]) => {
        const node = nodes.nodeOf(view);
        return [id, { chassis: view.name, node, runs: node !== null && nodes.runs(node) }];
      }),
    );
    this.chassis = [...views.values()];
    this.#byName = new Map([...byId.values()].map((place) => [place.chassis, place]));
    this.#mappings = [...southbound.table('Chassis')].flatMap(([id, row]) => {
      const node = byId.get(id)?.node ?? null;
      const pairs = stringMap(row['other_config']).get('ovn-bridge-mappings')?.split(',') ?? [];
      return node === null ? [] : pairs.map((pair) => ({ network: pair.replace(/:.*/, ''), node }));
    });
    this.#bindings = new Map(
      [...southbound.table('Port_Binding').values()].map((row) => [
        text(row['logical_port']),
        { place: byId.get(references(row['chassis'])[0] ?? '') ?? null, up: flag(row['up']) },
      ]),
    );
  }

  /**
   * Returns the location of a chassis by its name. It has no node if the Northbound names a chassis that does not
   * exist.
   */
  named(chassis: string): ChassisPlace {
    return this.#byName.get(chassis) ?? { chassis, node: null, runs: false };
  }

  gateway(chassis: string, priority: number): GatewayChassis {
    const place = this.named(chassis);
    return { ...place, priority, bfd: place.node === null ? null : this.nodes.bfdOf(place.node) };
  }

  /** Lists the nodes that have a bridge mapping for this physical network. */
  mapping(network: string): readonly string[] {
    return this.#mappings.filter((one) => one.network === network).map(({ node }) => node);
  }

  binding(port: string): Binding | undefined {
    return this.#bindings.get(port);
  }
}

function readChassis(southbound: Tables): ReadonlyMap<string, ChassisView> {
  const encaps = southbound.table('Encap');
  return new Map(
    [...southbound.table('Chassis')].map(([id, row]) => {
      const encap = encaps.get(references(row['encaps'])[0] ?? '');
      const view: ChassisView = {
        name: text(row['name']),
        hostname: text(row['hostname']),
        encapType: text(encap?.['type']),
        encapIp: text(encap?.['ip']),
      };
      return [id, view];
    }),
  );
}
