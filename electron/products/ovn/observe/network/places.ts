import type { ChassisView } from '../../../../../shared/model/logical-view.ts';
import type { ChassisPlace, GatewayChassis } from '../../../../../shared/network/network.ts';
import { flag, references, stringMap, text, type Tables } from '../../../../../shared/ovsdb/rows.ts';

/** What is known about the nodes, apart from the databases. */
export interface NodeFacts {
  /** The node of the lab with that name or underlay address. */
  readonly nodeOf: (chassis: ChassisView) => string | null;
  readonly runs: (node: string) => boolean;
  /** See `GatewayChassis.bfd`. */
  readonly bfdOf: (node: string) => GatewayChassis['bfd'];
}

/** A row of `Port_Binding`. */
export interface Binding {
  readonly place: ChassisPlace | null;
  readonly up: boolean | null;
}

/** Where the Southbound says that chassis and ports are. */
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

  /** The Northbound can name a chassis that does not exist. */
  named(chassis: string): ChassisPlace {
    return this.#byName.get(chassis) ?? { chassis, node: null, runs: false };
  }

  gateway(chassis: string, priority: number): GatewayChassis {
    const place = this.named(chassis);
    return { ...place, priority, bfd: place.node === null ? null : this.nodes.bfdOf(place.node) };
  }

  /** The nodes that have a bridge for this physical network. */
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
