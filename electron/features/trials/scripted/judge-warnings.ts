import type { LabView } from '../../../../shared/model/lab.ts';
import type { Warning } from '../../../../shared/model/warning.ts';
import { matches } from '../../../../shared/text/matches.ts';
import { listed } from '../../../../shared/text/sentences.ts';
import type { Says } from '../../../core/recipes/troubles/trouble.ts';

const wordsIn = (text: string): readonly string[] => text.split(/[^\w.-]+|\.(?!\d)/);

const names = ({ node, message }: Warning, name: string): boolean => node === name || wordsIn(message).includes(name);

/** What a true warning says, e.g. `a warning about node-2 with "disk full"`. @param about the nodes of `says.about` */
export function saysWords({ code, texts = [], quote }: Says, about: readonly string[]): string {
  return [
    `a warning${code === undefined ? '' : ` ${code}`}`,
    ...(about.length === 0 ? [] : [`about ${listed(about)}`]),
    ...(texts.length === 0 ? [] : [`with ${listed(texts.map((text) => `"${text}"`))}`]),
    ...(quote === undefined ? [] : [`that quotes "${quote}"`]),
  ].join(' ');
}

/** The warnings of that kind which name one of these nodes. Without nodes, all of that kind. */
export function warningsSaying(
  { warnings }: LabView,
  { code, texts = [], quote }: Says,
  about: readonly string[],
): readonly Warning[] {
  return warnings.filter(
    (one) =>
      (about.length === 0 || about.some((node) => names(one, node))) &&
      one.code === (code ?? one.code) &&
      texts.every((text) => matches(`${one.message}\n${one.fix ?? ''}`, text)) &&
      (quote === undefined || matches(one.quote?.text ?? '', quote)),
  );
}

/** Whether the lab has such a warning, about each of these nodes. */
export function isSaid(view: LabView, says: Says, about: readonly string[]): boolean {
  const fitting = warningsSaying(view, says, about);
  return fitting.length > 0 && about.every((node) => fitting.some((one) => names(one, node)));
}

/**
 * A sentence about a warning whose line only has the addresses of nodes that it is not about. Null if there is none.
 */
export function wrongQuote({ warnings, nodes }: LabView): string | null {
  for (const warning of warnings) {
    const { quote } = warning;
    const words = wordsIn(quote?.text ?? '');
    const quoted = nodes.filter(({ addresses }) => addresses.some(({ address }) => words.includes(address)));
    const others = nodes.filter(({ name }) => name !== quote?.node && names(warning, name));
    const isAboutOthers = quoted.every(({ name }) => name !== quote?.node && !names(warning, name));
    if (quoted.length > 0 && others.length > 0 && isAboutOthers)
      return `"${warning.message}" quotes a line about ${listed(quoted.map(({ name }) => name))}`;
  }
  return null;
}

/** The warnings of a lab, for the details of a check. */
export const warningLines = ({ warnings }: LabView): readonly string[] =>
  warnings.length === 0
    ? ['It has no warning.']
    : warnings.flatMap(({ code, message, fix, quote }) => [
        `${code}: ${message}`,
        ...(quote === undefined ? [] : [`  > ${quote.text}`]),
        ...(fix === undefined ? [] : [`  ${fix}`]),
      ]);
