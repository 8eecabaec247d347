import { formatRoughDuration } from '../../shared/text/duration.ts';

export { formatRoughDuration };

/** Formats times, counts and lists, in the same way on all screens. */

/** Formats an age, e.g. `0.3 s ago`, `14 s ago`, `3 min ago`, `2 h ago`. Negative values count as 0. */
export function formatTimeAgo(ms: number): string {
  return `${formatRoughDuration(ms)} ago`;
}

/** Formats a measured duration precisely, e.g. `0.38 s`, `12.4 s`, `2 min 5 s`. */
export function formatPreciseDuration(ms: number): string {
  const seconds = Math.max(0, ms) / 1000;
  if (seconds < 9.995) return `${seconds.toFixed(2)} s`;
  if (seconds < 59.95) return `${seconds.toFixed(1)} s`;
  const wholeSeconds = Math.round(seconds);
  return `${Math.floor(wholeSeconds / 60)} min ${wholeSeconds % 60} s`;
}

/** Formats how long something was observed, with seconds up to one hour, e.g. `4.1 s`, `1 min 18 s`, `2 h`. */
export function formatObservedDuration(ms: number): string {
  const seconds = Math.round(ms / 1000);
  return seconds >= 60 && seconds < 3600 ? formatPreciseDuration(seconds * 1000) : formatRoughDuration(ms);
}

/** Formats the local time of day, e.g. `12:18:07`. */
export function formatTimeOfDay(at: number): string {
  const time = new Date(at);
  return [time.getHours(), time.getMinutes(), time.getSeconds()].map((part) => String(part).padStart(2, '0')).join(':');
}

/** Formats the local time of day, with the date if it was not today, e.g. `12:18:07`, `19 Dec, 12:18:07`. */
export function formatTimeWithDay(at: number, now: number): string {
  const day = new Date(at);
  if (day.toDateString() === new Date(now).toDateString()) return formatTimeOfDay(at);
  return `${day.toLocaleDateString('en-GB', { day: 'numeric', month: 'short' })}, ${formatTimeOfDay(at)}`;
}

/** Formats a number with its noun in the singular or plural, e.g. `1 node`, `1,204 writes`. */
export function formatCountWithNoun(number: number, singular: string, plural = `${singular}s`): string {
  return `${number.toLocaleString('en-US')} ${number === 1 ? singular : plural}`;
}

/** Formats an amount of memory, e.g. `256 MiB`, `1.5 GiB`. */
export function formatMemorySize(mib: number): string {
  if (mib < 1023.5) return `${Math.round(mib)} MiB`;
  const gib = mib / 1024;
  return `${gib < 9.95 && gib % 1 !== 0 ? gib.toFixed(1) : Math.round(gib)} GiB`;
}

/** Capitalises the first letter, e.g. for a heading. */
export function capitaliseFirstLetter(text: string): string {
  return text.charAt(0).toUpperCase() + text.slice(1);
}

/** Joins a state and its time. A comma keeps two numbers apart: `killed 5 s ago`, but `exit code 1, 5 s ago`. */
export const appendTime = (state: string, time: string): string => `${state}${/\d$/.test(state) ? ',' : ''} ${time}`;
