import type { FoldRow, MessageRow, SequenceDiagram } from '../../../shared/model/capture.ts';
import { compareNames } from '../../../shared/text/name-order.ts';
import type { CutHistory } from './cut-history.ts';
import type { CapturedMessage } from './decode/tcp-flow.ts';

/**
 * A message that stays unacknowledged for longer is stuck: TCP recovers from a single lost segment sooner than this.
 */
const stuckMicros = 500_000;

/**
 * Returns what became of a message: `lost`, `resent`, or null if it seems to have been delivered. A capture sees a
 * packet before a cut link drops it, so TCP's behaviour decides first:
 * - Acknowledged without a retransmission: delivered, even during a cut.
 * - Neither acknowledged nor retransmitted: lost only if certainly sent into a cut.
 * - Retransmitted: lost if certainly sent into a cut, or possibly so and stuck. Otherwise resent.
 */
function classifyDelivery(
  { origin, retransmittedAtMicros, ackedAtMicros }: CapturedMessage,
  cuts: Pick<CutHistory, 'wasSentIntoCut'>,
): MessageRow['fate'] {
  if (retransmittedAtMicros === null && ackedAtMicros !== null) return null;
  const wasSentIntoCut = cuts.wasSentIntoCut(origin);
  if (retransmittedAtMicros === null) return wasSentIntoCut === 'yes' ? 'lost' : null;
  const isStuck = (ackedAtMicros ?? Infinity) - origin.micros > stuckMicros;
  const isLost = wasSentIntoCut === 'yes' || (wasSentIntoCut === 'maybe' && isStuck);
  return isLost ? 'lost' : 'resent';
}

/**
 * Builds the rows of a sequence diagram from the protocol messages in a packet capture.
 * @param messages the messages of one service, oldest first
 */
export function buildSequenceDiagram(
  messages: readonly CapturedMessage[],
  cuts: Pick<CutHistory, 'wasSentIntoCut'>,
  options: {
    /** Whether consecutive routine messages, such as heartbeats, collapse into one row (a fold). */
    readonly folds: boolean;
    /** The number of rows to return. */
    readonly count: number;
    /** The index of the first row to return. By default, the last rows are returned. */
    readonly from?: number | undefined;
  },
): SequenceDiagram {
  const rows: (MessageRow | FoldRow)[] = [];
  // The latest role, such as leader, that each party (a sender or receiver) has announced.
  const roleByParty = new Map<string, MessageRow['role']>();
  for (const captured of messages) {
    const { micros, from, to, number: packet } = captured.origin;
    const { role, ...message } = captured.message;
    const knownRole = roleByParty.get(from);
    // `order` ranks the roles that a node announces over time, so that a late message cannot bring back an old role.
    const isNewRole = role !== undefined && role.text !== knownRole?.text && role.order >= (knownRole?.order ?? 0);
    roleByParty.set(from, isNewRole ? role : knownRole);
    // The keys of `roleByParty` become the diagram's parties, so the receiver needs an entry even without a role.
    roleByParty.set(to, roleByParty.get(to));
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
      ackedMicros: captured.ackedAtMicros,
    };
    const previousRow = rows.at(-1);
    if (options.folds && previousRow !== undefined && isRoutine(previousRow) && isRoutine(row))
      rows[rows.length - 1] = foldRows(previousRow, row);
    else rows.push(row);
  }
  const lastPageStart = Math.max(0, rows.length - options.count);
  const firstRowIndex = Math.min(options.from ?? Infinity, lastPageStart);
  return {
    parties: [...roleByParty.keys()].toSorted(compareNames),
    rows: rows.slice(firstRowIndex, firstRowIndex + options.count),
    earlier: firstRowIndex,
  };
}

function isRoutine(row: MessageRow | FoldRow): boolean {
  return row.type === 'fold' || (row.kind === 'routine' && row.role === undefined && row.fate !== 'lost');
}

/** Merges a routine message into the previous row. */
function foldRows(previousRow: MessageRow | FoldRow, { from, to, micros: untilMicros }: MessageRow): FoldRow {
  const { count, participants: parties } =
    previousRow.type === 'fold' ? previousRow : { count: 1, participants: [previousRow.from, previousRow.to] };
  const newParties = [from, to].filter((party) => !parties.includes(party));
  return {
    type: 'fold',
    micros: previousRow.micros,
    untilMicros,
    count: count + 1,
    participants: [...parties, ...newParties],
  };
}
