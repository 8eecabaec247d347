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
 * Builds a sequence diagram from the protocol messages in a packet capture, and returns one page of its rows. Each
 * message becomes a row, which also shows the sender's role (such as leader) if the message announces a new one. The
 * *parties* are all senders and receivers.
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
  const parties = new Set<string>();
  const latestRoleByParty = new Map<string, MessageRow['role']>();
  for (const captured of messages) {
    const { micros, from, to, number: packet } = captured.origin;
    const { role, ...message } = captured.message;
    parties.add(from).add(to);
    const knownRole = latestRoleByParty.get(from);
    // `order` ranks the roles that a node announces over time, so that a late message cannot bring back an old role.
    const isNewRole = role !== undefined && role.text !== knownRole?.text && role.order >= (knownRole?.order ?? 0);
    if (isNewRole) latestRoleByParty.set(from, role);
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
    if (options.folds && previousRow !== undefined && isFoldable(previousRow) && isFoldable(row))
      rows[rows.length - 1] = foldRows(previousRow, row);
    else rows.push(row);
  }
  const lastPageStart = Math.max(0, rows.length - options.count);
  const firstRowIndex = Math.min(options.from ?? Infinity, lastPageStart);
  return {
    parties: [...parties].toSorted(compareNames),
    rows: rows.slice(firstRowIndex, firstRowIndex + options.count),
    earlier: firstRowIndex,
  };
}

/** Whether a row may be folded. A message that announces a new role, or that was lost, always keeps its own row. */
function isFoldable(row: MessageRow | FoldRow): boolean {
  return row.type === 'fold' || (row.kind === 'routine' && row.role === undefined && row.fate !== 'lost');
}

/** Merges a routine message into the previous row. */
function foldRows(previousRow: MessageRow | FoldRow, { from, to, micros: untilMicros }: MessageRow): FoldRow {
  const { count, participants } =
    previousRow.type === 'fold' ? previousRow : { count: 1, participants: [previousRow.from, previousRow.to] };
  const newParticipants = [from, to].filter((party) => !participants.includes(party));
  return {
    type: 'fold',
    micros: previousRow.micros,
    untilMicros,
    count: count + 1,
    participants: [...participants, ...newParticipants],
  };
}
