import { isScalar, isSeq } from 'yaml';
import type { WireError } from '../../../shared/errors.ts';
import { mistake } from '../../lib/files/mistakes.ts';
import { YamlText } from '../../lib/files/yaml-text.ts';

/** The settings with preseeds: for the node that creates the cluster, and for the others. */
export type PreseedKey = 'bootstrapPreseed' | 'joinPreseed';

/** A preseed that a user has written, with its mistakes. */
export class PreseedText {
  readonly mistakes: WireError[] = [];
  readonly yaml: YamlText;

  constructor(
    private readonly text: string,
    private readonly key: PreseedKey,
  ) {
    // LXD accepts a certificate that is not indented, as in its documentation. YAML does not.
    const indented = text.replaceAll(
      /"\s*(-----BEGIN|\$CERTIFICATE)[^"]*"/g,
      (quoted, start: string) => `"${start}"${'\n'.repeat(quoted.split('\n').length - 1)}`,
    );
    this.yaml = new YamlText(indented);
  }

  /** The text of a value; empty if it is missing, empty or `null`. */
  value(...path: readonly (string | number)[]): string {
    const part = this.yaml.find(path);
    if (!isScalar(part) || part.value === null) return '';
    return typeof part.value === 'string' ? part.value : (part.source ?? '');
  }

  /** @param place a path in the preseed, or a place in the text */
  refuse(place: readonly (string | number)[] | WireError['at'], message: string, fix?: string): void {
    const at = place !== undefined && 'line' in place ? place : this.yaml.placeOf(this.#nearest(place ?? []));
    this.mistakes.push(mistake(at, `settings.${this.key}`, message, fix));
  }

  /** The numbers of the items in a list, e.g. of `storage_pools`. */
  items(key: string): readonly number[] {
    const list = this.yaml.find([key]);
    return isSeq(list) ? list.items.map((_item, index) => index) : [];
  }

  /** The place of the first of these words. */
  placeOf(word: string): WireError['at'] {
    const before = this.text.slice(0, this.text.indexOf(word)).split('\n');
    return { line: before.length, column: (before.at(-1)?.length ?? 0) + 1 };
  }

  /** These lines, indented like the rest of the preseed. */
  lines(...lines: readonly string[]): string {
    const indent = ' '.repeat(this.yaml.placeOf(this.yaml.map).column - 1);
    return lines.map((line) => `\n${indent}${line}`).join('');
  }

  /** The part at this path, or the nearest one around it. */
  #nearest(path: readonly (string | number)[]): unknown {
    const part = path.length === 0 ? this.yaml.map : this.yaml.find(path);
    return part ?? (path.length === 0 ? null : this.#nearest(path.slice(0, -1)));
  }
}
