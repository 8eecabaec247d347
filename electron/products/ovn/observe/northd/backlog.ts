import { integer, references, stringMap, text, type Tables } from '../../../../../shared/ovsdb/rows.ts';

/** A change of the Northbound that the Southbound lacks. */
export interface Backlog {
  /** Stays the same for as long as northd makes no progress. */
  readonly key: string;
  /** E.g. `the switch ls1 is missing there`. */
  readonly words: string;
}

const globalOf = (tables: Tables, table: string, column: string) =>
  integer([...tables.table(table).values()][0]?.[column]);

/** Compares what is followed of both databases anyway. Null if northd has passed on all of it. */
export function backlogOf(northbound: Tables, southbound: Tables): Backlog | null {
  const asked = globalOf(northbound, 'NB_Global', 'nb_cfg');
  const done = globalOf(northbound, 'NB_Global', 'sb_cfg');
  // The counter comes last: northd also raises it when its commit has failed, which would look like progress.
  const behind = done < asked ? { key: `sb_cfg ${done}`, words: `sb_cfg stays at ${done}, behind nb_cfg` } : null;
  return missingRow(northbound, southbound) ?? behind;
}

function missingRow(northbound: Tables, southbound: Tables): Backlog | null {
  const switches = northbound.table('Logical_Switch');
  const datapaths = new Map(
    [...southbound.table('Datapath_Binding').values()].flatMap((row) => {
      const ids = stringMap(row['external_ids']);
      const uuid = ids.get('logical-switch');
      return uuid === undefined ? [] : [[uuid, ids.get('name') ?? uuid] as const];
    }),
  );
  for (const [uuid, name] of datapaths)
    if (!switches.has(uuid)) return { key: `deleted ${uuid}`, words: `the deleted switch ${name} is still there` };
  const bound = new Set([...southbound.table('Port_Binding').values()].map((row) => text(row['logical_port'])));
  const routerPorts = new Set([...northbound.table('Logical_Router_Port').values()].map((row) => text(row['name'])));
  for (const [uuid, row] of switches) {
    if (!datapaths.has(uuid)) return { key: uuid, words: `the switch ${text(row['name'])} is missing there` };
    for (const id of references(row['ports'])) {
      const port = northbound.table('Logical_Switch_Port').get(id);
      const name = text(port?.['name']);
      // northd skips on purpose a port whose name is taken, and can skip one with a type or a parent that lacks its
      // counterpart.
      const isPlain = text(port?.['type']) === '' && text(port?.['parent_name']) === '' && !routerPorts.has(name);
      if (port !== undefined && isPlain && !bound.has(name))
        return { key: id, words: `the port ${name} is missing there` };
    }
  }
  return null;
}

/** By the name of each chassis that has not confirmed the last `nb_cfg`: the one that it has confirmed. */
export function laggingChassis(southbound: Tables): ReadonlyMap<string, number> {
  const last = globalOf(southbound, 'SB_Global', 'nb_cfg');
  return new Map(
    [...southbound.table('Chassis_Private').values()]
      .map((row) => [text(row['name']), integer(row['nb_cfg'])] as const)
      .filter(([, confirmed]) => confirmed < last),
  );
}

/** The version that the active northd has announced to the chassis. Null if there is none. */
export const northdVersionOf = (southbound: Tables): string | null =>
  stringMap([...southbound.table('SB_Global').values()][0]?.['options']).get('northd_internal_version') ?? null;
