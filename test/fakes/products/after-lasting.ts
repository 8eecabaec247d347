import { Lasting, type Lasts } from '../../../electron/core/observers/lasting.ts';

/** The result of a check after nothing has changed for this many milliseconds. */
export function afterLasting<T>(ms: number, check: (lasts: Lasts) => T): T {
  const lasting = new Lasting();
  lasting.round(0, check);
  return lasting.round(ms, check);
}
