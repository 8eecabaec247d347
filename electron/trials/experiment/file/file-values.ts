import { isCollection } from 'yaml';
import { readAmount, type Wanted } from '../../../../shared/amounts/read-amount.ts';
import type { Setting } from '../../../../shared/model/request.ts';
import { mistake, type Mistake } from '../../../files/mistakes.ts';
import { asTyped } from '../../../files/typed-values.ts';
import type { Entry, YamlText } from '../../../files/yaml-text.ts';
import { didYouMean } from '../../../lib/did-you-mean.ts';
import { shorten, truthOf } from '../../../requests/read-settings.ts';

/** Reads single values of a file, and collects the mistakes. A value that is missing or refused is undefined. */
export class FileValues {
  readonly mistakes: Mistake[] = [];

  constructor(readonly yaml: YamlText) {}

  /** With its spelling: see {@link asTyped}. */
  scalar(entry: Entry | undefined): Setting | undefined {
    if (entry === undefined) return undefined;
    const { key, keyNode, value } = entry;
    if (isCollection(value)) return this.refuse(value, `"${key}" must be one value, not a list or map.`);
    const plain = asTyped(value);
    if (typeof plain === 'string' || typeof plain === 'number' || typeof plain === 'boolean') return plain;
    return this.refuse(keyNode, `"${key}" has no value.`);
  }

  /** One line. Control characters are left out, because it is printed on terminals. */
  text(entry: Entry | undefined, longest = 200): string | undefined {
    const value = this.scalar(entry);
    if (value === undefined) return undefined;
    const text = String(value)
      .replace(/[\s\p{Cc}]+/gu, ' ')
      .trim();
    if (text === '') return this.refuse(entry?.keyNode, `"${entry?.key}" has no value.`);
    return text.length <= longest
      ? text
      : this.refuse(entry?.value, `"${entry?.key}" is longer than ${longest} characters.`);
  }

  truth(entry: Entry | undefined): boolean | undefined {
    const value = this.scalar(entry);
    if (value === undefined) return undefined;
    const word = truthOf(value);
    if (word === 'true' || word === 'false') return word === 'true';
    return this.refuse(entry?.value, `"${entry?.key}" must be true or false.`);
  }

  amount(entry: Entry | undefined, wanted: Wanted): number | undefined {
    const value = this.scalar(entry);
    if (value === undefined) return undefined;
    const read = readAmount(value, wanted);
    return 'value' in read ? read.value : this.refuse(entry?.value, `"${entry?.key}" ${read.why}.`, read.fix);
  }

  /** @param what e.g. `a key of an experiment` */
  refuseWord(part: unknown, word: string, known: readonly string[], what: string): undefined {
    const near = didYouMean(word, known);
    const all = known.length === 0 ? 'Remove it.' : `Available: ${known.join(', ')}.`;
    return this.refuse(part, `"${shorten(word)}" is not ${what}.`, near === null ? all : `Did you mean "${near}"?`);
  }

  /** @param part where the mistake is; the first line if there is no such part */
  refuse(part: unknown, message: string, fix?: string): undefined {
    this.mistakes.push(mistake(this.yaml.placeOf(part), '', message, fix));
    return undefined;
  }
}
