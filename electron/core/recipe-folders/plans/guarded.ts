import { hasVotes, type DatabaseView } from '../../../../shared/model/database.ts';
import { tallyOf } from '../../../../shared/verdict/quorum.ts';
import { beyondCut } from '../../recipes/across-cuts.ts';
import type { Change } from '../../recipes/guard/changes.ts';
import { guardSteps, type GuardStep } from '../../recipes/guard/guard.ts';
import { viewOf } from '../../recipes/lab-objects.ts';
import { consentTo, consentToRemove } from '../../recipes/losses.ts';
import { responds } from '../../recipes/promote-by-hand.ts';
import type { ActionRequest } from '../../recipes/lab.ts';
import type { Step } from '../../steps/step.ts';
import { effectOf, type FileAction, type RecipeFile } from '../format/recipe-file.ts';
import { FolderCopies } from './copies.ts';
import { canStartLose } from './on-disk.ts';
import { isOnlyPrimary, type Removal } from './refusals.ts';

/** The guard in front of an action of the recipe. */
export function actionGuard(file: RecipeFile, action: FileAction, asked: ActionRequest): readonly GuardStep[] {
  const isUnknown = effectOf(file, action) === 'unknown';
  const changes = viewOf(asked).databases.flatMap((database) => changesOf(file, action, asked, database));
  const chosen = action.settings.filter(({ key, default: usual }) => (asked.settings[key] ?? usual) !== usual);
  const settings = Object.fromEntries(chosen.map(({ key, default: usual }) => [key, asked.settings[key] ?? usual]));
  const unsaid = `The recipe does not say what "${action.id}" does to the copies (\`effect\`), so it may promote or replace one. Repair the replication first.`;
  return guardSteps('guard', {
    changes,
    copies: new FolderCopies(file, asked, isUnknown),
    consent: consentTo(action.id, asked, settings),
    ...(isUnknown ? { instead: unsaid } : {}),
  });
}

function changesOf(
  file: RecipeFile,
  action: FileAction,
  asked: ActionRequest,
  database: DatabaseView,
): readonly Change[] {
  const { node, view } = asked;
  const effect = effectOf(file, action);
  const erasing = node === null ? [] : [{ does: 'erase', database, node } as const];
  if (effect === 'replaces node') return erasing;
  if (effect === 'none' || hasVotes(database)) return [];
  if (effect === 'promotes any') return [{ does: 'promote', database }];
  const named =
    node === null ? [] : [{ does: 'promote', database, heir: node, except: beyondCut(view, node) } as const];
  if (effect === 'promotes node') {
    const promoted = file.databases.filter(({ promote }) => promote === action.id);
    return promoted.length === 0 || promoted.some(({ id }) => id === database.id) ? named : [];
  }
  const { leaders } = tallyOf(database);
  // The manager chooses which side is erased.
  const sides = (leaders.length > 1 ? leaders : []).map((one) => ({ does: 'erase', database, node: one }) as const);
  if (effect === 'ends split') return sides;
  // Without a primary, it is more likely the repair than a promotion, unless it admits a loss.
  if (leaders.length === 0 && action.loses === null) return [];
  return [{ does: 'promote', database, afterFaults: true }, ...sides];
}

/** The guard in front of an action that starts the servers of its node that are down. */
export function startGuard(file: RecipeFile, action: string, asked: ActionRequest): readonly Step[] {
  const { node } = asked;
  if (node === null || !canStartLose(file)) return [];
  const changes = viewOf(asked)
    .databases.filter((database) => !hasVotes(database) && !responds(database, node))
    .map((database): Change => ({ does: 'start', database, node }));
  const guarded = { changes, copies: new FolderCopies(file, asked), consent: consentTo(action, asked) };
  return guardSteps('guard-start', guarded, `Check that ${node} starts with its writes`);
}

/** The guard in front of removing or replacing a node, for these of its databases. */
export function removalGuard(file: RecipeFile, lab: Removal, databases: readonly DatabaseView[]): readonly Step[] {
  const { node } = lab;
  const isNew = !viewOf(lab).nodes.some(({ name, unfinished }) => name === node && unfinished !== true);
  const changes = databases.map((database): Change =>
    isOnlyPrimary(database, node) ? { does: 'promote', database } : { does: 'erase', database, node, isNew },
  );
  const consent = consentToRemove(lab);
  return guardSteps(`guard:${node}`, { changes, copies: new FolderCopies(file, lab), consent });
}
