import type { LogLine } from '../../../shared/model/logs.ts';
import type { Quote } from '../../../shared/model/quote.ts';

/** The line that a warning quotes. The quote can be masked or shortened, and several lines can have the same time. */
export function quotedLine(lines: readonly LogLine[], { node, text, log }: Quote): LogLine | null {
  const ofLog = lines.filter((line) => line.node === node && line.file === log?.file);
  const likeness = (line: LogLine) => text.split(/\s+/).filter((word) => line.text.includes(word)).length;
  const [best] = ofLog.filter(({ at }) => at === log?.at).toSorted((a, b) => likeness(b) - likeness(a));
  // A line without a time of its own gets another one at each reading.
  return best ?? ofLog.findLast((line) => line.untimed === true && line.text.trim() === text) ?? null;
}
