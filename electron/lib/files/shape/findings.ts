import type { TextPosition } from '../../../../shared/errors.ts';
import { createValidationError, type ValidationError } from '../validation-errors.ts';
import type { YamlText } from '../yaml-text.ts';
import { findNearestBranch, type YamlLeaf, type YamlPath, type YamlTree } from './tree.ts';

/** A message for the file's author, and optionally how to fix the problem. */
export type FindingText = readonly [message: string, fix?: string | undefined];

/**
 * Collects the validation errors and warnings of one YAML file, and finds the position for each from the path of its
 * value. A value that cannot be read is replaced by a placeholder, so that the rest can still be checked. Later
 * findings about a placeholder are suppressed.
 */
export class ValidationFindings {
  readonly #errors = new Map<string, ValidationError>();
  readonly #warnings = new Map<string, ValidationError>();
  /** The paths whose values could not be read. */
  readonly #unreadablePaths = new Set<string>();
  /** The unreadable paths, and all paths above them. */
  readonly #pathsContainingUnreadable = new Set<string>();
  readonly #yaml: YamlText;
  readonly #tree: YamlTree;

  constructor(yaml: YamlText, tree: YamlTree) {
    this.#yaml = yaml;
    this.#tree = tree;
  }

  get errors(): readonly ValidationError[] {
    return [...this.#errors.values()];
  }

  get warnings(): readonly ValidationError[] {
    return [...this.#warnings.values()];
  }

  /**
   * Reports that a value cannot be read. Later findings about it are dropped, because they would be about its
   * placeholder.
   */
  reportUnreadable(path: YamlPath, at: TextPosition, finding: FindingText): void {
    this.#unreadablePaths.add(path.join('\n'));
    for (const index of path.keys()) this.#pathsContainingUnreadable.add(path.slice(0, index + 1).join('\n'));
    addOnce(this.#errors, path, at, finding);
  }

  /** Whether a value is what the author wrote, and not a placeholder. */
  isValueValid(path: YamlPath): boolean {
    return path.every((_, index) => !this.#unreadablePaths.has(path.slice(0, index + 1).join('\n')));
  }

  /** Whether a value and all values nested in it were read. */
  wasFullyRead(path: YamlPath): boolean {
    return this.isValueValid(path) && !this.#pathsContainingUnreadable.has(path.join('\n'));
  }

  /**
   * Reports a validation error, unless the value is a placeholder.
   * @param offset the offset of the cause in the value's text
   */
  refuse(path: YamlPath, finding: FindingText, offset?: number): void {
    if (this.isValueValid(path)) addOnce(this.#errors, path, this.getPosition(path, offset), finding);
  }

  warn(path: YamlPath, finding: FindingText, offset?: number): void {
    if (this.isValueValid(path)) addOnce(this.#warnings, path, this.getPosition(path, offset), finding);
  }

  /** Whether the file has this key. */
  hasKey(path: YamlPath): boolean {
    return findNearestBranch(this.#tree, path).exists;
  }

  /** Returns the keys of the map at a path. */
  listKeys(path: YamlPath): readonly string[] {
    const { value, exists } = findNearestBranch(this.#tree, path);
    return exists && value.kind === 'map' ? [...value.entries.keys()] : [];
  }

  /**
   * Returns where the value at a path begins. If it is missing, returns where its nearest existing ancestor begins.
   * @param positionInValue a position in a multi-line value, which is then converted to a position in the file
   */
  getValuePosition(path: YamlPath, positionInValue?: TextPosition): TextPosition {
    const scalar = this.findLeaf(path)?.scalar;
    if (positionInValue === undefined || scalar == null) return findNearestBranch(this.#tree, path).value.at;
    return this.#yaml.getPositionInBlock(scalar, positionInValue);
  }

  /** Returns the scalar at a path. Null if it is missing, a list or a map. */
  findLeaf(path: YamlPath): YamlLeaf | null {
    const { value, exists } = findNearestBranch(this.#tree, path);
    return exists && value.kind === 'leaf' ? value : null;
  }

  /**
   * Returns the position of a key. With `offset`, returns a position in the key's value instead:
   * - In an unquoted value or a literal block (`|`), the position of the character at that offset.
   * - In any other value, the start of the value, because YAML has folded its lines or resolved its escapes.
   */
  getPosition(path: YamlPath, offset?: number): TextPosition {
    const leaf = this.findLeaf(path);
    if (offset === undefined || leaf?.scalar == null) return findNearestBranch(this.#tree, path).at;
    const lines = leaf.text.slice(0, Math.min(offset, leaf.text.trimEnd().length)).split('\n');
    const positionInValue = { line: lines.length, column: (lines.at(-1)?.length ?? 0) + 1 };
    const isUnquotedSingleLine = this.#yaml.getSource(leaf.scalar) === leaf.text;
    if (isUnquotedSingleLine) return { line: leaf.at.line, column: leaf.at.column + positionInValue.column - 1 };
    return this.#yaml.getPositionInBlock(leaf.scalar, positionInValue);
  }

  /** Returns the source text of the value at a path, with its quotes and line ends. */
  getSource(path: YamlPath): string {
    return this.#yaml.getSource(this.findLeaf(path)?.scalar);
  }
}

/**
 * Adds a finding unless it is a duplicate. Duplicates come from YAML aliases: the value is checked at each use, but has
 * only one position.
 */
function addOnce(
  findings: Map<string, ValidationError>,
  path: YamlPath,
  at: TextPosition,
  [message, fix]: FindingText,
): void {
  const key = `${at.line}:${at.column}:${message}`;
  if (!findings.has(key)) findings.set(key, createValidationError(at, path.join('.'), message, fix));
}
