import type { Millis } from '../../../../shared/model/observed.ts';
import { whyNot, type Waiting } from '../changes.ts';
import { lostAmong } from '../checks/lost-writes.ts';
import type { Clients } from '../clients/clients.ts';
import type { Rows } from '../clients/rows.ts';
import type { Writer } from '../clients/writer.ts';

/** The test clients of a trial, and their rows in the database. */
export interface Writing {
  readonly clients: Clients;
  readonly rows: Rows;
}

/** Adds a writer on a node, and starts connecting it. It does not write yet. */
export function openWriter({ clients, rows }: Writing, node: string): Writer {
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
export async function firstWrite(
  { clients }: Writing,
  writer: Writer,
  task: Waiting,
  timeoutMs: number,
): Promise<string | null> {
  const { changes } = clients;
  const { history, series } = writer;
  const startedAt = Date.now();
  const mark = () => writer.ask((connection) => connection.mark(series));
  const markFailure =
    history.writes.length > 0 ? null : await whyNot(changes.retry(task, clients.limit(timeoutMs), mark));
  if (markFailure !== null) return markFailure;
  writer.write();
  writer.writeNow();
  const isWritten = await changes.within(
    task,
    clients.limit(timeoutMs),
    () => history.acknowledged(startedAt).length > 0,
  );
  return isWritten ? null : whyOf(writer);
}

/** Returns the reason why a writer's last write failed. */
export const whyOf = ({ history }: Writer): string => history.why ?? 'No server responds.';

/**
 * Stops all clients, and counts the writer's writes that were acknowledged by `cutoffAt` but have no row. Returns `why`
 * if the rows cannot be read.
 * @throws LabError 'cancelled'
 */
export async function lostUntil(
  { rows }: Writing,
  writer: Writer,
  cutoffAt: Millis,
  task: Waiting,
): Promise<{ readonly lost: number } | { readonly why: string }> {
  const read = await rows.read(task, [writer]);
  if ('why' in read) return read;
  const earlier = writer.history.acknowledged().filter(({ endedAt }) => endedAt <= cutoffAt);
  return { lost: lostAmong(earlier, read.found.get(writer.series) ?? new Set()).length };
}
