import type { LabView } from '../../../../shared/model/lab.ts';
import type { Warning } from '../../../../shared/model/warning.ts';
import { containsPattern } from '../../../../shared/text/matches.ts';
import { formatList } from '../../../../shared/text/sentences.ts';
import type { ExpectedWarning } from '../../../core/recipes/troubles/trouble.ts';

/** Splits a text into words. A dot before a digit does not split, so IP addresses stay whole. */
const splitWords = (text: string): readonly string[] => text.split(/[^\w.-]+|\.(?!\d)/);

const mentionsNode = ({ node, message }: Warning, name: string): boolean =>
  node === name || splitWords(message).includes(name);

/**
 * Describes the warning that a trouble expects, e.g. `a warning about node-2 with "disk full"`.
 * @param affectedNodes the nodes that the warning must mention
 */
export function describeExpectedWarning(
  { code, texts = [], quote }: ExpectedWarning,
  affectedNodes: readonly string[],
): string {
  return [
    `a warning${code === undefined ? '' : ` ${code}`}`,
    ...(affectedNodes.length === 0 ? [] : [`about ${formatList(affectedNodes)}`]),
    ...(texts.length === 0 ? [] : [`with ${formatList(texts.map((text) => `"${text}"`))}`]),
    ...(quote === undefined ? [] : [`that quotes "${quote}"`]),
  ].join(' ');
}

/**
 * Returns the lab's warnings that match a trouble's expectation, and that mention at least one of `affectedNodes` if
 * there are any.
 */
export function findMatchingWarnings(
  { warnings }: LabView,
  { code, texts = [], quote }: ExpectedWarning,
  affectedNodes: readonly string[],
): readonly Warning[] {
  return warnings.filter(
    (warning) =>
      (affectedNodes.length === 0 || affectedNodes.some((node) => mentionsNode(warning, node))) &&
      (code === undefined || warning.code === code) &&
      texts.every((text) => containsPattern(`${warning.message}\n${warning.fix ?? ''}`, text)) &&
      (quote === undefined || containsPattern(warning.quote?.text ?? '', quote)),
  );
}

/** Whether the lab has the warning that a trouble expects, about each of the nodes. */
export function hasExpectedWarning(
  view: LabView,
  expected: ExpectedWarning,
  affectedNodes: readonly string[],
): boolean {
  const matching = findMatchingWarnings(view, expected, affectedNodes);
  return matching.length > 0 && affectedNodes.every((node) => matching.some((one) => mentionsNode(one, node)));
}

/**
 * Finds a warning that quotes a log line about the wrong nodes, and returns a sentence about it, or null. That is the
 * case if:
 * - the warning mentions a node other than the one whose log it quotes; and
 * - the line has addresses of nodes, but not of the log's own node, nor of any that the warning mentions.
 */
export function describeWrongQuote({ warnings, nodes }: LabView): string | null {
  for (const warning of warnings) {
    const { quote } = warning;
    const logNode = quote?.node;
    const words = splitWords(quote?.text ?? '');
    const nodesInLine = nodes.filter(({ addresses }) => addresses.some(({ address }) => words.includes(address)));
    const otherMentionedNodes = nodes.filter(({ name }) => name !== logNode && mentionsNode(warning, name));
    const areAllUnrelated = nodesInLine.every(({ name }) => name !== logNode && !mentionsNode(warning, name));
    if (nodesInLine.length > 0 && otherMentionedNodes.length > 0 && areAllUnrelated)
      return `"${warning.message}" quotes a line about ${formatList(nodesInLine.map(({ name }) => name))}`;
  }
  return null;
}

/** Formats the warnings of a lab as lines, for the details of a check. */
export const formatWarningLines = ({ warnings }: LabView): readonly string[] =>
  warnings.length === 0
    ? ['It has no warning.']
    : warnings.flatMap(({ code, message, fix, quote }) => [
        `${code}: ${message}`,
        ...(quote === undefined ? [] : [`  > ${quote.text}`]),
        ...(fix === undefined ? [] : [`  ${fix}`]),
      ]);
