import type { WritingClient } from '../../../../shared/model/writing.ts';
import type { ClientAbility, SideForecast } from '../../../../shared/verdict/side-forecast.ts';
import { partitionWords as words } from './words.ts';

const marksByReadOutcome = { current: 'ok', stale: 'warn', failed: 'danger' } as const;

/**
 * Converts the results of the Keep writing client on one side of a partition into the write and read status that the
 * side's frame shows. Returns null until the client has a result.
 */
export function describeClientResults(client: WritingClient): Omit<SideForecast, 'roleSummary'> | null {
  if (client.writes === null) return null;
  return { writes: describeWrites(client), reads: describeReads(client) };
}

function describeWrites(client: WritingClient): ClientAbility {
  const countsText = words.writeCounts(client.acknowledged, client.failed);
  if (client.writes === 'failed')
    return { mark: 'danger', text: words.cannotWrite, reason: client.error ?? countsText };
  const hasWritesAtRisk = (client.atRisk ?? 0) > 0;
  if (hasWritesAtRisk) return { mark: 'warn', text: words.canWriteAtRisk, reason: countsText };
  return { mark: 'ok', text: words.canWrite, reason: countsText };
}

function describeReads({ reads: outcome, readError }: WritingClient): ClientAbility {
  if (outcome === null) return { mark: 'todo', text: words.noReadYet, reason: '' };
  const why = outcome === 'failed' ? (readError ?? '') : '';
  return { mark: marksByReadOutcome[outcome], text: words.readOutcomes[outcome], reason: why };
}
