import { readMapColumn, type OvsdbTables } from '../../../../../shared/ovsdb/rows.ts';

/** The `external_ids` of a node's Open vSwitch, which configure ovn-controller (ovn-controller(8)). */
export type ChassisSettings = ReadonlyMap<string, string>;

/** Extracts the chassis settings from the monitored tables of a node's Open_vSwitch database. */
export const readChassisSettings = (tables: OvsdbTables): ChassisSettings =>
  readMapColumn([...tables.getTable('Open_vSwitch').values()][0]?.['external_ids']);
