import {
  readIntegerColumn,
  readUuidColumn,
  readMapColumn,
  readStringColumn,
  type OvsdbTables,
} from '../../../../../shared/ovsdb/rows.ts';

/** A change of the Northbound that ovn-northd has not yet applied to the Southbound. */
export interface NorthdBacklog {
  /** Identifies the change. It stays the same for as long as northd makes no progress. */
  readonly key: string;
  /** A description for messages, e.g. `the switch ls1 is missing there`. */
  readonly description: string;
}

const readGlobalCounter = (tables: OvsdbTables, table: string, column: string) =>
  readIntegerColumn([...tables.table(table).values()][0]?.[column]);

/**
 * Finds a change that northd has not applied, by comparing the tables of both databases that are monitored anyway.
 * Returns null if there is none. There are two signs: a row that is missing in one database, and the Northbound's
 * counters. A client raises `nb_cfg` to request a sync, and northd copies that number to `sb_cfg` when it has done so.
 */
export function findNorthdBacklog(northbound: OvsdbTables, southbound: OvsdbTables): NorthdBacklog | null {
  const requestedSeqno = readGlobalCounter(northbound, 'NB_Global', 'nb_cfg');
  const appliedSeqno = readGlobalCounter(northbound, 'NB_Global', 'sb_cfg');
  // Missing rows take precedence over the counter: northd also raises `sb_cfg` when its commit has failed, which would
  // look like progress.
  const counterBacklog =
    appliedSeqno < requestedSeqno
      ? { key: `sb_cfg ${appliedSeqno}`, description: `sb_cfg stays at ${appliedSeqno}, behind nb_cfg` }
      : null;
  return findMissingRow(northbound, southbound) ?? counterBacklog;
}

/**
 * Finds the first difference between the databases: a deleted switch that the Southbound still has, or a switch or port
 * that it lacks. In the descriptions, `there` means the Southbound.
 */
function findMissingRow(northbound: OvsdbTables, southbound: OvsdbTables): NorthdBacklog | null {
  const switches = northbound.table('Logical_Switch');
  const southboundSwitchNames = new Map(
    [...southbound.table('Datapath_Binding').values()].flatMap((row) => {
      const ids = readMapColumn(row['external_ids']);
      const uuid = ids.get('logical-switch');
      return uuid === undefined ? [] : [[uuid, ids.get('name') ?? uuid] as const];
    }),
  );
  for (const [uuid, name] of southboundSwitchNames)
    if (!switches.has(uuid))
      return { key: `deleted ${uuid}`, description: `the deleted switch ${name} is still there` };
  const southboundPorts = new Set(
    [...southbound.table('Port_Binding').values()].map((row) => readStringColumn(row['logical_port'])),
  );
  const routerPorts = new Set(
    [...northbound.table('Logical_Router_Port').values()].map((row) => readStringColumn(row['name'])),
  );
  for (const [uuid, row] of switches) {
    if (!southboundSwitchNames.has(uuid))
      return { key: uuid, description: `the switch ${readStringColumn(row['name'])} is missing there` };
    for (const id of readUuidColumn(row['ports'])) {
      const port = northbound.table('Logical_Switch_Port').get(id);
      const name = readStringColumn(port?.['name']);
      // northd deliberately skips a port that has the name of a router port. It may also skip a port that has a type or
      // a parent, if the port refers to something that is missing. So only ordinary ports are checked.
      const isOrdinaryPort =
        readStringColumn(port?.['type']) === '' &&
        readStringColumn(port?.['parent_name']) === '' &&
        !routerPorts.has(name);
      if (port !== undefined && isOrdinaryPort && !southboundPorts.has(name))
        return { key: id, description: `the port ${name} is missing there` };
    }
  }
  return null;
}

/**
 * Finds the chassis that have not confirmed the latest `nb_cfg`. Returns the value that each has confirmed, by chassis
 * name.
 */
export function findLaggingChassis(southbound: OvsdbTables): ReadonlyMap<string, number> {
  const latestSeqno = readGlobalCounter(southbound, 'SB_Global', 'nb_cfg');
  return new Map(
    [...southbound.table('Chassis_Private').values()]
      .map((row) => [readStringColumn(row['name']), readIntegerColumn(row['nb_cfg'])] as const)
      .filter(([, confirmed]) => confirmed < latestSeqno),
  );
}

/** Returns the version that the active northd has announced to the chassis, or null if there is none. */
export const readNorthdVersion = (southbound: OvsdbTables): string | null =>
  readMapColumn([...southbound.table('SB_Global').values()][0]?.['options']).get('northd_internal_version') ?? null;
