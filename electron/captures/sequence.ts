import type { FoldRow, MessageRow, Sequence } from '../../shared/model/capture.ts';
import { compareNames } from '../../shared/text/name-order.ts';
import type { Cuts } from './cuts.ts';
import type { SeenMessage } from './decode/tcp-flow.ts';

/**
 * A capture sees a packet before a cut drops it, so TCP has to confirm what the links say. A message that was acknowledged without being sent
 * again has arrived, whatever they say.
 */
function fateOf({ origin, resentMicros, ackedMicros }: SeenMessage, cuts: Pick<Cuts, 'covers'>): MessageRow['fate'] {
  if (resentMicros !== null) return cuts.covers(origin) === 'no' ? 'resent' : 'lost';
  return ackedMicros === null && cuts.covers(origin) === 'yes' ? 'lost' : null;
}

/**
 * Rows of a sequence diagram.
 * @param messages of one service, oldest first
 * @param shown `folds`: routine messages share a row, unless they were lost or tell of a new role. `from`: the index of the first row, by default that
 * of the last `count` rows
 */
export function sequenceOf(
  messages: readonly SeenMessage[],
  cuts: Pick<Cuts, 'covers'>,
  shown: { readonly folds: boolean; readonly count: number; readonly from?: number | undefined },
): Sequence {
  const rows: (MessageRow | FoldRow)[] = [];
  const roles = new Map<string, string | undefined>();
  for (const seen of messages) {
    const { micros, from, to, number: packet } = seen.origin;
    const { role, ...message } = seen.message;
    const isNew = role !== undefined && roles.get(from) !== role.text;
    roles.set(from, role?.text ?? roles.get(from)).set(to, roles.get(to));
    const fate = fateOf(seen, cuts);
    const last = rows.at(-1);
    if (!shown.folds || message.kind !== 'routine' || isNew || fate === 'lost') {
      const { ackedMicros } = seen;
      rows.push({
        type: 'message',
        ...message,
        ...(isNew ? { role } : {}),
        micros,
        from,
        to,
        packet,
        fate,
        ackedMicros,
      });
    } else if (last?.type === 'fold') {
      const among =
        last.among.includes(from) && last.among.includes(to) ? last.among : [...new Set([...last.among, from, to])];
      rows[rows.length - 1] = { ...last, untilMicros: micros, count: last.count + 1, among };
    } else rows.push({ type: 'fold', micros, untilMicros: micros, count: 1, among: [from, to] });
  }
  const earlier = Math.min(shown.from ?? Infinity, Math.max(0, rows.length - shown.count));
  return {
    parties: [...roles.keys()].toSorted(compareNames),
    rows: rows.slice(earlier, earlier + shown.count),
    earlier,
  };
}
