import type { LabConfig } from '../../../../shared/model/request.ts';
import type { OmittedData } from '../../../../shared/model/data.ts';
import { readMapColumn, readStringColumn, type OvsdbRow } from '../../../../shared/ovsdb/rows.ts';
import { sanitiseInput } from '../../../../shared/text/printable.ts';
import { formatList, plural } from '../../../../shared/text/sentences.ts';
import { omitColumns, type OvsdbContents } from './contents.ts';

const labKeepsOwnReason = 'The lab keeps its own.';
const noCollectorReason = 'Samples would go to the collectors of the real site.';

interface SiteTable {
  readonly table: string;
  readonly noun: readonly [one: string, many: string];
  readonly why: string;
  /** By default, all rows are removed. */
  readonly shouldRemove?: (row: OvsdbRow) => boolean;
}

/**
 * The tables of ovn-nb(5), schema 7.11.0, that are not loaded from a user's file. They belong to the *real site*, the
 * OVN installation that the file came from. Their rows configure its servers, or make a chassis send packets to its
 * addresses.
 */
const siteTables: readonly SiteTable[] = [
  { table: 'Connection', noun: ['listener', 'listeners'], why: labKeepsOwnReason },
  { table: 'SSL', noun: ['TLS configuration', 'TLS configurations'], why: labKeepsOwnReason },
  {
    table: 'Mirror',
    noun: ['remote mirror', 'remote mirrors'],
    why: 'A node would open a tunnel to the sink.',
    shouldRemove: (row) => readStringColumn(row['type']) !== 'local',
  },
  {
    table: 'BFD',
    noun: ['BFD session', 'BFD sessions'],
    why: 'A node would probe the next hop. Routes and policies are loaded without BFD.',
  },
  {
    table: 'Load_Balancer_Health_Check',
    noun: ['health check', 'health checks'],
    why: 'A node would probe the backends. All backends count as online.',
  },
  { table: 'DHCP_Relay', noun: ['DHCP relay', 'DHCP relays'], why: 'A node would pass requests to the real server.' },
  { table: 'Sample_Collector', noun: ['sample collector', 'sample collectors'], why: noCollectorReason },
  { table: 'Sample', noun: ['sampling rule', 'sampling rules'], why: noCollectorReason },
  { table: 'Sampling_App', noun: ['sampling application', 'sampling applications'], why: noCollectorReason },
];

/**
 * The options of NB_Global that decide what happens to a packet. They are taken from the user's file, because without
 * them a trace would differ from the real site.
 */
const networkOptions = ['default_acl_drop', 'use_ct_inv_match', 'ignore_lsp_down', 'install_ls_lb_from_router'];
/** The options of NB_Global that ovn-northd writes itself. They are not reported as left out. */
const generatedOptions = ['mac_prefix', 'svc_monitor_mac', 'max_tunid', 'northd_internal_version'];

/**
 * Removes from a user's Northbound what belongs to the real site, and inserts the lab's own settings. Both arguments
 * have the lab's schema, and `fileContents` is changed in place. Returns what was left out.
 */
export function replaceSiteSettings(
  fileContents: OvsdbContents,
  labContents: OvsdbContents,
  config: LabConfig,
): readonly OmittedData[] {
  const omittedTables = siteTables.flatMap(({ table, noun, why, shouldRemove }) => {
    const count = fileContents.removeRows(table, shouldRemove);
    return count === 0 ? [] : [{ what: `${count} ${plural(count, ...noun)} (${table})`, why }];
  });
  const omitted = [
    ...omittedTables,
    ...replaceGlobalRow(fileContents, labContents, config),
    ...removeDynamicRouting(fileContents),
  ];
  removeKeys(fileContents, 'Logical_Switch', 'other_config', (key) => key === 'dhcp_relay_port');
  // These columns report what the real site's chassis have bound. ovn-northd sets them again.
  fileContents.editRows('Logical_Switch_Port', (row) => omitColumns(row, ['up']));
  fileContents.editRows('Logical_Router_Port', (row) => omitColumns(row, ['status']));
  // Insert the lab's own listeners and TLS configuration, in place of the removed ones.
  for (const table of ['Connection', 'SSL'])
    for (const [uuid, row] of labContents.rows(table)) fileContents.rows(table).set(uuid, row);
  fileContents.dropDanglingReferences();
  return omitted;
}

