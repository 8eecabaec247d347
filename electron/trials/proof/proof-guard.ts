import { tallyOf } from '../../../shared/verdict/quorum.ts';
import type { Change } from '../../recipes/guard/changes.ts';
import { guard, guardSteps } from '../../recipes/guard/guard.ts';
import type { Consent } from '../../recipes/losses.ts';
import type { Operator, Step } from '../../steps/step.ts';
import type { LabWithRecipe } from '../../runs/read-lab.ts';

/** The guard in front of a proof. Any proof can end with a restore, which starts every server again. @param killed the nodes that it tries */
export function proofGuard(lab: LabWithRecipe, killed: readonly string[], force: boolean): readonly Step[] {
  const changes = (lab.view?.databases ?? []).flatMap((database): readonly Change[] => {
    const { leaders, voting } = tallyOf(database);
    const writers = database.traits.leaderless === true ? voting.slice(0, 1) : leaders;
    const failsOver = database.promotedBy !== undefined && leaders.some((node) => killed.includes(node));
    return [
      ...(failsOver ? [{ does: 'promote', database } as const] : []),
      ...writers.map((node) => ({ does: 'crash', database, node, returnsAsItWas: true }) as const),
    ];
  });
  const copies = lab.recipe.copies?.(lab);
  const consent = consentTo(lab, force);
  return copies === undefined
    ? []
    : guardSteps('guard', { changes, copies, consent }, 'Check that your data survives the kills');
}

/** The part of the guard that writes nothing, for the preview. @throws LabError 'input/invalid' */
export async function refuseUnreplicated(operator: Operator, lab: LabWithRecipe): Promise<void> {
  const changes = (lab.view?.databases ?? []).flatMap((database) =>
    tallyOf(database).leaders.map((node): Change => ({ does: 'crash', database, node, returnsAsItWas: false })),
  );
  await guard(operator, { changes, copies: lab.recipe.copies?.(lab), consent: consentTo(lab, false) });
}

const consentTo = ({ request }: LabWithRecipe, force: boolean): Consent => ({
  force,
  howToForce: `\`quorate prove ${request.name} --force\` in a shell`,
});
