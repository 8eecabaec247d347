import { isCollection, isScalar } from 'yaml';
import type { Setting } from '../../../../shared/model/request.ts';
import { listed } from '../../../../shared/text/sentences.ts';
import { mistake, type Mistake } from '../../../files/mistakes.ts';
import { asTyped, wholeNumberOr } from '../../../files/typed-values.ts';
import type { Entry, YamlText } from '../../../files/yaml-text.ts';
import { didYouMean } from '../../../lib/did-you-mean.ts';
import { shorten, truthOf } from '../../../requests/read-settings.ts';

type Limits = readonly [least: number, most: number];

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

  integer(entry: Entry | undefined, [least, most]: Limits): number | undefined {
    const value = this.scalar(entry);
    if (value === undefined) return undefined;
    const digits = String(wholeNumberOr(value));
    const number = /^\d{1,15}$/.test(digits) ? Number(digits) : NaN;
    if (number >= least && number <= most) return number;
    return this.refuse(entry?.value, `"${entry?.key}" must be a whole number from ${least} to ${most}.`);
  }

  percent(entry: Entry | undefined): number | undefined {
    const value = this.#measure(entry);
    if (value === undefined) return undefined;
    const number = Number(/^(\d+(?:\.\d+)?) ?%?$/.exec(String(value))?.[1]);
    return number <= 100 ? number : this.refuse(entry?.value, `"${entry?.key}" must be a percentage from 0 to 100.`);
  }

  /**
   * A number with its unit, e.g. `1.5s`. A bare number is refused: it could mean seconds or milliseconds.
   * @param factors by unit, to the first unit, in which the result and the limits are
   */
  amount(
    entry: Entry | undefined,
    factors: Readonly<Record<string, number>>,
    [least, most]: Limits,
  ): number | undefined {
    const value = this.#measure(entry);
    if (entry === undefined || value === undefined) return undefined;
    const [, number = '', unit = ''] = /^(\d+(?:\.\d+)?) ?([a-z]*)(?:\/s)?$/.exec(String(value).toLowerCase()) ?? [];
    const names = Object.keys(factors);
    if (number !== '0' && !names.includes(unit)) {
      const fix = `Write ${listed(
        names.map((name) => `${number || 5}${name}`),
        'or',
      )}.`;
      return this.refuse(
        entry.value,
        `"${entry.key}" must be a number with its unit, not "${shorten(String(value))}".`,
        fix,
      );
    }
    const amount = Math.round(Number(number) * (factors[unit] ?? 0));
    if (amount >= least && amount <= most) return amount;
    return this.refuse(entry.value, `"${entry.key}" must be from ${least} to ${most} ${names[0]}.`);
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

  /** A value that can have a fraction, so that it is a number however YAML spells one, e.g. `.5`. */
  #measure(entry: Entry | undefined): Setting | undefined {
    const part = entry?.value;
    return isScalar(part) && typeof part.value === 'number' ? part.value : this.scalar(entry);
  }
}
