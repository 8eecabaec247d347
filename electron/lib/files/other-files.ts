import { isMap, isSeq } from 'yaml';
import { nodeLimits, type RequestInput } from '../../../shared/model/request.ts';
import { mistake, type Mistake } from './mistakes.ts';
import type { YamlText } from './yaml-text.ts';

/** A file of another program, which people try with Quorate. */
export interface OtherFile {
  /** Says what the file is, and which lab is similar. */
  readonly mistake: Mistake;
  /** The lab that is most similar; null for files that are parts of a lab. */
  readonly nearest: RequestInput | null;
}

/** Recognises files of other programs. Null if it is none of them. */
export function otherFile(text: string, yaml: YamlText): OtherFile | null {
  const count = (path: readonly string[]) => {
    const part = yaml.find(path);
    return isMap(part) || isSeq(part) ? part.items.length : 0;
  };
  const has = (key: string) => yaml.find([key]) !== undefined;
  const known = (key: string, what: string, nodes: number, recipe = similar(text), note = '') =>
    other(yaml.placeOf(yaml.map?.items.find((pair) => String(pair.key) === key)?.key), what, { recipe, nodes }, note);

  if (yaml.map === null) return otherText(text);
  if (has('format') && (has('databases') || has('bootstrap'))) return recipeFile(yaml);
  if (has('topology')) return known('topology', 'a containerlab topology', count(['topology', 'nodes']));
  if (has('services')) return known('services', 'a Compose file', count(['services']));
  if (has('systems') && ['initiator', 'lookup_subnet', 'session_passphrase', 'initiator_address'].some(has))
    return known('systems', 'a MicroCloud preseed', count(['systems']), 'lxd', 'For its networks, deploy `microovn`.');
  return isPreseed(yaml) ? preseed(yaml) : null;
}

/** Whether this has the parts of a preseed for `lxd init` or `incus admin init`. */
export const isPreseed = (yaml: YamlText): boolean =>
  ['cluster', 'storage_pools', 'profiles', 'networks', 'config', 'projects'].some((key) => yaml.map?.has(key)) &&
  !['services', 'topology', 'systems', 'recipe'].some((key) => yaml.map?.has(key));

/** Only for lab files: `quorate validate` and the import read preseeds themselves. */
function preseed(yaml: YamlText): OtherFile {
  const fix =
    'Pass it to a recipe: `quorate deploy lxd --set-file bootstrapPreseed=FILE`, or `joinPreseed=FILE` for the other nodes.';
  return { mistake: mistake(yaml.placeOf(yaml.map), '', 'This is a preseed, not a lab file.', fix), nearest: null };
}

function recipeFile(yaml: YamlText): OtherFile {
  const fix = 'Use its folder instead. There it must be called `recipe.yaml`, and have a `Dockerfile` beside it.';
  return {
    mistake: mistake(yaml.placeOf(yaml.map), '', 'This is a part of a recipe, not a lab file.', fix),
    nearest: null,
  };
}

function otherText(text: string): OtherFile | null {
  const at = (pattern: RegExp) => ({ line: text.slice(0, pattern.exec(text)?.index).split('\n').length, column: 1 });
  const commands = /^(?:sudo )?(?:pcs|crm) (?:resource|property|constraint|cluster|configure)\b/m;
  if (commands.test(text))
    return other(at(commands), 'a list of commands for Pacemaker', { recipe: 'ovn-pacemaker', nodes: 3 });
  const status = /^Server ID: /m;
  if (!status.test(text) || !/^Role: /m.test(text)) return null;
  const servers = text.split('\n').filter((line) => /^ +[0-9a-f]{4} \(/.test(line)).length;
  return other(at(status), 'the output of `cluster/status`', { recipe: 'ovn-raft', nodes: servers });
}

function other(
  at: Mistake['at'] & object,
  what: string,
  nearest: { recipe: string; nodes: number },
  note = '',
): OtherFile {
  const nodes = Math.min(nodeLimits.usual, Math.max(nodeLimits.min, nearest.nodes));
  const fix = `The most similar lab is \`quorate deploy ${nearest.recipe} --nodes ${nodes}\`.${note === '' ? '' : ` ${note}`}`;
  return {
    mistake: mistake(at, '', `This is ${what}, which Quorate does not read.`, fix),
    nearest: { ...nearest, nodes },
  };
}

/** The recipe for the software that a file mentions. MicroOVN is the one with networks, switches and workloads. */
function similar(text: string): string {
  const words: readonly (readonly [RegExp, string])[] = [
    [/pacemaker|corosync|\bpcs\b/i, 'ovn-pacemaker'],
    [/\bincus/i, 'incus'],
    [/\blxd\b/i, 'lxd'],
    [/\bpostgres/i, 'postgres'],
  ];
  return words.find(([word]) => word.test(text))?.[1] ?? 'microovn';
}
