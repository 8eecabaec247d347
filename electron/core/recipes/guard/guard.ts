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

/** What the guard is asked. */
export interface Guarded {
  readonly changes: readonly Change[];
  /** Without them, copies cannot be compared, so none counts as current. */
  readonly copies: Copies | undefined;
  readonly consent: Consent;
  /**
   * A sentence that says how to keep the writes, if the product knows a better way than the guard. A function gets the
   * changes that lose any.
   */
  readonly instead?: string | ((losing: readonly Change[]) => string | null);
}

/** Copies that cannot be compared, so that none counts as current. */
export const uncompared: Copies = {
  lacks: (_operator, { source, keeper }) =>
    Promise.resolve(`It is unknown whether ${keeper} has the writes of ${source}`),
};

/**
 * The one check before anything changes a primary, or erases or replaces a copy (docs/headline.md).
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
    const own = await lossesOf(operator, change, copies ?? uncompared);
    losses.push(...own);
    if (own.length > 0) losing.push(change);
  }
  return acceptLosses(losses, consent, (typeof instead === 'function' ? instead(losing) : instead) ?? null);
}

/** A step in which the guard runs. */
export type GuardStep = StepOf<'procedure'>;

/** {@link guard} as a step of a plan. None if there are no changes. */
export function guardSteps(id: string, guarded: Guarded, title = titleOf(guarded.changes)): readonly GuardStep[] {
  if (guarded.changes.length === 0) return [];
  return [procedureStep(id, title, async (operator) => (await guard(operator, guarded)) ?? 'No write is at risk.')];
}

function titleOf(changes: readonly Change[]): string {
  const heirs = changes.flatMap((one) =>
    one.does === 'promote' ? [one.heir] : one.does === 'replace' ? [one.keeper] : [],
  );
  const [heir, another] = new Set(heirs);
  if (heirs.length > 0)
    return `Check that ${heir === undefined || another !== undefined ? 'each successor' : heir} has every write`;
  return `Check what only ${listed([...new Set(changes.flatMap((one) => ('node' in one ? one.node : [])))])} has`;
}

async function lossesOf(operator: Operator, change: Change, copies: Copies): Promise<readonly Loss[]> {
  switch (change.does) {
    case 'promote':
      return lossesOfPromotion(operator, change, copies);
    case 'erase':
      return lossesOfErasing(operator, change, copies);
    case 'start':
      return lossesOfStart(operator, change, copies);
    case 'reunite':
      return lossesOfTakeover(operator, change, copies);
    case 'stop':
      return lossesOfStop(operator, change, copies);
    case 'demote':
      return [(await copies.unreplicated?.(operator, change.database, change.node)) ?? []].flat();
    case 'remove':
      return [(await copies.stored?.(operator, change.node)) ?? []].flat();
    case 'crash': {
      const { database, node, returnsAsItWas } = change;
      const unreplicated = await copies.unreplicated?.(operator, database, node);
      const unsaved = returnsAsItWas ? await copies.unsaved?.(operator, database, node) : null;
      return [unreplicated ?? [], unsaved ?? []].flat();
    }
    case 'replace': {
      const what = await copies.lacks(operator, change);
      return what === null ? [] : [{ what, instead: `Save them on ${change.source} first.` }];
    }
    default:
      return assertNever(change);
  }
}
