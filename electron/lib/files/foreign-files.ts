import { isMap, isSeq } from 'yaml';
import { nodeLimits, type RequestInput } from '../../../shared/model/request.ts';
import { createValidationError, type ValidationError } from './validation-errors.ts';
import type { YamlText } from './yaml-text.ts';

/** The `field` of a validation error that is about the whole file. */
const wholeFile = '';

/** A file that is not a lab file, but that people try to deploy with Quorate, such as a Compose file. */
export interface ForeignFile {
  /** The error that says what the file is, and which lab is similar. */
  readonly error: ValidationError;
  /** The most similar lab; null for a file that describes only a part of a lab. */
  readonly closestLab: RequestInput | null;
}

/**
 * Recognises files that were passed as a lab file but belong to something else (containerlab, Compose, preseeds, a
 * `recipe.yaml`), so that the error can say what to do instead. Null if it is none of them.
 */
export function recogniseForeignFile(text: string, yaml: YamlText): ForeignFile | null {
  const countEntries = (path: readonly string[]) => {
    const collection = yaml.find(path);
    return isMap(collection) || isSeq(collection) ? collection.items.length : 0;
  };
  const hasTopLevelKey = (key: string) => yaml.find([key]) !== undefined;
  const getKeyPosition = (key: string) =>
    yaml.getPosition(yaml.map?.items.find((pair) => String(pair.key) === key)?.key);

  if (yaml.map === null) return recogniseForeignText(text);
  if (hasTopLevelKey('format') && (hasTopLevelKey('databases') || hasTopLevelKey('bootstrap')))
    return describeRecipeFile(yaml);
  if (hasTopLevelKey('topology'))
    return describeForeignFile(getKeyPosition('topology'), 'a containerlab topology', {
      recipe: guessRecipe(text),
      nodes: countEntries(['topology', 'nodes']),
    });
  if (hasTopLevelKey('services'))
    return describeForeignFile(getKeyPosition('services'), 'a Compose file', {
      recipe: guessRecipe(text),
      nodes: countEntries(['services']),
    });
  const isMicroCloudPreseed =
    hasTopLevelKey('systems') &&
    ['initiator', 'lookup_subnet', 'session_passphrase', 'initiator_address'].some(hasTopLevelKey);
  if (isMicroCloudPreseed)
    return describeForeignFile(
      getKeyPosition('systems'),
      'a MicroCloud preseed',
      { recipe: 'lxd', nodes: countEntries(['systems']) },
      'For its networks, deploy `microovn`.',
    );
  return isPreseed(yaml) ? describePreseed(yaml) : null;
}

/** Whether a YAML file has the keys of a preseed for `lxd init` or `incus admin init`. */
export const isPreseed = (yaml: YamlText): boolean =>
  ['cluster', 'storage_pools', 'profiles', 'networks', 'config', 'projects'].some((key) => yaml.map?.has(key)) &&
  !['services', 'topology', 'systems', 'recipe'].some((key) => yaml.map?.has(key));

/**
 * Builds the error for a preseed that is passed as a lab file. `quorate validate` and the import do not use it, because
 * they can read preseeds.
 */
function describePreseed(yaml: YamlText): ForeignFile {
  const fix =
    'Pass it to a recipe: `quorate deploy lxd --set-file bootstrapPreseed=FILE`, or `joinPreseed=FILE` for the other nodes.';
  return {
    error: createValidationError(yaml.getPosition(yaml.map), wholeFile, 'This is a preseed, not a lab file.', fix),
    closestLab: null,
  };
}

function describeRecipeFile(yaml: YamlText): ForeignFile {
  const fix = 'Use its folder instead. There it must be called `recipe.yaml`, and have a `Dockerfile` beside it.';
  return {
    error: createValidationError(
      yaml.getPosition(yaml.map),
      wholeFile,
      'This is a part of a recipe, not a lab file.',
      fix,
    ),
    closestLab: null,
  };
}

/** Recognises texts that are not a YAML map: commands for Pacemaker, and the Raft status that OVSDB prints. */
function recogniseForeignText(text: string): ForeignFile | null {
  const findPosition = (pattern: RegExp) => ({
    line: text.slice(0, pattern.exec(text)?.index).split('\n').length,
    column: 1,
  });
  const pacemakerCommandPattern = /^(?:sudo )?(?:pcs|crm) (?:resource|property|constraint|cluster|configure)\b/m;
  if (pacemakerCommandPattern.test(text))
    return describeForeignFile(findPosition(pacemakerCommandPattern), 'a list of commands for Pacemaker', {
      recipe: 'ovn-pacemaker',
      nodes: 3,
    });
  const raftStatusPattern = /^Server ID: /m;
  if (!raftStatusPattern.test(text) || !/^Role: /m.test(text)) return null;
  // Each server has a line that begins with its id, such as `    1a2b (1a2b at tcp:…`.
  const serverCount = text.split('\n').filter((line) => /^ +[0-9a-f]{4} \(/.test(line)).length;
  return describeForeignFile(findPosition(raftStatusPattern), 'the output of `cluster/status`', {
    recipe: 'ovn-raft',
    nodes: serverCount,
  });
}

/**
 * Builds the error that names the kind of file and suggests the most similar lab. That lab's node count is clamped to
 * what most recipes allow.
 */
function describeForeignFile(
  position: ValidationError['at'] & object,
  fileDescription: string,
  closestLab: { recipe: string; nodes: number },
  extraAdvice = '',
): ForeignFile {
  const nodes = Math.min(nodeLimits.usualMax, Math.max(nodeLimits.min, closestLab.nodes));
  const fix = `The most similar lab is \`quorate deploy ${closestLab.recipe} --nodes ${nodes}\`.${extraAdvice === '' ? '' : ` ${extraAdvice}`}`;
  return {
    error: createValidationError(position, wholeFile, `This is ${fileDescription}, which Quorate does not read.`, fix),
    closestLab: { ...closestLab, nodes },
  };
}

/**
 * Returns the recipe for the software that a file mentions. The default is MicroOVN, which has networks, switches and
 * workloads.
 */
function guessRecipe(text: string): string {
  const recipeByPattern: readonly (readonly [RegExp, string])[] = [
    [/pacemaker|corosync|\bpcs\b/i, 'ovn-pacemaker'],
    [/\bincus/i, 'incus'],
    [/\blxd\b/i, 'lxd'],
    [/\bpostgres/i, 'postgres'],
  ];
  return recipeByPattern.find(([pattern]) => pattern.test(text))?.[1] ?? 'microovn';
}
