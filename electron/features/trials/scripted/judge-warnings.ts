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
 * Describes the warning that a trouble expects (its `says`), e.g. `a warning about node-2 with "disk full"`.
 * @param affectedNodes the nodes of `says.about`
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
 * Returns the lab's warnings that match a trouble's expectation, and mention one of the nodes. Without nodes, all that
 * match.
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
 * Finds a warning that quotes a misleading log line, and returns a sentence about it, or null. A line is misleading if
 * it has addresses of nodes, but only of nodes that the warning does not mention. The node whose log is quoted
 * (`quote.node`) counts as related, and a warning that mentions no other node is never reported.
 */
export function describeWrongQuote({ warnings, nodes }: LabView): string | null {
  for (const warning of warnings) {
    const { quote } = warning;
    const words = splitWords(quote?.text ?? '');
    const quotedNodes = nodes.filter(({ addresses }) => addresses.some(({ address }) => words.includes(address)));
    const mentionedNodes = nodes.filter(({ name }) => name !== quote?.node && mentionsNode(warning, name));
    const quotesUnrelatedNodes = quotedNodes.every(({ name }) => name !== quote?.node && !mentionsNode(warning, name));
    if (quotedNodes.length > 0 && mentionedNodes.length > 0 && quotesUnrelatedNodes)
      return `"${warning.message}" quotes a line about ${formatList(quotedNodes.map(({ name }) => name))}`;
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
