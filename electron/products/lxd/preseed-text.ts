import { isScalar, isSeq } from 'yaml';
import type { WireError } from '../../../shared/errors.ts';
import { createValidationError } from '../../lib/files/validation-errors.ts';
import { YamlText } from '../../lib/files/yaml-text.ts';

/** The two settings that hold a preseed: for the node that creates the cluster, and for the nodes that join it. */
export type PreseedKey = 'bootstrapPreseed' | 'joinPreseed';

/**
 * A parsed preseed (the YAML input of `lxd init --preseed`) that a user has written. Validation code reads its values,
 * and records errors in it with their line and column.
 */
export class PreseedText {
  readonly errors: WireError[] = [];
  readonly yaml: YamlText;

  constructor(
    private readonly text: string,
    private readonly settingKey: PreseedKey,
  ) {
    // LXD accepts a multi-line certificate that is not indented, as in its documentation, but the YAML parser does not.
    // Shorten the certificate to one line, and keep the line numbers by adding empty lines.
    const parseableText = text.replaceAll(
      /"\s*(-----BEGIN|\$CERTIFICATE)[^"]*"/g,
      (quoted, start: string) => `"${start}"${'\n'.repeat(quoted.split('\n').length - 1)}`,
    );
    this.yaml = new YamlText(parseableText);
  }

  /** Returns the scalar at this path as text, or an empty string if it is missing, empty or `null`. */
  getText(...path: readonly (string | number)[]): string {
    const yamlNode = this.yaml.find(path);
    if (!isScalar(yamlNode) || yamlNode.value === null) return '';
    return typeof yamlNode.value === 'string' ? yamlNode.value : (yamlNode.source ?? '');
  }

  /**
   * Records a validation error.
   * @param location a path in the preseed, or a line and column
   */
  addError(location: readonly (string | number)[] | WireError['at'], message: string, fix?: string): void {
    const isPosition = location !== undefined && 'line' in location;
    const position = isPosition ? location : this.yaml.getPosition(this.#findNearestNode(location ?? []));
    this.errors.push(createValidationError(position, `settings.${this.settingKey}`, message, fix));
  }

  /** Returns the indexes of the items in a top-level list, e.g. `storage_pools`. */
  listIndexes(listKey: string): readonly number[] {
    const list = this.yaml.find([listKey]);
    return isSeq(list) ? list.items.map((_item, index) => index) : [];
  }

  /** Returns the line and column of the first occurrence of `word`. */
  findPosition(word: string): WireError['at'] {
    const linesUpToWord = this.text.slice(0, this.text.indexOf(word)).split('\n');
    return { line: linesUpToWord.length, column: (linesUpToWord.at(-1)?.length ?? 0) + 1 };
  }

  /** Formats lines for a suggested fix, indented like the rest of the preseed. */
  formatLines(...lines: readonly string[]): string {
    const indent = ' '.repeat(this.yaml.getPosition(this.yaml.map).column - 1);
    return lines.map((line) => `\n${indent}${line}`).join('');
  }

  /** Returns the YAML node at this path, or its nearest existing ancestor. */
  #findNearestNode(path: readonly (string | number)[]): unknown {
    const yamlNode = path.length === 0 ? this.yaml.map : this.yaml.find(path);
    return yamlNode ?? (path.length === 0 ? null : this.#findNearestNode(path.slice(0, -1)));
  }
}
