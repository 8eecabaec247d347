import type { Millis } from '../../../../shared/model/observed.ts';
import { catchFailureMessage, type Cancellable } from '../condition-waiter.ts';
import { findLostWrites } from '../checks/lost-writes.ts';
import type { TrialClients } from '../clients/trial-clients.ts';
import type { TrialRows } from '../clients/trial-rows.ts';
import type { SeriesWriter } from '../clients/writer.ts';

/** The test clients of a trial, and their rows in the database. */
export interface ClientsWithRows {
  readonly clients: TrialClients;
  readonly rows: TrialRows;
}

/** Adds a writer (a test client that follows the leader) on a node, and starts connecting it. It does not write yet. */
export function openWriter({ clients, rows }: ClientsWithRows, node: string): SeriesWriter {
  const writer = clients.addWriter(node);
  rows.cleanUpIfKilled(node);
  writer.open();
  return writer;
}

/**
 * Starts a writer, and waits until a write sent after this call is acknowledged. The writer continues afterwards. A new
 * writer first writes its mark, the row that registers its series.
 * @param timeoutMs applies to the mark and to the write separately
 * @returns the reason why no write was acknowledged, or null
 * @throws LabError 'cancelled'
 */
export async function awaitFirstWrite(
  { clients }: ClientsWithRows,
  writer: SeriesWriter,
  task: Cancellable,
  timeoutMs: number,
): Promise<string | null> {
  const { changes } = clients;
  const { history, series } = writer;
  const startedAt = Date.now();
  const mark = () => writer.query((connection) => connection.mark(series));
  const hasWrittenBefore = history.writes.length > 0;
  const markFailure = hasWrittenBefore
    ? null
    : await catchFailureMessage(changes.retry(task, clients.scaleTimeout(timeoutMs), mark));
  if (markFailure !== null) return markFailure;
  // Start the periodic writes, and send one at once.
  writer.write();
  writer.writeNow();
  const isWritten = await changes.waitAtMost(
    task,
    clients.scaleTimeout(timeoutMs),
    () => history.listAcknowledged(startedAt).length > 0,
  );
  return isWritten ? null : describeWriteFailure(writer);
}

/** Returns the reason why a writer's last write failed. */
export const describeWriteFailure = ({ history }: SeriesWriter): string => history.lastError ?? 'No server responds.';

/**
 * Stops all clients, and counts the writer's writes that were acknowledged by `cutoffAt` but have no row. Returns `why`
 * if the rows cannot be read.
 * @throws LabError 'cancelled'
 */
export async function countLostWritesUntil(
  { rows }: ClientsWithRows,
  writer: SeriesWriter,
  cutoffAt: Millis,
  task: Cancellable,
): Promise<{ readonly lost: number } | { readonly why: string }> {
  const read = await rows.read(task, [writer]);
  if ('why' in read) return read;
  const earlier = writer.history.listAcknowledged().filter(({ endedAt }) => endedAt <= cutoffAt);
  return { lost: findLostWrites(earlier, read.found.get(writer.series) ?? new Set()).length };
}
