import type { Millis } from '../../../../shared/model/observed.ts';
import { whyNot, type Waiting } from '../changes.ts';
import { lostAmong } from '../checks/lost-writes.ts';
import type { Clients } from '../clients/clients.ts';
import type { Rows } from '../clients/rows.ts';
import type { Writer } from '../clients/writer.ts';

/** The clients of a trial, and their rows. */
export interface Writing {
  readonly clients: Clients;
  readonly rows: Rows;
}

/** A writer on a node, which is connecting. */
export function openWriter({ clients, rows }: Writing, node: string): Writer {
  const writer = clients.addWriter(node);
  rows.cleanUpIfKilled(node);
  writer.open();
  return writer;
}

/**
 * Writes until a write that is sent from now on is acknowledged, and goes on writing.
 * @param limit in ms, for the mark and for the write
 * @returns why none was, or null @throws LabError 'cancelled'
 */
export async function firstWrite(
  { clients }: Writing,
  writer: Writer,
  task: Waiting,
  limit: number,
): Promise<string | null> {
  const { changes } = clients;
  const { history, series } = writer;
  const since = Date.now();
  const mark = () => writer.ask((connection) => connection.mark(series));
  const unmarked = history.writes.length > 0 ? null : await whyNot(changes.retry(task, clients.limit(limit), mark));
  if (unmarked !== null) return unmarked;
  writer.write();
  writer.writeNow();
  const isWritten = await changes.within(task, clients.limit(limit), () => history.acknowledged(since).length > 0);
  return isWritten ? null : whyOf(writer);
}

/** Why its last write failed. */
export const whyOf = ({ history }: Writer): string => history.why ?? 'No server responds.';

/**
 * Stops all clients, and counts the writes of one that were acknowledged until a time and are gone.
 * @throws LabError 'cancelled'
 */
export async function lostUntil(
  { rows }: Writing,
  writer: Writer,
  until: Millis,
  task: Waiting,
): Promise<{ readonly lost: number } | { readonly why: string }> {
  const read = await rows.read(task, [writer]);
  if ('why' in read) return read;
  const earlier = writer.history.acknowledged().filter(({ endedAt }) => endedAt <= until);
  return { lost: lostAmong(earlier, read.found.get(writer.series) ?? new Set()).length };
}
