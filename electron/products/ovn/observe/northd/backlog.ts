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
  readonly changeId: string;
  /** A description for messages about the Southbound, e.g. `the switch ls1 is missing there`. */
  readonly description: string;
}

const readGlobalCounter = (tables: OvsdbTables, table: string, column: string) =>
  readIntegerColumn([...tables.getTable(table).values()][0]?.[column]);

/**
 * Finds a change that northd has not applied, or returns null. It only uses tables that are monitored anyway, and looks
 * for two signs:
 * - A row exists in only one of the databases.
 * - The Northbound's `sb_cfg` is behind its `nb_cfg`. A client raises `nb_cfg` to request a sync, and northd copies
 *   that number to `sb_cfg` afterwards.
 */
export function findNorthdBacklog(northbound: OvsdbTables, southbound: OvsdbTables): NorthdBacklog | null {
  const requestedCounter = readGlobalCounter(northbound, 'NB_Global', 'nb_cfg');
  const appliedCounter = readGlobalCounter(northbound, 'NB_Global', 'sb_cfg');
  // Missing rows take precedence over the counter: northd also raises `sb_cfg` when its commit has failed, which would
  // look like progress.
  const counterBacklog =
    appliedCounter < requestedCounter
      ? { changeId: `sb_cfg ${appliedCounter}`, description: `sb_cfg stays at ${appliedCounter}, behind nb_cfg` }
      : null;
  return findMissingRow(northbound, southbound) ?? counterBacklog;
}

/**
 * Finds the first difference between the databases: a deleted switch that the Southbound still has, or a switch or port
 * that it lacks.
 */
function findMissingRow(northbound: OvsdbTables, southbound: OvsdbTables): NorthdBacklog | null {
  const northboundSwitches = northbound.getTable('Logical_Switch');
  const southboundSwitchNames = new Map(
    [...southbound.getTable('Datapath_Binding').values()].flatMap((row) => {
      const externalIds = readMapColumn(row['external_ids']);
      const uuid = externalIds.get('logical-switch');
      return uuid === undefined ? [] : [[uuid, externalIds.get('name') ?? uuid] as const];
    }),
  );
  for (const [uuid, name] of southboundSwitchNames)
    if (!northboundSwitches.has(uuid))
      return { changeId: `deleted ${uuid}`, description: `the deleted switch ${name} is still there` };
  const southboundPortNames = new Set(
    [...southbound.getTable('Port_Binding').values()].map((row) => readStringColumn(row['logical_port'])),
  );
  const routerPortNames = new Set(
    [...northbound.getTable('Logical_Router_Port').values()].map((row) => readStringColumn(row['name'])),
  );
  for (const [uuid, row] of northboundSwitches) {
    if (!southboundSwitchNames.has(uuid))
      return { changeId: uuid, description: `the switch ${readStringColumn(row['name'])} is missing there` };
    for (const portUuid of readUuidColumn(row['ports'])) {
      const port = northbound.getTable('Logical_Switch_Port').get(portUuid);
      const name = readStringColumn(port?.['name']);
      // northd deliberately skips a port that has the name of a router port. It may also skip a port that has a type or
      // a parent, if the port refers to something that is missing. So only ordinary ports are checked.
      const isOrdinaryPort =
        readStringColumn(port?.['type']) === '' &&
        readStringColumn(port?.['parent_name']) === '' &&
        !routerPortNames.has(name);
      if (port !== undefined && isOrdinaryPort && !southboundPortNames.has(name))
        return { changeId: portUuid, description: `the port ${name} is missing there` };
    }
  }
  return null;
}

/**
 * Finds the chassis that have not confirmed the latest `nb_cfg`. Returns the value that each has confirmed, by chassis
 * name.
 */
export function findLaggingChassis(southbound: OvsdbTables): ReadonlyMap<string, number> {
  const latestCounter = readGlobalCounter(southbound, 'SB_Global', 'nb_cfg');
  return new Map(
    [...southbound.getTable('Chassis_Private').values()]
      .map((row) => [readStringColumn(row['name']), readIntegerColumn(row['nb_cfg'])] as const)
      .filter(([, confirmedCounter]) => confirmedCounter < latestCounter),
  );
}

/** Returns the version that the active northd has announced to the chassis, or null if there is none. */
export const readNorthdVersion = (southbound: OvsdbTables): string | null =>
  readMapColumn([...southbound.getTable('SB_Global').values()][0]?.['options']).get('northd_internal_version') ?? null;
