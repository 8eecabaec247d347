import { parseAmount } from '../../../shared/amounts/parse-amount.ts';
import { LabError } from '../../../shared/errors.ts';
import type { RecipeInfo } from '../../../shared/model/recipe.ts';
import { getNodeLimits, type RequestInput, type Setting } from '../../../shared/model/request.ts';
import { findRole, isNumberedNodeName } from '../../../shared/model/role-words.ts';
import { plural } from '../../../shared/text/sentences.ts';
import { truncateUserInput } from './read-settings.ts';
import { noZone } from '../../../shared/model/zone-layout.ts';
import { memberActions, pickRequestedZone } from '../../../shared/model/member-actions.ts';

type ZoneRules = Pick<RecipeInfo, 'title' | 'databases' | 'maxNodes' | 'auxiliaryConsole'>;
type ZoneSize = readonly [name: string, size: Setting | undefined];

const maxZoneNameLength = 32;
const syntaxFix = 'Give each zone its number of nodes, e.g. `east=2,west=1`.';

const createZonesError = (message: string, fix: string) =>
  new LabError('input/invalid', message, { field: 'zones', fix });

/**
 * Parses the zones of a deploy request into the zone of each node. The input either gives the size of each zone
 * (`east=2,west=1`, or a map), or names the zone of each node (`east,west,east`, or a list).
 * @throws LabError 'input/invalid' with the field `zones`
 */
export function readZones(input: NonNullable<RequestInput['zones']>, recipe: ZoneRules): readonly string[] {
  const entries = listEntries(input);
  if (entries.every(isBlank)) throw createZonesError('No zone is named.', syntaxFix);
  // An entry can stand for a node, so skipping a blank one would change the size of the lab.
  const blankIndex = entries.findIndex(isBlank);
  if (blankIndex >= 0)
    throw createZonesError(
      `Entry ${blankIndex + 1} of the zones has no name.`,
      `Name the zone, or remove the entry. For a node in no zone, write \`${noZone}\`.`,
    );
  const names = entries.map(([name]) => requireZoneName(name, recipe, 'zones'));
  const { max } = getNodeLimits(recipe);
  const zones = entries.every(([, size]) => size === undefined) ? names : expandSizes(entries, max);
  if (zones.length <= max) return zones;
  throw createZonesError(
    `The zones have ${zones.length} nodes, but ${recipe.title} can have at most ${max}.`,
    'Use fewer or smaller zones.',
  );
}

const isBlank = ([name, size]: ZoneSize) => name === '' && size === undefined;

function listEntries(input: NonNullable<RequestInput['zones']>): readonly ZoneSize[] {
  if (Array.isArray(input)) return input.map((name: string) => [name, undefined]);
  if (typeof input !== 'string') return Object.entries(input);
  // After sizes, a final comma cannot stand for another node.
  return (input.includes('=') ? input.trimEnd().replace(/,$/, '') : input).split(',').map((entry) => {
    const [name = '', ...size] = entry.split('=');
    return [name.trim(), size.length === 0 ? undefined : size.join('=').trim()];
  });
}

function expandSizes(entries: readonly ZoneSize[], max: number): readonly string[] {
  return entries.flatMap(([name, size = ''], index) => {
    if (entries.findIndex(([other]) => other === name) < index)
      throw createZonesError(`The zone ${name} is named twice.`, 'Name it once, with all its nodes.');
    if (size === '') throw createZonesError(`The zone ${name} has no number of nodes.`, syntaxFix);
    const parsed = parseAmount(size, { unit: '', min: 1, max });
    if ('value' in parsed) return Array.from({ length: parsed.value }, () => name);
    throw createZonesError(
      `The zone ${name} must have 1 to ${max} nodes, not "${truncateUserInput(String(size))}".`,
      syntaxFix,
    );
  });
}

/** Lists the zones that a lab has once its deploy and its follow-ups have run. A zone can appear several times. */
export function listRequestedZones({
  zones = [],
  then = [],
}: Pick<RequestInput, 'then'> & { readonly zones?: readonly string[] | undefined }): readonly string[] {
  const additions = then.filter((action) => action.do === memberActions.add.id);
  return [...zones, ...additions.flatMap((action) => pickRequestedZone(action.with).zone ?? [])].filter(
    (zone) => zone !== noZone,
  );
}

/** Refuses zones that do not add up to the requested number of nodes. @throws LabError 'input/invalid' */
export function assertZonesMatchNodes({ length }: readonly string[], nodeCount: number): void {
  if (length === nodeCount) return;
  throw createZonesError(
    `The zones have ${length} ${plural(length, 'node', 'nodes')}, but \`nodes\` is ${nodeCount}.`,
    'Leave out the number of nodes, or change the zones.',
  );
}

/**
 * Returns the name of a zone if it is valid. Commands take zones in the place of nodes, so it must not be a word that
 * already selects nodes.
 * @throws LabError 'input/invalid' with this field
 */
export function requireZoneName(name: string, recipe: ZoneRules, field: string): string {
  const reason = describeInvalidZoneName(name, recipe);
  if (reason === null) return name;
  throw new LabError('input/invalid', `"${truncateUserInput(name)}" is not a valid zone name: ${reason}.`, {
    field,
    fix: field === 'zones' ? 'Write the zones like `east=2,west=1`.' : 'Use a name such as `east` or `rack-1`.',
  });
}

function describeInvalidZoneName(name: string, { databases, auxiliaryConsole = {} }: ZoneRules): string | null {
  if (!/^[A-Za-z]/.test(name)) return 'it must begin with a letter';
  if (!/^[\w.-]+$/.test(name)) return 'use only letters, digits, dots, hyphens and underscores';
  if (name.length > maxZoneNameLength) return `it has more than ${maxZoneNameLength} characters`;
  if (isNumberedNodeName(name) || Object.hasOwn(auxiliaryConsole, name)) return 'it is the name of a node';
  if (name === 'all') return 'it stands for all nodes';
  return findRole(name, databases) === undefined ? null : 'it is the name of a role';
}
