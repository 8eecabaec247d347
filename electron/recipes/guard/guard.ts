import { assertNever } from '../../../shared/errors.ts';
import { listed } from '../../../shared/text/sentences.ts';
import type { Operator, Step } from '../../steps/step.ts';
import { procedureStep } from '../commands.ts';
import { acceptLosses, type Consent } from '../losses.ts';
import type { Change } from './changes.ts';
import type { Copies, Loss } from './copies.ts';
import { lossesOfErasing } from './erasing.ts';
import { lossesOfPromotion } from './promotion.ts';

/** What the guard is asked. */
export interface Guarded {
  readonly changes: readonly Change[];
  /** Without them, copies cannot be compared, so none counts as current. */
  readonly copies: Copies | undefined;
  readonly consent: Consent;
  /** A sentence that says how to keep the writes, if the product knows a better way than the guard. */
  readonly instead?: string;
}

const uncompared: Copies = {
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
  for (const change of changes) losses.push(...(await lossesOf(operator, change, copies ?? uncompared)));
  const ways = instead ?? [...new Set(losses.map((loss) => loss.instead))].join(' ');
  return acceptLosses([...new Set(losses.map(({ what }) => what))], consent, ways);
}

/** {@link guard} as a step of a plan. None if there are no changes. */
export function guardSteps(id: string, guarded: Guarded, title = titleOf(guarded.changes)): readonly Step[] {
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
