import type { Millis } from '../../../../shared/model/observed.ts';
import { catchFailureMessage, type Cancellable } from '../condition-waiter.ts';
import { findLostWrites } from '../checks/lost-writes.ts';
import { findUnmeasuredSince } from '../checks/unobserved.ts';
import { createUnmeasuredError } from '../clients/channel-watch.ts';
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
  // Arrange for the node to remove the test rows by itself, in case Quorate is killed.
  rows.cleanUpIfKilled(node);
  writer.open();
  return writer;
}

/**
 * Starts a writer, and waits until a write sent after this call is acknowledged. The writer continues afterwards. A
 * writer that has never written first registers its series (its numbered writes) in the database.
 * @param timeoutMs applies to the registration and to the write separately
 * @returns the reason why no write was acknowledged, or null on success
 * @throws LabError 'cancelled'; that of {@link assertMeasured}
 */
export async function awaitFirstWrite(
  { clients }: ClientsWithRows,
  writer: SeriesWriter,
  task: Cancellable,
  timeoutMs: number,
): Promise<string | null> {
  const { waiter } = clients;
  const { history, series } = writer;
  const startedAt = Date.now();
  if (history.writes.length === 0) {
    const registerSeries = () => writer.query((connection) => connection.registerSeries(series));
    const failure = await catchFailureMessage(waiter.retry(task, clients.scaleTimeout(timeoutMs), registerSeries));
    if (failure !== null) {
      assertMeasured(writer, startedAt);
      return failure;
    }
  }
  writer.startWriting();
  // Do not wait for the first regular write.
  writer.writeNow();
  const isWritten = await waiter.waitAtMost(
    task,
    clients.scaleTimeout(timeoutMs),
    () => history.listAcknowledged(startedAt).length > 0,
  );
  if (isWritten) return null;
  assertMeasured(writer, startedAt);
  return describeWriteFailure(writer);
}

/** @throws LabError 'step/timeout' if what a writer has suffered since a time rests on a silence of its channel */
export function assertMeasured(writer: SeriesWriter, since: Millis): void {
  if (findUnmeasuredSince(writer, { from: since, to: Date.now() }) !== null)
    throw createUnmeasuredError('the writes', writer.node);
}

/** Returns the reason why a writer's last write failed. */
export const describeWriteFailure = ({ history }: SeriesWriter): string => history.lastError ?? 'No server responds.';

/**
 * Stops all clients, and counts the writer's writes that were acknowledged by `cutoffAt` but have no row. If the rows
 * cannot be read, it returns the reason instead.
 * @throws LabError 'cancelled'
 */
export async function countLostWritesUntil(
  { rows }: ClientsWithRows,
  writer: SeriesWriter,
  cutoffAt: Millis,
  task: Cancellable,
): Promise<{ readonly lostCount: number } | { readonly failureReason: string }> {
  const readResult = await rows.stopClientsAndRead(task, [writer]);
  if ('failureReason' in readResult) return readResult;
  const acknowledgedWrites = writer.history.listAcknowledged().filter(({ endedAt }) => endedAt <= cutoffAt);
  return {
    lostCount: findLostWrites(acknowledgedWrites, readResult.rowsBySeries.get(writer.series) ?? new Set()).length,
  };
}
