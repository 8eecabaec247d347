import { isCollection, isMap, isSeq } from 'yaml';
import type { WireError } from '../../shared/errors.ts';
import type { RequestInput } from '../../shared/model/request.ts';
import { mistake, type Mistake } from '../files/mistakes.ts';
import { otherFile } from '../files/other-files.ts';
import { asTyped, wholeNumberOr } from '../files/typed-values.ts';
import { YamlText } from '../files/yaml-text.ts';
import { AllErrors } from '../lib/all-errors.ts';
import { didYouMean } from '../lib/did-you-mean.ts';
import { truthOf } from './read-settings.ts';
import { readRequest, type RequestContext } from './request.ts';

const keys = ['recipe', 'name', 'nodes', 'memoryMiB', 'settings', 'on', 'vm', 'then'] as const;
const nextKeys = ['do', 'on', 'with'] as const;

/** A lab file as far as it could be read. */
export interface LabFile {
  /** Without the values that {@link mistakes} refuses. Null if no recipe can be read. */
  readonly input: RequestInput | null;
  readonly mistakes: readonly Mistake[];
  /** The nearest lab, if this is a file of another program. */
  readonly nearest: RequestInput | null;
  /**
   * The errors of a later check, with the place in the file of those that have a field, e.g. `nodes` or `settings.tls`.
   * @param elsewhere fields whose values are not from the file
   */
  locate(errors: readonly WireError[], elsewhere?: readonly string[]): readonly Mistake[];
}

/**
 * Reads a lab file (`*.quorate.yaml`, YAML 1.2), which has the same options as `quorate deploy`:
 * ```yaml
 * recipe: microovn
 * name: my-lab
 * nodes: 5
 * settings:
 *   demo: true
 * then:
 *   - do: max-voters
 *     with: { value: 5 }
 *   - { do: evacuate, on: node-2 }
 *   - do: add-member
 * ```
 * `then` lists actions of the recipe, and nodes to add and remove, which run one after another once the lab is healthy.
 */
export function readLabFile(text: string): LabFile {
  const yaml = new YamlText(text);
  const other = yaml.find(['recipe']) === undefined ? otherFile(text, yaml) : null;
  const reader = new Reader(yaml);
  if (other !== null) reader.mistakes.push(other.mistake);
  else reader.read();
  return {
    input: typeof reader.input['recipe'] === 'string' ? (reader.input as RequestInput) : null,
    mistakes: reader.mistakes,
    nearest: other?.nearest ?? null,
    locate: (errors, elsewhere = []) => errors.map((one) => locate(yaml, one, elsewhere)),
  };
}

/**
 * Everything that is wrong with a lab file.
 * @param asked what it asks for, if options have changed that, and the fields that they have changed
 */
export function checkLabFile(
  file: LabFile,
  context: RequestContext,
  asked: { readonly input: RequestInput | null; readonly elsewhere: readonly string[] } = { ...file, elsewhere: [] },
): readonly Mistake[] {
  const errors = new AllErrors();
  if (asked.input !== null) errors.of(() => readRequest(asked.input as RequestInput, context), null);
  const found = errors.all.length === 0 ? [] : file.locate(errors.all, asked.elsewhere);
  // What was refused is missing in the input, which can cause errors that only confuse.
  const refused = new Set(file.mistakes.map(({ field }) => partOf(field)));
  return [...file.mistakes, ...found.filter(({ field }) => !refused.has(partOf(field)))];
}

/** The whole action for the fields of one in `then`. */
const partOf = (field = '') => /^then\.\d+/.exec(field)?.[0] ?? field;

function locate(yaml: YamlText, error: Mistake, elsewhere: readonly string[]): Mistake {
  if (error.field === undefined || elsewhere.includes(error.field)) return error;
  const path = error.field.split('.');
  const part = yaml.find(path) ?? yaml.find(['settings', ...path]);
  if (part === undefined || part === null) return error;
  return { ...error, at: error.at === undefined ? yaml.placeOf(part) : yaml.placeWithin(part, error.at) };
}

/** Collects the values of a lab file, and everything that is wrong with them. */
class Reader {
  readonly input: Record<string, unknown> = {};
  readonly mistakes: Mistake[] = [];

  constructor(private readonly yaml: YamlText) {}

