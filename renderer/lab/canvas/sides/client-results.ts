import type { WritingClient } from '../../../../shared/model/writing.ts';
import type { ClientAbility, SideForecast } from '../../../../shared/verdict/side-forecast.ts';
import { sideWords as words } from './words.ts';

const readMarks = { current: 'ok', stale: 'warn', failed: 'danger' } as const;

/**
 * Converts the results of the Keep writing client on one side of a partition into the write and read status that the
 * side's frame shows. Returns null until the client has a result.
 */
export function describeClientResults(client: WritingClient): Omit<SideForecast, 'has'> | null {
  if (client.writes === null) return null;
  const counts = words.counts(client.acknowledged, client.failed);
  let writes: ClientAbility = { mark: 'ok', text: words.canWrite, why: counts };
  if (client.writes === 'failed') writes = { mark: 'danger', text: words.cannotWrite, why: client.error ?? counts };
  else if ((client.atRisk ?? 0) > 0) writes = { mark: 'warn', text: words.atRisk, why: counts };
  if (client.reads === null) return { writes, reads: { mark: 'todo', text: words.noRead, why: '' } };
  const why = client.reads === 'failed' ? (client.readError ?? '') : '';
  return { writes, reads: { mark: readMarks[client.reads], text: words.reads[client.reads], why } };
}
