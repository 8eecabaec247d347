import type { FoldRow, MessageRow, Sequence } from '../../../shared/model/capture.ts';
import { compareNames } from '../../../shared/text/name-order.ts';
import type { Cuts } from './cuts.ts';
import type { SeenMessage } from './decode/tcp-flow.ts';

/** TCP repairs a single loss sooner than this. */
const stuckMicros = 500_000;

/**
 * A capture sees a packet before a cut drops it, so TCP has to confirm what the links say. A message that was
 * acknowledged without being sent again has arrived, whatever they say.
 */
function fateOf({ origin, resentMicros, ackedMicros }: SeenMessage, cuts: Pick<Cuts, 'covers'>): MessageRow['fate'] {
  if (resentMicros === null && ackedMicros !== null) return null;
  const covered = cuts.covers(origin);
  if (resentMicros === null) return covered === 'yes' ? 'lost' : null;
  const isStuck = (ackedMicros ?? Infinity) - origin.micros > stuckMicros;
  return covered === 'yes' || (covered === 'maybe' && isStuck) ? 'lost' : 'resent';
}

/**
 * Rows of a sequence diagram.
 * @param messages of one service, oldest first
 * @param shown `folds`: routine messages share a row, unless they were lost or tell of a new role. `from`: the index of
 *   the first row, by default that of the last `count` rows
 */
export function sequenceOf(
  messages: readonly SeenMessage[],
  cuts: Pick<Cuts, 'covers'>,
  shown: { readonly folds: boolean; readonly count: number; readonly from?: number | undefined },
): Sequence {
  const rows: (MessageRow | FoldRow)[] = [];
  const roles = new Map<string, MessageRow['role']>();
  for (const seen of messages) {
    const { micros, from, to, number: packet } = seen.origin;
    const { role, ...message } = seen.message;
    const known = roles.get(from);
    const isNew = role !== undefined && role.text !== known?.text && role.order >= (known?.order ?? 0);
    roles.set(from, isNew ? role : known).set(to, roles.get(to));
    const fate = fateOf(seen, cuts);
    const row: MessageRow = {
      type: 'message',
      ...message,
      ...(isNew ? { role } : {}),
      micros,
      from,
      to,
      packet,
      fate,
      ackedMicros: seen.ackedMicros,
    };
    const last = rows.at(-1);
    if (shown.folds && last !== undefined && isRoutine(last) && isRoutine(row))
      rows[rows.length - 1] = folded(last, row);
    else rows.push(row);
  }
  const earlier = Math.min(shown.from ?? Infinity, Math.max(0, rows.length - shown.count));
  return {
    parties: [...roles.keys()].toSorted(compareNames),
    rows: rows.slice(earlier, earlier + shown.count),
    earlier,
  };
}

function isRoutine(row: MessageRow | FoldRow): boolean {
  return row.type === 'fold' || (row.kind === 'routine' && row.role === undefined && row.fate !== 'lost');
}

function folded(last: MessageRow | FoldRow, { from, to, micros: untilMicros }: MessageRow): FoldRow {
  const { count, among } = last.type === 'fold' ? last : { count: 1, among: [last.from, last.to] };
  const more = [from, to].filter((party) => !among.includes(party));
  return { type: 'fold', micros: last.micros, untilMicros, count: count + 1, among: [...among, ...more] };
}
