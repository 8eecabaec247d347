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
  const isInCut = cuts.covers(origin);
  if (resentMicros === null) return isInCut === 'yes' ? 'lost' : null;
  const isStuck = (ackedMicros ?? Infinity) - origin.micros > stuckMicros;
  return isInCut === 'yes' || (isInCut === 'maybe' && isStuck) ? 'lost' : 'resent';
}

/**
 * Builds the rows of a sequence diagram from the protocol messages in a packet capture.
 * @param messages the messages of one service, oldest first
 * @param options `folds`: whether consecutive routine messages, such as heartbeats, collapse into one row (a fold).
 *   `count`: the number of rows to return. `from`: the index of the first row to return; by default, the last rows are
 *   returned
 */
export function buildSequenceDiagram(
  messages: readonly CapturedMessage[],
  cuts: Pick<CutHistory, 'covers'>,
  options: { readonly folds: boolean; readonly count: number; readonly from?: number | undefined },
): SequenceDiagram {
  const rows: (MessageRow | FoldRow)[] = [];
  const roles = new Map<string, MessageRow['role']>();
  for (const captured of messages) {
    const { micros, from, to, number: packet } = captured.origin;
    const { role, ...message } = captured.message;
    const knownRole = roles.get(from);
    // `order` ranks the roles that a node announces over time, so that a late message cannot bring back an old role.
    const isNewRole = role !== undefined && role.text !== knownRole?.text && role.order >= (knownRole?.order ?? 0);
    roles.set(from, isNewRole ? role : knownRole);
    // The keys of `roles` become the diagram's parties, so the receiver needs an entry even without a role.
    roles.set(to, roles.get(to));
    const fate = classifyDelivery(captured, cuts);
    const row: MessageRow = {
      type: 'message',
      ...message,
      ...(isNewRole ? { role } : {}),
      micros,
      from,
      to,
      packet,
      fate,
      ackedMicros: captured.ackedMicros,
    };
    const last = rows.at(-1);
    if (options.folds && last !== undefined && isRoutine(last) && isRoutine(row))
      rows[rows.length - 1] = foldRows(last, row);
    else rows.push(row);
  }
  const firstRowIndex = Math.min(options.from ?? Infinity, Math.max(0, rows.length - options.count));
  return {
    parties: [...roles.keys()].toSorted(compareNames),
    rows: rows.slice(firstRowIndex, firstRowIndex + options.count),
    earlier: firstRowIndex,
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
