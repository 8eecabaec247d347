import { assertNever } from '../../../../shared/errors.ts';
import { formatList } from '../../../../shared/text/sentences.ts';
import type { Operator, StepOf } from '../../steps/step.ts';
import { procedureStep } from '../commands.ts';
import type { LossConsent } from '../losses.ts';
import { requireConsentForLosses } from './accept.ts';
import type { GuardedChange } from './changes.ts';
import type { ReplicaComparer, DataLoss } from './replica-comparer.ts';
import { findEraseLosses } from './erasing.ts';
import { findPromotionLosses } from './promotion.ts';
import { findStartLosses, findTakeoverLosses } from './starting.ts';
import { findStopLosses } from './stopping.ts';

/** The input of the guard: the planned changes, and whether the user accepts losses. */
export interface GuardRequest {
  readonly changes: readonly GuardedChange[];
  /**
   * The recipe's comparer, which tells whether one replica has the writes of another. Without a comparer, no replica
   * counts as up to date.
   */
  readonly comparer: ReplicaComparer | undefined;
  readonly consent: LossConsent;
  /**
   * A sentence that says how to save the writes, if the recipe has better advice than the guard. It can also be a
   * function that builds the sentence from the changes that would lose data.
   */
  readonly advice?: string | ((lossyChanges: readonly GuardedChange[]) => string | null);
}

/** The comparer for recipes that cannot compare replicas. It reports every pair as possibly different. */
export const fallbackComparer: ReplicaComparer = {
  findMissingWrites: (_operator, { source, survivor }) =>
    Promise.resolve(`It is unknown whether ${survivor} has the writes of ${source}`),
};

/**
 * The guard: the single check for lost writes. It runs before anything changes a primary, or erases or replaces a
 * replica (docs/headline.md).
 * @returns sentences about what the user has agreed to lose, or null if nothing is lost
 * @throws LabError 'input/invalid' if something would be lost without consent
 */
export async function runGuard(
  operator: Operator,
  { changes, comparer, consent, advice: recipeAdvice }: GuardRequest,
): Promise<string | null> {
  const losses: DataLoss[] = [];
  const lossyChanges: GuardedChange[] = [];
  for (const change of changes) {
    const changeLosses = await findLosses(operator, change, comparer ?? fallbackComparer);
    losses.push(...changeLosses);
    if (changeLosses.length > 0) lossyChanges.push(change);
  }
  const advice = typeof recipeAdvice === 'function' ? recipeAdvice(lossyChanges) : recipeAdvice;
  return requireConsentForLosses(losses, consent, advice ?? null);
}

/** A step in which the guard runs. */
export type GuardStep = StepOf<'procedure'>;

/** Wraps {@link runGuard} in a step of a plan. Returns no step if there are no changes. */
export function buildGuardSteps(
  id: string,
  request: GuardRequest,
  title = buildStepTitle(request.changes),
): readonly GuardStep[] {
  if (request.changes.length === 0) return [];
  return [procedureStep(id, title, async (operator) => (await runGuard(operator, request)) ?? 'No write is at risk.')];
}

/**
 * Returns the title of the guard step. It names the successor, which is the node that is promoted or whose data
 * replaces another's. If no change has a successor, it names the nodes whose data is at risk.
 */
function buildStepTitle(changes: readonly GuardedChange[]): string {
  // Undefined stands for a successor that has not been chosen yet.
  const successors = changes.flatMap((change) => {
    if (change.kind === 'promote') return [change.candidate];
    return change.kind === 'replace' ? [change.survivor] : [];
  });
  const [firstSuccessor, secondSuccessor] = new Set(successors);
  const hasOneKnownSuccessor = firstSuccessor !== undefined && secondSuccessor === undefined;
  const subject = hasOneKnownSuccessor ? firstSuccessor : 'each successor';
  if (successors.length > 0) return `Check that ${subject} has every write`;
  const affectedNodes = new Set(changes.flatMap((change) => ('node' in change ? change.node : [])));
  return `Check what only ${formatList([...affectedNodes])} has`;
}

/** Turns the result of an optional method of the comparer into a list of one loss or none. */
const toLossList = (loss: DataLoss | null | undefined): readonly DataLoss[] => (loss == null ? [] : [loss]);

/** Returns the data that one change would lose. */
async function findLosses(
  operator: Operator,
  change: GuardedChange,
  comparer: ReplicaComparer,
): Promise<readonly DataLoss[]> {
  switch (change.kind) {
    case 'promote':
      return findPromotionLosses(operator, change, comparer);
    case 'erase':
      return findEraseLosses(operator, change, comparer);
    case 'start':
      return findStartLosses(operator, change, comparer);
    // This change heals the cut links of a node, after which a failover manager could promote that node.
    case 'reunite':
      return findTakeoverLosses(operator, change, comparer);
    case 'stop':
      return findStopLosses(operator, change, comparer);
    case 'demote':
      return toLossList(await comparer.findUnreplicatedData?.(operator, change.database, change.node));
    case 'remove':
      return toLossList(await comparer.findNodeLocalData?.(operator, change.node));
    case 'crash': {
      const { database, node, restartsInOldRole } = change;
      const unreplicated = await comparer.findUnreplicatedData?.(operator, database, node);
      // A server that restarts in its old role also loses the data that it only had in memory.
      const unsaved = restartsInOldRole ? await comparer.findUnsavedData?.(operator, database, node) : null;
      return [...toLossList(unreplicated), ...toLossList(unsaved)];
    }
    case 'replace': {
      const missingWrites = await comparer.findMissingWrites(operator, change);
      return missingWrites === null
        ? []
        : [{ description: missingWrites, advice: `Save them on ${change.source} first.` }];
    }
    default:
      return assertNever(change);
  }
}
