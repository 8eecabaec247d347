import { assertNever } from '../../../../shared/errors.ts';
import { listed } from '../../../../shared/text/sentences.ts';
import type { Operator, StepOf } from '../../steps/step.ts';
import { procedureStep } from '../commands.ts';
import type { Consent } from '../losses.ts';
import { acceptLosses } from './accept.ts';
import type { Change } from './changes.ts';
import type { Copies, Loss } from './copies.ts';
import { lossesOfErasing } from './erasing.ts';
import { lossesOfPromotion } from './promotion.ts';
import { lossesOfStart, lossesOfTakeover } from './starting.ts';
import { lossesOfStop } from './stopping.ts';

/** The input of the guard: the planned changes, and whether the user accepts losses. */
export interface Guarded {
  readonly changes: readonly Change[];
  /** The recipe's comparer. If there is none, no replica counts as up to date. */
  readonly copies: Copies | undefined;
  readonly consent: Consent;
  /**
   * A sentence that says how to keep the writes, if the recipe has better advice than the guard. A function gets the
   * changes that would lose data.
   */
  readonly instead?: string | ((losing: readonly Change[]) => string | null);
}

/** The comparer for recipes that cannot compare replicas. It reports every pair as possibly different. */
export const uncompared: Copies = {
  lacks: (_operator, { source, keeper }) =>
    Promise.resolve(`It is unknown whether ${keeper} has the writes of ${source}`),
};

/**
 * The guard: the single check for lost writes that runs before anything changes a primary, or erases or replaces a
 * replica (docs/headline.md).
 * @returns the sentences about what is lost by force, or null if nothing is
 * @throws LabError 'input/invalid' if something would be lost without consent
 */
export async function guard(
  operator: Operator,
  { changes, copies, consent, instead }: Guarded,
): Promise<string | null> {
  const losses: Loss[] = [];
  const losing: Change[] = [];
  for (const change of changes) {
    const changeLosses = await findLosses(operator, change, copies ?? uncompared);
    losses.push(...changeLosses);
    if (changeLosses.length > 0) losing.push(change);
  }
  return acceptLosses(losses, consent, (typeof instead === 'function' ? instead(losing) : instead) ?? null);
}

/** A step in which the guard runs. */
export type GuardStep = StepOf<'procedure'>;

/** Wraps {@link runGuard} in a step of a plan. Returns no step if there are no changes. */
export function guardSteps(
  id: string,
  request: Guarded,
  title = buildStepTitle(request.changes),
): readonly GuardStep[] {
  if (request.changes.length === 0) return [];
  return [procedureStep(id, title, async (operator) => (await guard(operator, request)) ?? 'No write is at risk.')];
}

function buildStepTitle(changes: readonly Change[]): string {
  const candidates = changes.flatMap((one) =>
    one.does === 'promote' ? [one.heir] : one.does === 'replace' ? [one.keeper] : [],
  );
  const [candidate, another] = new Set(candidates);
  if (candidates.length > 0)
    return `Check that ${candidate === undefined || another !== undefined ? 'each successor' : candidate} has every write`;
  return `Check what only ${listed([...new Set(changes.flatMap((one) => ('node' in one ? one.node : [])))])} has`;
}

async function findLosses(operator: Operator, change: Change, comparer: Copies): Promise<readonly Loss[]> {
  switch (change.does) {
    case 'promote':
      return lossesOfPromotion(operator, change, comparer);
    case 'erase':
      return lossesOfErasing(operator, change, comparer);
    case 'start':
      return lossesOfStart(operator, change, comparer);
    case 'reunite':
      return lossesOfTakeover(operator, change, comparer);
    case 'stop':
      return lossesOfStop(operator, change, comparer);
    case 'demote':
      return [(await comparer.unreplicated?.(operator, change.database, change.node)) ?? []].flat();
    case 'remove':
      return [(await comparer.stored?.(operator, change.node)) ?? []].flat();
    case 'crash': {
      const { database, node, returnsAsItWas } = change;
      const unreplicated = await comparer.unreplicated?.(operator, database, node);
      const unsaved = returnsAsItWas ? await comparer.unsaved?.(operator, database, node) : null;
      return [unreplicated ?? [], unsaved ?? []].flat();
    }
    case 'replace': {
      const missingWrites = await comparer.lacks(operator, change);
      return missingWrites === null ? [] : [{ what: missingWrites, instead: `Save them on ${change.source} first.` }];
    }
    default:
      return assertNever(change);
  }
}
