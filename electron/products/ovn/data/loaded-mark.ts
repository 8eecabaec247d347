import { stringMap, type Row } from '../../../../shared/ovsdb/rows.ts';

/**
 * A key in `external_ids` of NB_Global, set by the transaction that loads a file. The user's network can have names of
 * the demo, such as `ls0`, and would otherwise look like a deploy that has ended early.
 */
const key = 'quorate-loaded';

/** Whether a file has replaced the Northbound with this row of NB_Global. */
export const isLoaded = (global: Row | undefined): boolean => stringMap(global?.['external_ids']).has(key);

/** The row of NB_Global without the mark. */
export const unmarked = (global: Row): Row => withIds(global, []);

/** The row of NB_Global with the mark. */
export const marked = (global: Row): Row => withIds(global, [[key, 'true']]);

function withIds(global: Row, added: readonly (readonly [string, string])[]): Row {
  const others = [...stringMap(global['external_ids'])].filter(([one]) => one !== key);
  return { ...global, external_ids: ['map', [...others, ...added]] };
}
