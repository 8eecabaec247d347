import type { TextPosition } from '../../../../shared/errors.ts';
import { mistake, type Mistake } from '../mistakes.ts';
import type { YamlText } from '../yaml-text.ts';
import { nearest, type Leaf, type Path, type Tree } from './tree.ts';

/** What to tell the author. */
export type Finding = readonly [message: string, fix?: string | undefined];

/** The mistakes and warnings of one file, at the places of their values. */
export class Findings {
  readonly #mistakes = new Map<string, Mistake>();
  readonly #warnings = new Map<string, Mistake>();
  /** Paths whose values could not be read. */
  readonly #unread = new Set<string>();
  /** The same, and all paths above them. */
  readonly #damaged = new Set<string>();
  readonly #yaml: YamlText;
  readonly #tree: Tree;

  constructor(yaml: YamlText, tree: Tree) {
    this.#yaml = yaml;
    this.#tree = tree;
  }

  get mistakes(): readonly Mistake[] {
    return [...this.#mistakes.values()];
  }

  get warnings(): readonly Mistake[] {
    return [...this.#warnings.values()];
  }

  /** A value cannot be read. Later findings about it are dropped, because they would be about its stand-in. */
  unreadable(path: Path, at: TextPosition, finding: Finding): void {
    this.#unread.add(path.join('\n'));
    for (const index of path.keys()) this.#damaged.add(path.slice(0, index + 1).join('\n'));
    add(this.#mistakes, path, at, finding);
  }

  /** Whether a value is what the author wrote, and not a stand-in. */
  wasRead(path: Path): boolean {
    return path.every((_, index) => !this.#unread.has(path.slice(0, index + 1).join('\n')));
  }

  /** Whether also all values in it are. */
  isWhole(path: Path): boolean {
    return this.wasRead(path) && !this.#damaged.has(path.join('\n'));
  }

  /** @param offset of the cause in the value's text */
  refuse(path: Path, finding: Finding, offset?: number): void {
    if (this.wasRead(path)) add(this.#mistakes, path, this.placeOf(path, offset), finding);
  }

  warn(path: Path, finding: Finding, offset?: number): void {
    if (this.wasRead(path)) add(this.#warnings, path, this.placeOf(path, offset), finding);
  }

  /** Whether the file has this key. */
  has(path: Path): boolean {
    return nearest(this.#tree, path).exists;
  }

  /** The keys of the map at a path. */
  keysAt(path: Path): readonly string[] {
    const { value, exists } = nearest(this.#tree, path);
    return exists && value.kind === 'map' ? [...value.entries.keys()] : [];
  }

  /** Where the value at a path begins, or the nearest one above it. @param within a place in a text of several lines */
  placeOfValue(path: Path, within?: TextPosition): TextPosition {
    const scalar = this.leafAt(path)?.scalar;
    if (within === undefined || scalar == null) return nearest(this.#tree, path).value.at;
    return this.#yaml.placeWithin(scalar, within);
  }

  /** The value at a path, as it is written. Null if it is missing, a list or a map. */
  leafAt(path: Path): Leaf | null {
    const { value, exists } = nearest(this.#tree, path);
    return exists && value.kind === 'leaf' ? value : null;
  }

  /**
   * The place of a key, or of a character in its value. Where YAML has folded lines or resolved escapes, that is the
   * start of the value.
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

  /** The value at a path with its quotes and line ends, as the file has it. */
  sourceAt(path: Path): string {
    return this.#yaml.sourceOf(this.leafAt(path)?.scalar);
  }
}

/** A value that aliases repeat is checked at each use, but has one place. */
function add(all: Map<string, Mistake>, path: Path, at: TextPosition, [message, fix]: Finding): void {
  const key = `${at.line}:${at.column}:${message}`;
  if (!all.has(key)) all.set(key, mistake(at, path.join('.'), message, fix));
}
