import type { ChangedTimer, WithChangedTimers } from '../model/timer.ts';
import { formatList, plural } from './sentences.ts';

const formatTimer = (ms: number) => (ms < 1000 && ms > 0 ? `${ms} ms` : `${ms / 1000} s`);

/** Describes the timers of a report that differ from their defaults, with one text for those that share a remedy. */
export function describeChangedTimers({ timers = [] }: WithChangedTimers): readonly string[] {
  return [...new Set(timers.map(describeRemedy))].map((remedy) => {
    const group = timers.filter((timer) => describeRemedy(timer) === remedy);
    const advice = remedy === null ? '' : ` For the ${plural(group.length, 'default', 'defaults')}, ${remedy}.`;
    return `${group.map((timer) => `The timer ${describeValue(timer)}.`).join(' ')}${advice}`;
  });
}

function describeValue({ name, valueMs, defaultMs, isObserved, nodes }: ChangedTimer): string {
  if (valueMs === null) return `${name} could not be read (default: ${formatTimer(defaultMs)})`;
  const where = nodes === undefined ? '' : ` on ${formatList(nodes)}`;
  return `${name} ${isObserved ? 'is' : 'was deployed as'} ${formatTimer(valueMs)}${where} instead of ${formatTimer(defaultMs)}`;
}

function describeRemedy({ valueMs, setting, command }: ChangedTimer): string | null {
  // A timer that could not be read may well have its default.
  if (valueMs === null) return null;
  if (setting !== undefined) return `deploy with \`--set ${setting}\``;
  return command === undefined ? null : `run \`${command.line}\` on ${command.on}`;
}