/**
 * Replaces the file's NB_Global row with the lab's. Only the {@link networkOptions}, and `mac_prefix` if it is needed,
 * keep the file's values, unless the lab's `config` sets them. Returns what was left out.
 */
function replaceGlobalRow(
  fileContents: OvsdbContents,
  labContents: OvsdbContents,
  config: LabConfig,
): readonly OmittedData[] {
  // NB_Global has at most one row, and a missing row counts as empty. The new row gets the UUID of the lab's row, or
  // else that of the file's. If neither has a row, none is created.
  const [fileEntry] = fileContents.rows('NB_Global');
  const [labEntry] = labContents.rows('NB_Global');
  const [fileRowId, fileGlobal] = fileEntry ?? [null, {} as OvsdbRow];
  const [newRowId, labGlobal] = labEntry ?? [fileRowId, {} as OvsdbRow];
  const [fileOptions, labOptions] = [readMapColumn(fileGlobal['options']), readMapColumn(labGlobal['options'])];
  // If ports have dynamic addresses, the file's `mac_prefix` is kept. With another prefix, ovn-northd would give them
  // new MAC addresses.
  const hasDynamicAddresses = [...fileContents.rows('Logical_Switch_Port').values()].some(
    (row) => readStringColumn(row['dynamic_addresses']) !== '',
  );
  const isTakenFromFile = (key: string) =>
    config[`options:${key}`] === undefined &&
    (networkOptions.includes(key) || (key === 'mac_prefix' && hasDynamicAddresses));
  const options = [
    ...[...labOptions].filter(([key]) => !isTakenFromFile(key)),
    ...[...fileOptions].filter(([key]) => isTakenFromFile(key)),
  ];
  fileContents.removeRows('NB_Global');
  if (newRowId !== null) fileContents.rows('NB_Global').set(newRowId, { ...labGlobal, options: ['map', options] });
  return listOmittedGlobalSettings(fileGlobal, labGlobal, isTakenFromFile);
}

/** Reports the settings of the file's NB_Global row that were left out, and that differ from the lab's. */
function listOmittedGlobalSettings(
  fileGlobal: OvsdbRow,
  labGlobal: OvsdbRow,
  isTakenFromFile: (optionKey: string) => boolean,
): readonly OmittedData[] {
  const listDifferingKeys = (column: string) =>
    [...readMapColumn(fileGlobal[column])]
      .filter(([key, value]) => readMapColumn(labGlobal[column]).get(key) !== value)
      .map(([key]) => key);
  const omittedSettings = [
    ...['name', 'ipsec'].filter((column) => Boolean(fileGlobal[column]) && fileGlobal[column] !== labGlobal[column]),
    ...listDifferingKeys('options')
      .filter((key) => !isTakenFromFile(key) && !generatedOptions.includes(key))
      .map((key) => `options:${sanitiseInput(key)}`),
    ...(listDifferingKeys('external_ids').length === 0 ? [] : ['external_ids']),
  ];
  return omittedSettings.length === 0
    ? []
    : [{ what: `${formatList(omittedSettings)} of NB_Global`, why: labKeepsOwnReason }];
}

/** Removes the options for dynamic routing from routers and their ports, and returns what was left out. */
function removeDynamicRouting(fileContents: OvsdbContents): readonly OmittedData[] {
  const isDynamicRoutingKey = (key: string) => key.startsWith('dynamic-routing');
  const count =
    removeKeys(fileContents, 'Logical_Router', 'options', isDynamicRoutingKey) +
    removeKeys(fileContents, 'Logical_Router_Port', 'options', isDynamicRoutingKey);
  const what = `${count} ${plural(count, 'option', 'options')} for dynamic routing`;
  return count === 0 ? [] : [{ what, why: 'A node would add VRFs and routes to its own kernel.' }];
}

/** Removes the matching keys from a map column in every row of a table. @returns how many keys were removed */
function removeKeys(
  fileContents: OvsdbContents,
  table: string,
  column: string,
  matches: (key: string) => boolean,
): number {
  let count = 0;
  fileContents.editRows(table, (row) => {
    const entries = [...readMapColumn(row[column])];
    const kept = entries.filter(([key]) => !matches(key));
    count += entries.length - kept.length;
    return kept.length === entries.length ? row : { ...row, [column]: ['map', kept] };
  });
  return count;
}
