import {
  readIntegerColumn,
  readMapColumn,
  readStringColumn,
  type OvsdbTables,
} from '../../../../../shared/ovsdb/rows.ts';

/** A row of the table `Interface` of a node's Open vSwitch (ovs-vswitchd.conf.db(5)). */
export interface SwitchInterface {
  readonly name: string;
  /**
   * - `workload`: one of Quorate's workloads, which uses this very device.
   * - `attached`: any other interface of a logical port. Its user may be at the other end of a veth pair.
   * - `underlay`: the node's device on the network of the tunnels, in the userspace datapath.
   */
  readonly use: 'workload' | 'attached' | 'underlay' | 'tunnel' | 'other';
  /** In bytes, or 0 if it has none. */
  readonly mtu: number;
  /** The MTU that Open vSwitch enforces (`mtu_request`), or 0. */
  readonly requestedMtu: number;
  /** Whether its `admin_state` is `down`. */
  readonly isDown: boolean;
  /** Why Open vSwitch could not set it up, or an empty text. */
  readonly error: string;
}

/** Extracts the interfaces from the monitored tables of a node's Open_vSwitch database. */
export const readSwitchInterfaces = (tables: OvsdbTables): readonly SwitchInterface[] =>
  [...tables.getTable('Interface').values()].map((row) => {
    const name = readStringColumn(row['name']);
    return {
      name,
      use: classifyInterface(name, readStringColumn(row['type']), readMapColumn(row['external_ids'])),
      mtu: readIntegerColumn(row['mtu']),
      requestedMtu: readIntegerColumn(row['mtu_request']),
      isDown: readStringColumn(row['admin_state']) === 'down',
      error: readStringColumn(row['error']),
    };
  });

function classifyInterface(name: string, type: string, ids: ReadonlyMap<string, string>): SwitchInterface['use'] {
  if (ids.has('iface-id')) return ids.has('quorate-address') ? 'workload' : 'attached';
  if (type === 'geneve') return 'tunnel';
  return /^eth\d+$/.test(name) ? 'underlay' : 'other';
}
