import type { TextPosition } from '../../../../shared/errors.ts';
import { mistake, type Mistake } from '../mistakes.ts';
import type { YamlText } from '../yaml-text.ts';
import { nearest, type Leaf, type Path, type Tree } from './tree.ts';

/** A message for the file's author, and optionally how to fix the problem. */
export type Finding = readonly [message: string, fix?: string | undefined];

/**
 * Collects the validation errors (`mistakes`) and warnings of one YAML file, and finds the position for each from the
 * path of its value. It suppresses follow-up errors about values that could not be read.
 */
export class Findings {
  readonly #errors = new Map<string, Mistake>();
  readonly #warnings = new Map<string, Mistake>();
  /** The paths whose values could not be read. */
  readonly #unreadablePaths = new Set<string>();
  /** The unreadable paths, and all paths above them. */
  readonly #pathsWithUnreadable = new Set<string>();
  readonly #yaml: YamlText;
  readonly #tree: Tree;

  constructor(yaml: YamlText, tree: Tree) {
    this.#yaml = yaml;
    this.#tree = tree;
  }

  get mistakes(): readonly Mistake[] {
    return [...this.#errors.values()];
  }

  get warnings(): readonly Mistake[] {
    return [...this.#warnings.values()];
  }

  /**
   * Reports that a value cannot be read. Later findings about it are dropped, because they would be about its
   * placeholder.
   */
  unreadable(path: Path, at: TextPosition, finding: Finding): void {
    this.#unreadablePaths.add(path.join('\n'));
    for (const index of path.keys()) this.#pathsWithUnreadable.add(path.slice(0, index + 1).join('\n'));
    addOnce(this.#errors, path, at, finding);
  }

  /** Whether a value is what the author wrote, and not a placeholder. */
  wasRead(path: Path): boolean {
    return path.every((_, index) => !this.#unreadablePaths.has(path.slice(0, index + 1).join('\n')));
  }

  /** Whether a value and all values nested in it were read. */
  isWhole(path: Path): boolean {
    return this.wasRead(path) && !this.#pathsWithUnreadable.has(path.join('\n'));
  }

  /**
   * Reports a validation error, unless the value is a placeholder.
   * @param offset the offset of the cause in the value's text
   */
  refuse(path: Path, finding: Finding, offset?: number): void {
    if (this.wasRead(path)) addOnce(this.#errors, path, this.placeOf(path, offset), finding);
  }

  warn(path: Path, finding: Finding, offset?: number): void {
    if (this.wasRead(path)) addOnce(this.#warnings, path, this.placeOf(path, offset), finding);
  }

  /** Whether the file has this key. */
  has(path: Path): boolean {
    return nearest(this.#tree, path).exists;
  }

  /** Returns the keys of the map at a path. */
  keysAt(path: Path): readonly string[] {
    const { value, exists } = nearest(this.#tree, path);
    return exists && value.kind === 'map' ? [...value.entries.keys()] : [];
  }

  /**
   * Returns where the value at a path begins, or the nearest existing one above it.
   * @param within a position in a multi-line value
   */
  placeOfValue(path: Path, within?: TextPosition): TextPosition {
    const scalar = this.leafAt(path)?.scalar;
    if (within === undefined || scalar == null) return nearest(this.#tree, path).value.at;
    return this.#yaml.placeWithin(scalar, within);
  }

  /** Returns the scalar at a path. Null if it is missing, a list or a map. */
  leafAt(path: Path): Leaf | null {
    const { value, exists } = nearest(this.#tree, path);
    return exists && value.kind === 'leaf' ? value : null;
  }

  /**
   * Returns the position of a key, or with `offset` of a character in its value. Where YAML has folded lines or
   * resolved escapes, that is the start of the value.
   */
  placeOf(path: Path, offset?: number): TextPosition {
    const leaf = this.leafAt(path);
    if (offset === undefined || leaf?.scalar == null) return nearest(this.#tree, path).at;
    const lines = leaf.text.slice(0, Math.min(offset, leaf.text.trimEnd().length)).split('\n');
    const within = { line: lines.length, column: (lines.at(-1)?.length ?? 0) + 1 };
    const isAsWritten = this.#yaml.sourceOf(leaf.scalar) === leaf.text;
    if (isAsWritten) return { line: leaf.at.line, column: leaf.at.column + within.column - 1 };
    return this.#yaml.placeWithin(leaf.scalar, within);
  }

  /** Returns the source text of the value at a path, with its quotes and line ends. */
  sourceAt(path: Path): string {
    return this.#yaml.sourceOf(this.leafAt(path)?.scalar);
  }
}

/**
 * Adds a finding unless it is a duplicate. A value that aliases repeat is checked at each use, but has only one
 * position.
 */
function addOnce(findings: Map<string, Mistake>, path: Path, at: TextPosition, [message, fix]: Finding): void {
  const key = `${at.line}:${at.column}:${message}`;
  if (!findings.has(key)) findings.set(key, mistake(at, path.join('.'), message, fix));
}
