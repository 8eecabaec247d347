import { hasElections } from '../../../../shared/model/replication.ts';
import type { DatabaseView } from '../../../../shared/model/database.ts';
import { getTally } from '../../../../shared/verdict/quorum.ts';
import { listNodesBeyondCut } from '../../recipes/across-cuts.ts';
import type { GuardedChange } from '../../recipes/guard/changes.ts';
import { buildGuardSteps, type GuardStep } from '../../recipes/guard/guard.ts';
import { requireView } from '../../recipes/lab-objects.ts';
import { getActionConsent, getRemovalConsent } from '../../recipes/losses.ts';
import { respondsWithRole } from '../../recipes/manual-promotion.ts';
import type { ActionRequest } from '../../recipes/lab.ts';
import type { Step } from '../../steps/step.ts';
import { getActionEffect, type FileAction, type RecipeFile } from '../format/recipe-file.ts';
import { FolderReplicaComparer } from './replica-comparer.ts';
import { getWriteHold } from './hold-writes.ts';
import { canStartLoseWrites } from './on-disk.ts';
import { isOnlyPrimary, type MemberRemoval } from './refusals.ts';

/**
 * Builds the steps that check an action of a recipe folder for data loss before it runs. The guard gets the changes
 * that the action makes (promote, erase or start a replica), and a comparer that finds out which writes each replica
 * has.
 */
export function buildActionGuard(file: RecipeFile, action: FileAction, request: ActionRequest): readonly GuardStep[] {
  const isEffectUnknown = getActionEffect(file, action) === 'unknown';
  const changes = requireView(request).databases.flatMap((database) => listChanges(file, action, request, database));
  const changedSettings = action.settings.filter(
    ({ key, default: defaultValue }) => (request.settings[key] ?? defaultValue) !== defaultValue,
  );
  const settings = Object.fromEntries(
    changedSettings.map(({ key, default: defaultValue }) => [key, request.settings[key] ?? defaultValue]),
  );
  const unknownEffectAdvice = `The recipe does not say what "${action.id}" does to the copies (\`effect\`), so it may promote or replace one. Repair the replication first.`;
  const heldNode = action.repairs === 'old primary' && getWriteHold(file) !== undefined ? request.node : null;
  return buildGuardSteps('guard', {
    changes,
    comparer: new FolderReplicaComparer(file, request, { trustsReplicatingFollower: isEffectUnknown, heldNode }),
    // A refusal quotes this action, with these settings, as the command to repeat with `force`.
    consent: getActionConsent(action.id, request, settings),
    ...(isEffectUnknown ? { advice: unknownEffectAdvice } : {}),
  });
}

/**
 * Translates an action's effect into the changes to one database that the guard has to check:
 * - `none`: nothing.
 * - `replaces node`: the replica on the action's node is erased. Only this effect concerns databases with elections.
 * - `promotes node`: the action's node becomes the primary.
 * - `promotes any`: the product chooses a new primary.
 * - `ends split`: the failover manager erases one side of a split brain.
 * - `unknown`: the recipe does not say, so the action may promote any node or end a split brain.
 */
function listChanges(
  file: RecipeFile,
  action: FileAction,
  request: ActionRequest,
  database: DatabaseView,
): readonly GuardedChange[] {
  const { node, view } = request;
  const effect = getActionEffect(file, action);
  if (effect === 'replaces node') return node === null ? [] : [{ kind: 'erase', database, node }];
  if (effect === 'none' || hasElections(database)) return [];
  if (effect === 'promotes any') return [{ kind: 'promote', database }];
  if (effect === 'promotes node') {
    if (node === null || !isPromotedByAction(file, action, database)) return [];
    // Nodes on the other side of a partition keep their replicas and roles, so the promotion cannot erase their writes.
    return [{ kind: 'promote', database, candidate: node, exceptNodes: listNodesBeyondCut(view, node) }];
  }
  if (effect === 'ends split') return listSplitErasures(database);
  // The effect is unknown. Without a primary the action is more likely a repair than a promotion, unless it declares
  // that it loses data.
  const hasPrimary = getTally(database).leaders.length > 0;
  const declaresDataLoss = action.loses !== null;
  if (!hasPrimary && !declaresDataLoss) return [];
  // `followsOtherFaults` assumes the worst: the newest standby may be gone by then, so every standby must be up to
  // date.
  return [{ kind: 'promote', database, followsOtherFaults: true }, ...listSplitErasures(database)];
}

/**
 * Whether an action that promotes its node does so in this database. If some databases name the action in their key
 * `promote`, it affects only those. Otherwise it affects all.
 */
function isPromotedByAction(file: RecipeFile, action: FileAction, database: DatabaseView): boolean {
  const promotedDatabases = file.databases.filter(({ promote }) => promote === action.id);
  return promotedDatabases.length === 0 || promotedDatabases.some(({ id }) => id === database.id);
}

/** In a split brain, lists the erasure of each primary, since the failover manager may choose either side. */
function listSplitErasures(database: DatabaseView): readonly GuardedChange[] {
  const { leaders } = getTally(database);
  return leaders.length > 1 ? leaders.map((node): GuardedChange => ({ kind: 'erase', database, node })) : [];
}

/** Builds the steps that check for data loss before an action starts those servers of its node that are down. */
export function buildStartGuard(file: RecipeFile, actionId: string, request: ActionRequest): readonly Step[] {
  const { node } = request;
  if (node === null || !canStartLoseWrites(file)) return [];
  // Only primary/standby databases are at risk, and only if the node's server does not already respond.
  const changes = requireView(request)
    .databases.filter((database) => !hasElections(database) && !respondsWithRole(database, node))
    .map((database): GuardedChange => ({ kind: 'start', database, node }));
  const guardInput = {
    changes,
    comparer: new FolderReplicaComparer(file, request),
    consent: getActionConsent(actionId, request),
  };
  return buildGuardSteps('guard-start', guardInput, `Check that ${node} starts with its writes`);
}

/**
 * Builds the steps that check these databases for data loss before a node is removed or replaced. Removing the only
 * primary counts as a promotion of another node, and removing any other node as erasing its replica.
 */
export function buildRemovalGuard(
  file: RecipeFile,
  removal: MemberRemoval,
  databases: readonly DatabaseView[],
): readonly Step[] {
  const { node } = removal;
  // A node that has not finished its setup has never been a full member.
  const hasFinishedSetup = requireView(removal).nodes.some(
    ({ name, unfinished }) => name === node && unfinished !== true,
  );
  const changes = databases.map((database): GuardedChange =>
    isOnlyPrimary(database, node)
      ? { kind: 'promote', database }
      : { kind: 'erase', database, node, wasNeverMember: !hasFinishedSetup },
  );
  const consent = getRemovalConsent(removal);
  return buildGuardSteps(`guard:${node}`, { changes, comparer: new FolderReplicaComparer(file, removal), consent });
}
