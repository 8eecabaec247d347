import { readMapColumn, type OvsdbRow } from '../../../../shared/ovsdb/rows.ts';

/**
 * A key in `external_ids` of NB_Global, set by the transaction that loads a user's file into the Northbound. The user's
 * network can use names of the demo, such as `ls0`, and without this marker would look like an interrupted deploy.
 */
const markerKey = 'quorate-loaded';

/** Whether this row of NB_Global shows that the Northbound was loaded from a user's file. */
export const hasLoadedMarker = (global: OvsdbRow | undefined): boolean =>
  readMapColumn(global?.['external_ids']).has(markerKey);

/** Returns the row of NB_Global without the marker. */
export const removeLoadedMarker = (global: OvsdbRow): OvsdbRow => withIds(global, []);

/** Returns the row of NB_Global with the marker. */
export const addLoadedMarker = (global: OvsdbRow): OvsdbRow => withIds(global, [[markerKey, 'true']]);

/** Returns the row with the marker removed from its `external_ids`, and the entries `added` appended. */
function withIds(global: OvsdbRow, added: readonly (readonly [string, string])[]): OvsdbRow {
  const others = [...readMapColumn(global['external_ids'])].filter(([one]) => one !== markerKey);
  return { ...global, external_ids: ['map', [...others, ...added]] };
}
