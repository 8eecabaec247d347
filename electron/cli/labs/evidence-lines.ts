import { mergeEvidence } from '../../../shared/incident/merge-evidence.ts';
import type { NodeEvidence, SkippedCheck } from '../../../shared/model/evidence.ts';
import {
  describeRepetition,
  evidenceTitles,
  listChangedLines,
  summariseChange,
} from '../../../shared/text/evidence.ts';

/** Formats the evidence for `quorate inspect`. Each section that has content begins with an empty line. */
export function formatEvidence(evidence: readonly NodeEvidence[], unchecked: readonly SkippedCheck[] = []): string[] {
  const { newLogLines, changes, gaps: evidenceGaps } = mergeEvidence(evidence);
  const gaps = [...new Set([...evidenceGaps, ...unchecked.map(({ reason }) => reason)])];
  const linesByNode = evidence.flatMap(({ node }) => newLogLines.filter(({ nodes }) => nodes[0] === node));
  const logLines = linesByNode.map(
    (line) => `  ${line.nodes.join(', ')}, ${line.file}, ${describeRepetition(line)}: ${line.text.trim()}`,
  );
  const changeLines = changes.flatMap((change) => {
    const time = change.at === null ? '' : ` at ${new Date(change.at).toLocaleTimeString('en-GB')}`;
    const summary = summariseChange(change);
    return [
      `  ${change.nodes.join(', ')}${time}: ${change.path}${summary === null ? '' : `, ${summary}`}`,
      ...listChangedLines(change).map(({ sign, text }) => `    ${sign} ${text}`),
    ];
  });
  return [
    ...(logLines.length === 0 ? [] : ['', `${evidenceTitles.newLogLines}:`, ...logLines]),
    ...(changeLines.length === 0 ? [] : ['', `${evidenceTitles.changes}:`, ...changeLines]),
    ...(gaps.length === 0 ? [] : ['', ...gaps]),
  ];
}