  read(): void {
    const { faults, map } = this.yaml;
    this.mistakes.push(...faults.map(({ at, message, fix }) => mistake(at, '', message, fix)));
    if (faults.length > 0) return;
    if (map === null) {
      this.#refuse(null, '', 'The file must consist of `key: value` lines, e.g. `nodes: 3`.');
      return;
    }
    for (const { key, keyNode, value } of this.yaml.entries(map)) this.#set(key, this.#valueOf(key, keyNode, value));
    if (!map.has('recipe')) this.#refuse(null, 'recipe', '"recipe" is missing.');
  }

  #set(key: string, value: unknown): void {
    if (value !== undefined) this.input[key] = value;
  }

  /** Undefined if it was refused. */
  #valueOf(key: string, keyNode: unknown, value: unknown): unknown {
    if (!keys.some((known) => known === key)) return this.#refuseKey(keyNode, key, key, keys, 'a lab file');
    if (key === 'settings') return this.#settings(key, keyNode, value);
    if (key === 'then') return this.#followUps(keyNode, value);
    const plain = this.#scalar(key, keyNode, value);
    if (plain === undefined) return undefined;
    if (key === 'recipe' || key === 'name' || key === 'on') return this.#text(key, value, plain);
    if (key === 'vm') return this.#truth(key, value, truthOf(plain));
    return typeof plain === 'boolean' ? this.#refuse(value, key, `"${key}" must be a number.`) : wholeNumberOr(plain);
  }

  #followUps(keyNode: unknown, value: unknown): unknown {
    if (!isSeq(value)) return this.#refuse(value ?? keyNode, 'then', '"then" must be a list of `- do: ACTION`.');
    return value.items.map((item, index) => this.#followUp(`then.${index}`, item, value));
  }

  /** Also returns something for an action that was refused, so that the ones after it keep their numbers. */
  #followUp(at: string, item: unknown, list: unknown): object {
    const next: Record<string, unknown> = { do: '' };
    if (!isMap(item)) {
      const form = '`do: ACTION`, with `on: NODE` and `with: …` if needed';
      this.#refuse(item ?? list, at, `"${at}" must be ${form}.`);
      return next;
    }
    for (const { key, keyNode, value } of this.yaml.entries(item)) {
      const field = `${at}.${key}`;
      if (!nextKeys.some((known) => known === key)) this.#refuseKey(keyNode, field, key, nextKeys, 'an action');
      else if (key === 'with') next[key] = this.#settings(field, keyNode, value) ?? {};
      else next[key] = this.#text(field, value, this.#scalar(field, keyNode, value)) ?? '';
    }
    if (!item.has('do')) this.#refuse(item, `${at}.do`, `"${at}.do" is missing.`);
    return next;
  }

  #settings(field: string, keyNode: unknown, value: unknown): object | undefined {
    if (!isMap(value))
      return this.#refuse(value ?? keyNode, field, `"${field}" must be a list of \`key: value\` lines.`);
    const read = this.yaml.entries(value).map(({ key, keyNode: name, value: setting }) => {
      return [key, this.#scalar(`${field}.${key}`, name, setting)] as const;
    });
    return Object.fromEntries(read.filter(([, setting]) => setting !== undefined));
  }

  #scalar(field: string, keyNode: unknown, value: unknown): string | number | boolean | undefined {
    if (isCollection(value)) return this.#refuse(value, field, `"${field}" must be one value, not a list or map.`);
    const plain = asTyped(value);
    if (plain === null) return this.#refuse(keyNode, field, `"${field}" has no value.`);
    if (typeof plain === 'string' || typeof plain === 'number' || typeof plain === 'boolean') return plain;
    return this.#refuse(value, field, `"${field}" must be text, a number, true or false.`);
  }

  #text(field: string, node: unknown, value: unknown): string | undefined {
    if (value === undefined || typeof value === 'string') return value;
    return this.#refuse(node, field, `"${field}" must be text.`, 'Put it in quotes.');
  }

  #truth(field: string, node: unknown, word: string): boolean | undefined {
    if (word === 'true' || word === 'false') return word === 'true';
    return this.#refuse(node, field, `"${field}" must be true or false.`);
  }

  #refuseKey(node: unknown, field: string, key: string, known: readonly string[], of: string): undefined {
    const near = didYouMean(key, known);
    const fix = near === null ? `Available keys: ${known.join(', ')}.` : `Did you mean "${near}"?`;
    return this.#refuse(node, field, `"${key}" is not a key of ${of}.`, fix);
  }

  /** @param node where the mistake is; the first line if there is no such part */
  #refuse(node: unknown, field: string, message: string, fix?: string): undefined {
    this.mistakes.push(mistake(this.yaml.placeOf(node), field, message, fix));
    return undefined;
  }
}
