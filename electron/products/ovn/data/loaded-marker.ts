import { readMapColumn, type OvsdbRow } from '../../../../shared/ovsdb/rows.ts';

/**
 * A key in `external_ids` of NB_Global, set by the transaction that loads a user's file into the Northbound. The loaded
 * network may share some names, such as `ls0`, with the demo network that Quorate deploys. Without the marker, it would
 * then look like a half-deployed demo network.
 */
const markerKey = 'quorate-loaded';

/** Whether this row of NB_Global shows that the Northbound was loaded from a user's file. */
export const hasLoadedMarker = (globalRow: OvsdbRow | undefined): boolean =>
  readMapColumn(globalRow?.['external_ids']).has(markerKey);

/** Returns the row of NB_Global without the marker. */
export const removeLoadedMarker = (globalRow: OvsdbRow): OvsdbRow => replaceMarker(globalRow, []);

/** Returns the row of NB_Global with the marker, whose value tells one load from another. */
export const addLoadedMarker = (globalRow: OvsdbRow, loadId: string): OvsdbRow =>
  replaceMarker(globalRow, [[markerKey, loadId]]);

/** Returns the marker as it stands in a database file. */
export const formatLoadedMarker = (loadId: string): string => JSON.stringify([markerKey, loadId]);

/** Returns the row with `markerEntries` in place of any marker in its `external_ids`. */
function replaceMarker(globalRow: OvsdbRow, markerEntries: readonly (readonly [string, string])[]): OvsdbRow {
  const otherEntries = [...readMapColumn(globalRow['external_ids'])].filter(([key]) => key !== markerKey);
  return { ...globalRow, external_ids: ['map', [...otherEntries, ...markerEntries]] };
}
