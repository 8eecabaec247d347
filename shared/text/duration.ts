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
