/** Formats a duration roughly, in one unit, e.g. `0.3 s`, `14 s`, `3 min`, `2 h`, `5 days`. */
export function formatRoughDuration(ms: number): string {
  const seconds = Math.max(0, ms) / 1000;
  // Each threshold is where rounding would reach the next format: 10 s, 60 s, 60 min and 24 h.
  if (seconds < 9.95) return `${seconds.toFixed(1)} s`;
  if (seconds < 59.5) return `${Math.round(seconds)} s`;
  if (seconds < 3570) return `${Math.round(seconds / 60)} min`;
  if (seconds < 84_600) return `${Math.round(seconds / 3600)} h`;
  const days = Math.round(seconds / 86_400);
  return days === 1 ? '1 day' : `${days} days`;
}

/**
 * Formats the duration of an outage, in the same way everywhere, e.g. `16.3 s`, `2 min 5 s`. It does not wrap.
 * @param isOngoing such a duration changes once a second, so it has no tenths
 */
export function formatOutageDuration(ms: number, isOngoing = false): string {
  const seconds = isOngoing ? Math.floor(ms / 1000) : Math.round(ms / 1000);
  if (ms >= 99_950) return `${Math.floor(seconds / 60)}\u00A0min\u00A0${seconds % 60}\u00A0s`;
  return `${isOngoing ? seconds : (ms / 1000).toFixed(1)}\u00A0s`;
}
