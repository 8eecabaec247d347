import type { FoldRow, MessageRow, SequenceDiagram } from '../../../shared/model/capture.ts';
import { compareNames } from '../../../shared/text/name-order.ts';
import type { CutHistory } from './cut-history.ts';
import type { CapturedMessage } from './decode/tcp-flow.ts';

/** TCP recovers from a single lost segment sooner than this. */
const stuckMicros = 500_000;

/**
 * Returns whether a message was `lost`, `resent`, or delivered normally (null). A capture sees a packet before a cut
 * link drops it, so a cut alone is not proof, and TCP has to confirm it. A message that was acknowledged without a
 * retransmission has arrived, even during a cut.
 */
function classifyDelivery(
  { origin, resentMicros, ackedMicros }: CapturedMessage,
  cuts: Pick<CutHistory, 'covers'>,
): MessageRow['fate'] {
  if (resentMicros === null && ackedMicros !== null) return null;
  const covered = cuts.covers(origin);
  if (resentMicros === null) return covered === 'yes' ? 'lost' : null;
  const isStuck = (ackedMicros ?? Infinity) - origin.micros > stuckMicros;
  return covered === 'yes' || (covered === 'maybe' && isStuck) ? 'lost' : 'resent';
}

/**
 * Builds the rows of a sequence diagram from the protocol messages in a packet capture.
 * @param messages the messages of one service, oldest first
 * @param options `folds`: consecutive routine messages share a row, unless they were lost or announce a new role.
 *   `from`: the index of the first row, by default that of the last `count` rows
 */
export function buildSequenceDiagram(
  messages: readonly CapturedMessage[],
  cuts: Pick<CutHistory, 'covers'>,
  options: { readonly folds: boolean; readonly count: number; readonly from?: number | undefined },
): SequenceDiagram {
  const rows: (MessageRow | FoldRow)[] = [];
  const roles = new Map<string, MessageRow['role']>();
  for (const seen of messages) {
    const { micros, from, to, number: packet } = seen.origin;
    const { role, ...message } = seen.message;
    const knownRole = roles.get(from);
    const isNewRole = role !== undefined && role.text !== knownRole?.text && role.order >= (knownRole?.order ?? 0);
    roles.set(from, isNewRole ? role : knownRole).set(to, roles.get(to));
    const fate = classifyDelivery(seen, cuts);
    const row: MessageRow = {
      type: 'message',
      ...message,
      ...(isNewRole ? { role } : {}),
      micros,
      from,
      to,
      packet,
      fate,
      ackedMicros: seen.ackedMicros,
    };
    const last = rows.at(-1);
    if (options.folds && last !== undefined && isRoutine(last) && isRoutine(row))
      rows[rows.length - 1] = foldRows(last, row);
    else rows.push(row);
  }
  const earlier = Math.min(options.from ?? Infinity, Math.max(0, rows.length - options.count));
  return {
    parties: [...roles.keys()].toSorted(compareNames),
    rows: rows.slice(earlier, earlier + options.count),
    earlier,
  };
}

function isRoutine(row: MessageRow | FoldRow): boolean {
  return row.type === 'fold' || (row.kind === 'routine' && row.role === undefined && row.fate !== 'lost');
}

function foldRows(last: MessageRow | FoldRow, { from, to, micros: untilMicros }: MessageRow): FoldRow {
  const { count, among } = last.type === 'fold' ? last : { count: 1, among: [last.from, last.to] };
  const newParties = [from, to].filter((party) => !among.includes(party));
  return { type: 'fold', micros: last.micros, untilMicros, count: count + 1, among: [...among, ...newParties] };
}
