import type { ValidationFindings } from '../../../lib/files/shape/findings.ts';
import type { FileDatabase, RecipeFile } from './recipe-file.ts';
import type { YamlPath } from '../../../lib/files/shape/tree.ts';
import { createReferenceChecker } from './references.ts';

const keysOnlyForKind = {
  majority: ['leaderless', 'forwardsWrites', 'withoutQuorum', 'stored'],
  primary: ['promotedBy', 'promote', 'holdWrites', 'releaseWrites', 'unreplicated', 'onDisk', 'empty', 'givenUp'],
} as const;

/**
 * Checks that a database's service exists, and that the database only has the keys of its kind. The kind `majority`
 * elects its leader, and the kind `primary` has a primary that somebody must promote.
 */
export function checkDatabase(database: FileDatabase, recipe: RecipeFile, findings: ValidationFindings): void {
  const { id, kind, service } = database;
  const pathOf = (...keys: YamlPath) => ['databases', id, ...keys];
  const checkReference = createReferenceChecker(recipe, findings);
  checkReference(pathOf('service'), service, 'service');
  if (!findings.isValueValid(pathOf('kind'))) return;
  const otherKind = kind === 'majority' ? 'primary' : 'majority';
  const isSet = (key: keyof FileDatabase) => database[key] !== null && database[key] !== false;
  for (const key of keysOnlyForKind[otherKind].filter(isSet))
    findings.refuse(pathOf(key), [
      `\`${key}\` is only for databases of the kind \`${otherKind}\`.`,
      'Remove it, or change `kind`.',
    ]);
  if (kind === 'majority') return;
  checkPromotion(database, recipe, findings);
  checkWriteHold(database, findings);
}

/**
 * Checks how a standby is promoted, which can be in one of two ways:
 * - `promotedBy`: by a failover manager. Its `needs` names the database whose quorum the manager depends on.
 * - `promote`: by a person. It names the action that does so, which must apply to a node.
 */
function checkPromotion(
  { id, promotedBy, promote }: FileDatabase,
  recipe: RecipeFile,
  findings: ValidationFindings,
): void {
  const { databases, actions } = recipe;
  const pathOf = (...keys: YamlPath) => ['databases', id, ...keys];
  const checkReference = createReferenceChecker(recipe, findings);
  const neededDatabaseId = promotedBy?.needs ?? null;
  checkReference(pathOf('promotedBy', 'needs'), neededDatabaseId, 'database');
  if (databases.some((other) => other.id === neededDatabaseId && other.kind === 'primary'))
    findings.refuse(pathOf('promotedBy', 'needs'), [
      `"${neededDatabaseId}" has no quorum that a promotion could need.`,
      'Name a database of the kind `majority`.',
    ]);
  checkReference(pathOf('promote'), promote, 'action');
  if (promote !== null && promotedBy !== null)
    findings.refuse(pathOf('promote'), [
      '`promote` is for databases that a person promotes, but this one has `promotedBy`.',
      'Remove one of them.',
    ]);
  const promotesWithLabAction = actions.some(
    (action) => action.id === promote && action.on === 'lab' && findings.isValueValid(['actions', promote, 'on']),
  );
  if (promotesWithLabAction)
    findings.refuse(pathOf('promote'), [
      `The action "${promote}" has no node that it could promote.`,
      'Give it `on: node`.',
    ]);
}

/**
 * Checks that `holdWrites` and `releaseWrites`, the scripts that suspend and resume writes on an old primary, are only
 * used together, and only with `promote`.
 */
function checkWriteHold(database: FileDatabase, findings: ValidationFindings): void {
  const keys = ['holdWrites', 'releaseWrites', 'promote'] as const;
  const givenKey = (['holdWrites', 'releaseWrites'] as const).find((key) => database[key] !== null);
  const missingKey = keys.find((key) => database[key] === null);
  if (givenKey === undefined || missingKey === undefined) return;
  findings.refuse(
    ['databases', database.id, givenKey],
    [`\`${givenKey}\` needs \`${missingKey}\`.`, 'Add that key, or remove this one.'],
  );
}
