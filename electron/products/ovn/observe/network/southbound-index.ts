import type { ChassisView } from '../../../../../shared/model/logical-view.ts';
import type { ChassisLocation, GatewayChassis } from '../../../../../shared/network/network.ts';
import {
  readBooleanColumn,
  readUuidColumn,
  readMapColumn,
  readStringColumn,
  type OvsdbTables,
} from '../../../../../shared/ovsdb/rows.ts';

/** What the observer knows about the nodes from sources other than OVN's databases. */
export interface ChassisNodeFacts {
  /** Returns the lab's node that has the chassis' name or underlay address. */
  readonly findNodeOfChassis: (chassis: ChassisView) => string | null;
  readonly isNodeRunning: (node: string) => boolean;
  /** Returns the state of the BFD sessions to a node (see `GatewayChassis.bfd`). */
  readonly getBfdState: (node: string) => GatewayChassis['bfd'];
}

/** A row of `Port_Binding`. */
export interface PortBindingState {
  /** The chassis to which the port is bound, with its node. Null for an unbound port. */
  readonly location: ChassisLocation | null;
  readonly up: boolean | null;
}

/** An index of the Southbound that maps chassis to the lab's nodes, and logical ports to the chassis that bind them. */
export class SouthboundIndex {
  readonly chassis: readonly ChassisView[];
  readonly #locationsByChassisName: ReadonlyMap<string, ChassisLocation>;
  readonly #bindingsByPort: ReadonlyMap<string, PortBindingState>;
  /** Which node is connected to which physical network. */
  readonly #bridgeMappings: readonly { readonly network: string; readonly node: string }[];

  constructor(
    southbound: OvsdbTables,
    private readonly nodeFacts: ChassisNodeFacts,
  ) {
    const chassisByUuid = readChassis(southbound);
    const locationsByUuid = new Map(
      [...chassisByUuid].map(([id, view]) => {
        const node = nodeFacts.findNodeOfChassis(view);
        return [id, { chassis: view.name, node, runs: node !== null && nodeFacts.isNodeRunning(node) }];
      }),
    );
    this.chassis = [...chassisByUuid.values()];
    this.#locationsByChassisName = new Map(
      [...locationsByUuid.values()].map((location) => [location.chassis, location]),
    );
    this.#bridgeMappings = [...southbound.getTable('Chassis')].flatMap(([id, row]) => {
      const node = locationsByUuid.get(id)?.node ?? null;
      // The setting pairs physical networks with bridges, e.g. `physnet1:br-ex,physnet2:br-vlan`.
      const pairs = readMapColumn(row['other_config']).get('ovn-bridge-mappings')?.split(',') ?? [];
      return node === null ? [] : pairs.map((pair) => ({ network: pair.replace(/:.*/, ''), node }));
    });
    this.#bindingsByPort = new Map(
      [...southbound.getTable('Port_Binding').values()].map((row) => [
        readStringColumn(row['logical_port']),
        {
          location: locationsByUuid.get(readUuidColumn(row['chassis'])[0] ?? '') ?? null,
          up: readBooleanColumn(row['up']),
        },
      ]),
    );
  }

  /**
   * Returns the location of a chassis by its name. It has no node if the Northbound names a chassis that does not
   * exist.
   */
  locateChassis(chassis: string): ChassisLocation {
    return this.#locationsByChassisName.get(chassis) ?? { chassis, node: null, runs: false };
  }

  /** Describes a chassis as a candidate for a gateway port: its location, its priority, and its BFD state. */
  describeGatewayChassis(chassis: string, priority: number): GatewayChassis {
    const location = this.locateChassis(chassis);
    return { ...location, priority, bfd: location.node === null ? null : this.nodeFacts.getBfdState(location.node) };
  }

  /** Lists the nodes that have a bridge mapping for this physical network. */
  listMappedNodes(network: string): readonly string[] {
    return this.#bridgeMappings.filter((one) => one.network === network).map(({ node }) => node);
  }

  findBinding(port: string): PortBindingState | undefined {
    return this.#bindingsByPort.get(port);
  }
}

/** Returns each chassis by its UUID, with the first of its tunnel encapsulations. */
function readChassis(southbound: OvsdbTables): ReadonlyMap<string, ChassisView> {
  const encaps = southbound.getTable('Encap');
  return new Map(
    [...southbound.getTable('Chassis')].map(([id, row]) => {
      const encap = encaps.get(readUuidColumn(row['encaps'])[0] ?? '');
      const view: ChassisView = {
        name: readStringColumn(row['name']),
        hostname: readStringColumn(row['hostname']),
        encapType: readStringColumn(encap?.['type']),
        encapIp: readStringColumn(encap?.['ip']),
      };
      return [id, view];
    }),
  );
}
