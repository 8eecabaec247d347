import { stringMap, type Row } from '../../../../shared/ovsdb/rows.ts';

/**
 * A key in `external_ids` of NB_Global, set by the transaction that loads a user's file into the Northbound. The user's
 * network can use names of the demo, such as `ls0`, and without this marker would look like an interrupted deploy.
 */
const markerKey = 'quorate-loaded';

/** Whether this row of NB_Global shows that the Northbound was loaded from a user's file. */
export const isLoaded = (global: Row | undefined): boolean => stringMap(global?.['external_ids']).has(markerKey);

/** Returns the row of NB_Global without the marker. */
export const unmarked = (global: Row): Row => withIds(global, []);

/** Returns the row of NB_Global with the marker. */
export const marked = (global: Row): Row => withIds(global, [[markerKey, 'true']]);

function withIds(global: Row, added: readonly (readonly [string, string])[]): Row {
  const others = [...stringMap(global['external_ids'])].filter(([one]) => one !== markerKey);
  return { ...global, external_ids: ['map', [...others, ...added]] };
}
