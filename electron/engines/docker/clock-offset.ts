import type { EngineHealth } from '../../../shared/model/engine.ts';
import type { Millis } from '../../../shared/model/observed.ts';
import { formatRoughDuration } from '../../../shared/text/duration.ts';

/** A smaller difference can come from the rounding of the engine's time. */
const minOffsetMs = 1000;
/** From this difference on, users are told about it. */
const notableOffsetMs = 60_000;

/**
 * Compares the engine's clock with this computer's, and notes a large difference. The engine read its clock at some
 * time during the request, so only a difference beyond that period counts.
 * @param systemTime `SystemTime` from `GET /info` (Engine API v1.41), in RFC 3339
 */
export function compareEngineClock(
  engineTitle: string,
  systemTime: string | undefined,
  request: { readonly sentAt: Millis; readonly endedAt: Millis },
): Pick<EngineHealth, 'clockOffsetMs' | 'notes'> {
  const engineTime = Date.parse(systemTime ?? '');
  const clockOffsetMs = engineTime - Math.min(Math.max(engineTime, request.sentAt), request.endedAt);
  const distanceMs = Math.abs(clockOffsetMs);
  if (Number.isNaN(distanceMs) || distanceMs < minOffsetMs) return {};
  if (distanceMs < notableOffsetMs) return { clockOffsetMs };
  const note = {
    message: `The clock of ${engineTitle} is ${formatRoughDuration(distanceMs)} ${clockOffsetMs < 0 ? 'behind' : 'ahead of'} this computer's.`,
    why: "The times of logs and events are off by as much. A virtual machine's clock can fall behind in sleep; restarting it corrects that.",
    fix: '',
  };
  return { clockOffsetMs, notes: [note] };
}
