import {
  isAlias,
  isCollection,
  isMap,
  isScalar,
  LineCounter,
  parseDocument,
  visit,
  type Document,
  type Node,
  type YAMLError,
  type YAMLMap,
} from 'yaml';
import type { TextPosition } from '../../../shared/errors.ts';
import { explainYaml } from './explain-yaml.ts';
import { nesting, tidyYaml } from './tidy-yaml.ts';

/** Deepest nesting of lists and maps. Lab files have 4 levels, long preseeds 6. */
const deepest = 40;
/** Most errors of the parser that are explained. One line can have several. */
const mostErrors = 500;

/** Something that is wrong with the YAML itself. */
export interface YamlFault {
  readonly at: TextPosition;
  readonly message: string;
  readonly fix?: string;
}

/** A key of a map, and its value. */
export interface Entry {
  readonly key: string;
  readonly keyNode: unknown;
  readonly value: unknown;
}

export interface YamlOptions {
  /** Number of the text's first line in its file. Default: 1. */
  readonly firstLine?: number;
}

/**
 * YAML that a user has written, with the place of each part. The limits keep the time that it takes in proportion to
 * its length.
 */
export class YamlText {
  /** At most one for each line. Empty if the text can be read. */
  readonly faults: readonly YamlFault[];
  /** Null if it is not a map, or cannot be read. */
  readonly map: YAMLMap | null;
  readonly #text: string;
  readonly #document: Document | null;
  readonly #lines = new LineCounter();
  readonly #firstLine: number;

  /** @param text with line ends `\n` */
  constructor(text: string, { firstLine = 1 }: YamlOptions = {}) {
    this.#text = tidyYaml(text);
    this.#firstLine = firstLine;
    const options = { lineCounter: this.#lines, prettyErrors: false, stringKeys: true, uniqueKeys: false } as const;
    this.#document = nesting(this.#text) > deepest ? null : parseDocument(this.#text, options);
    const all = this.#document === null ? [this.#tooDeep()] : this.#faultsOf(this.#document);
    this.faults = [...new Map(all.toReversed().map((fault) => [fault.at.line, fault])).values()].toReversed();
    const contents = this.#document?.contents;
    this.map = this.faults.length === 0 && isMap(contents) ? contents : null;
  }

  /** Whether it has nothing but comments. */
  get isEmpty(): boolean {
    const contents = this.#document?.contents;
    return this.faults.length === 0 && (contents == null || (isScalar(contents) && contents.value === null));
  }

  /** The keys of a map with their values; none for anything else. */
  entries(map: unknown): readonly Entry[] {
    if (!isMap(map)) return [];
    return map.items.map(({ key, value }) => ({ key: isScalar(key) ? String(key.value) : '', keyNode: key, value }));
  }

  /**
   * The part at this path, also if it is an alias or in a map that is merged (`<<: *a`); undefined if there is none.
   */
  find(path: readonly (string | number)[]): unknown {
    const resolve = (part: unknown) => (isAlias(part) && this.#document ? part.resolve(this.#document) : part);
    return path.reduce<unknown>((part, key) => {
      if (!isCollection(part)) return undefined;
      const merged = isMap(part) && !part.has(key) ? resolve(part.get('<<', true)) : null;
      return resolve((isMap(merged) ? merged : part).get(key, true));
    }, this.#document?.contents);
  }

  /** Where a part begins. The first line for parts that do not exist. */
  placeOf(part: unknown): TextPosition {
    return this.#place((part as Node | null | undefined)?.range?.[0] ?? 0);
  }

  /** A part as it is written. */
  sourceOf(part: unknown): string {
    const [from = 0, to = 0] = (part as Node | null | undefined)?.range ?? [];
    return this.#text.slice(from, to);
  }

  /** The place in the file of something in a value of several lines (`|`). @param at its place in the value */
  placeWithin(value: unknown, at: TextPosition): TextPosition {
    const start = this.placeOf(value);
    if (!isScalar(value) || value.type !== 'BLOCK_LITERAL') return start;
    const indent = /\n( *)[^ \n]/.exec(this.sourceOf(value))?.[1]?.length ?? 0;
    return { line: start.line + at.line, column: indent + at.column };
  }

  #faultsOf(document: Document): readonly YamlFault[] {
    const lines = this.#text.split('\n');
    const errors = [...document.errors, ...document.warnings].slice(0, mostErrors);
    const wrong = errors.map((error) => this.#faultOf(error, lines));
    if (wrong.length > 0) return wrong;
    const faults: YamlFault[] = [];
    const add = (node: unknown, message: string, fix: string) => faults.push({ at: this.placeOf(node), message, fix });
    visit(document, {
      Map: (_key, map) => {
        const known = new Set<string>();
        for (const { key, keyNode } of this.entries(map)) {
          if (known.has(key) && key !== '<<') add(keyNode, `"${key}" appears twice.`, 'Remove one of them.');
          known.add(key);
        }
      },
    });
    return faults.toSorted((a, b) => a.at.line - b.at.line);
  }

  #faultOf(error: YAMLError, lines: readonly string[]): YamlFault {
    const stopped = this.#place(error.pos[0]);
    const { line, message, fix } = explainYaml(error, lines, stopped.line - this.#firstLine);
    const isThere = line + this.#firstLine === stopped.line;
    return { at: isThere ? stopped : { line: line + this.#firstLine, column: 1 }, message, fix };
  }

  #tooDeep(): YamlFault {
    return {
      at: this.#place(0),
      message: `Lists and maps are nested too deeply. At most ${deepest} levels are allowed.`,
    };
  }

  #place(offset: number): TextPosition {
    const { line, col } = this.#lines.linePos(offset);
    return { line: Math.max(1, line) + this.#firstLine - 1, column: Math.max(1, col) };
  }
}
