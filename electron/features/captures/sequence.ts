import type { FoldRow, MessageRow, SequenceDiagram } from '../../../shared/model/capture.ts';
import { compareNames } from '../../../shared/text/name-order.ts';
import type { CutHistory } from './cut-history.ts';
import type { CapturedMessage } from './decode/tcp-flow.ts';

/**
 * A message that stays unacknowledged for longer is stuck: TCP recovers from a single lost segment sooner than this.
 */
const stuckMicros = 500_000;

/**
 * Returns a message's fate. A capture sees a packet before a cut link drops it, so TCP's behaviour decides first:
 * - Acknowledged without a retransmission: delivered (null), even during a cut.
 * - Neither acknowledged nor retransmitted: `lost` if certainly sent into a cut, otherwise null.
 * - Retransmitted: `lost` if certainly sent into a cut, or possibly so and stuck. Otherwise `resent`.
 */
function classifyDelivery(
  { origin, resentMicros, ackedMicros }: CapturedMessage,
  cuts: Pick<CutHistory, 'covers'>,
): MessageRow['fate'] {
  if (resentMicros === null && ackedMicros !== null) return null;
  const sentIntoCut = cuts.covers(origin);
  if (resentMicros === null) return sentIntoCut === 'yes' ? 'lost' : null;
  const isStuck = (ackedMicros ?? Infinity) - origin.micros > stuckMicros;
  const isLost = sentIntoCut === 'yes' || (sentIntoCut === 'maybe' && isStuck);
  return isLost ? 'lost' : 'resent';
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
  // The latest role, such as leader, that each party (a sender or receiver) has announced.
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
  const lastPageStart = Math.max(0, rows.length - options.count);
  const firstRowIndex = Math.min(options.from ?? Infinity, lastPageStart);
  return {
    parties: [...roles.keys()].toSorted(compareNames),
    rows: rows.slice(firstRowIndex, firstRowIndex + options.count),
    earlier: firstRowIndex,
  };
}

function isRoutine(row: MessageRow | FoldRow): boolean {
  return row.type === 'fold' || (row.kind === 'routine' && row.role === undefined && row.fate !== 'lost');
}

/** Merges a routine message into the previous row. `among` lists the parties of all messages in the fold. */
function foldRows(last: MessageRow | FoldRow, { from, to, micros: untilMicros }: MessageRow): FoldRow {
  const { count, among } = last.type === 'fold' ? last : { count: 1, among: [last.from, last.to] };
  const newParties = [from, to].filter((party) => !among.includes(party));
  return { type: 'fold', micros: last.micros, untilMicros, count: count + 1, among: [...among, ...newParties] };
}
