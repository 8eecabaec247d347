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
import { explainYamlError } from './explain-yaml.ts';
import { measureYamlNesting, tidyYaml } from './tidy-yaml.ts';

/** The maximum nesting of lists and maps. Lab files have 4 levels, long preseeds 6. */
const maxNestingDepth = 40;
/** The maximum number of parser errors that are explained. One line can have several. */
const maxParserErrors = 500;

/** An error in the YAML itself, such as a syntax error or a duplicate key. */
export interface YamlFault {
  readonly position: TextPosition;
  readonly message: string;
  readonly fix?: string;
}

/** A key of a map, and its value. */
export interface YamlEntry {
  readonly key: string;
  readonly keyNode: unknown;
  readonly value: unknown;
}

export interface YamlOptions {
  /** The number of the text's first line in its file. Default: 1. */
  readonly firstLine?: number;
}

/**
 * A parsed YAML document that a user has written, with the position of each YAML node, and explanations of its syntax
 * errors. Nesting and the number of errors are limited, which keeps the parsing time proportional to the text's length.
 */
export class YamlText {
  /** The syntax errors, at most one for each line. Empty if the text is valid YAML. */
  readonly syntaxErrors: readonly YamlFault[];
  /** The top-level map. Null if the document is not a map, or has faults. */
  readonly map: YAMLMap | null;
  readonly #text: string;
  readonly #document: Document | null;
  readonly #lineCounter = new LineCounter();
  readonly #firstLine: number;

  /** @param text with `\n` as its line ends */
  constructor(text: string, { firstLine = 1 }: YamlOptions = {}) {
    this.#text = tidyYaml(text);
    this.#firstLine = firstLine;
    const options = {
      lineCounter: this.#lineCounter,
      prettyErrors: false,
      stringKeys: true,
      uniqueKeys: false,
    } as const;
    this.#document = measureYamlNesting(this.#text) > maxNestingDepth ? null : parseDocument(this.#text, options);
    const allFaults = this.#document === null ? [this.#createTooDeepFault()] : this.#findFaults(this.#document);
    // A Map keeps the last value for a key, so reversing the list keeps the first fault of each line.
    const firstFaultByLine = new Map(allFaults.toReversed().map((fault) => [fault.position.line, fault]));
    this.syntaxErrors = [...firstFaultByLine.values()].toReversed();
    const contents = this.#document?.contents;
    this.map = this.syntaxErrors.length === 0 && isMap(contents) ? contents : null;
  }

  /** Whether the document has nothing but comments. */
  get isEmpty(): boolean {
    const contents = this.#document?.contents;
    return this.syntaxErrors.length === 0 && (contents == null || (isScalar(contents) && contents.value === null));
  }

  /** Returns the keys of a map with their values; none for anything that is not a map. */
  entries(map: unknown): readonly YamlEntry[] {
    if (!isMap(map)) return [];
    return map.items.map(({ key, value }) => ({ key: isScalar(key) ? String(key.value) : '', keyNode: key, value }));
  }

  /** Returns the node at this path, following aliases and merged maps (`<<: *a`); undefined if there is none. */
  find(path: readonly (string | number)[]): unknown {
    const resolveAlias = (yamlNode: unknown) =>
      isAlias(yamlNode) && this.#document ? yamlNode.resolve(this.#document) : yamlNode;
    return path.reduce<unknown>((yamlNode, key) => {
      if (!isCollection(yamlNode)) return undefined;
      const mergedMap = isMap(yamlNode) && !yamlNode.has(key) ? resolveAlias(yamlNode.get('<<', true)) : null;
      return resolveAlias((isMap(mergedMap) ? mergedMap : yamlNode).get(key, true));
    }, this.#document?.contents);
  }

  /** Returns the position at which a node begins, or the first line for a node that does not exist. */
  getPosition(yamlNode: unknown): TextPosition {
    return this.#toPosition((yamlNode as Node | null | undefined)?.range?.[0] ?? 0);
  }

  /** Returns a node's source text. */
  getSource(yamlNode: unknown): string {
    const [from = 0, to = 0] = (yamlNode as Node | null | undefined)?.range ?? [];
    return this.#text.slice(from, to);
  }

  /** Converts a position inside a literal block value (`|`) to a position in the file. */
  getPositionInBlock(value: unknown, positionInValue: TextPosition): TextPosition {
    const start = this.getPosition(value);
    if (!isScalar(value) || value.type !== 'BLOCK_LITERAL') return start;
    const indent = /\n( *)[^ \n]/.exec(this.getSource(value))?.[1]?.length ?? 0;
    return { line: start.line + positionInValue.line, column: indent + positionInValue.column };
  }

  /** Returns the parser's errors and warnings with explanations. If there are none, returns the duplicate keys. */
  #findFaults(document: Document): readonly YamlFault[] {
    const lines = this.#text.split('\n');
    const errors = [...document.errors, ...document.warnings].slice(0, maxParserErrors);
    const parserFaults = errors.map((error) => this.#toFault(error, lines));
    if (parserFaults.length > 0) return parserFaults;
    const faults: YamlFault[] = [];
    const addFault = (node: unknown, message: string, fix: string) =>
      faults.push({ position: this.getPosition(node), message, fix });
    visit(document, {
      Map: (_key, map) => {
        const seenKeys = new Set<string>();
        for (const { key, keyNode } of this.entries(map)) {
          if (seenKeys.has(key) && key !== '<<') addFault(keyNode, `"${key}" appears twice.`, 'Remove one of them.');
          seenKeys.add(key);
        }
      },
    });
    return faults.toSorted((a, b) => a.position.line - b.position.line);
  }

  /**
   * Explains a parser error. If the explanation blames another line than the parser does, the fault points to the start
   * of that line.
   */
  #toFault(error: YAMLError, lines: readonly string[]): YamlFault {
    const parserPosition = this.#toPosition(error.pos[0]);
    const { line: lineIndex, message, fix } = explainYamlError(error, lines, parserPosition.line - this.#firstLine);
    const blamedLine = lineIndex + this.#firstLine;
    return {
      position: blamedLine === parserPosition.line ? parserPosition : { line: blamedLine, column: 1 },
      message,
      fix,
    };
  }

  #createTooDeepFault(): YamlFault {
    return {
      position: this.#toPosition(0),
      message: `Lists and maps are nested too deeply. At most ${maxNestingDepth} levels are allowed.`,
    };
  }

  #toPosition(offset: number): TextPosition {
    const { line, col } = this.#lineCounter.linePos(offset);
    return { line: Math.max(1, line) + this.#firstLine - 1, column: Math.max(1, col) };
  }
}
