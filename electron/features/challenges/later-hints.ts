import type { TestedLab } from '../trials/scripted/tested-lab.ts';
import { SimulatedUser } from '../trials/scripted/simulated-user.ts';
import { addHintsFromWarning, listRepairCommands, findTroubleWarnings } from './diagnose.ts';
import type { ChallengeSetUp } from './record.ts';
import type { ChallengeRecipe } from './challenge-recipe.ts';

/** The minimum wait for a warning, even if its deadline has passed, e.g. because the machine has slept. */
const minWaitMs = 10_000;

/**
 * Waits for the warning of a challenge's most recently staged trouble, and returns the set-up with the hints from it.
 * @param isStillNeeded returns false once another process has done this, or the challenge is gone
 * @returns null if the warning did not appear
 */
export async function awaitWarningHints(
  subject: ChallengeRecipe,
  lab: TestedLab,
  setUp: ChallengeSetUp,
  isStillNeeded: () => boolean,
): Promise<ChallengeSetUp | null> {
  const [lastStaged, ...earlier] = setUp.troubles;
  const trouble = subject.troubles.find(({ name }) => name === lastStaged?.cause.name);
  if (lastStaged === undefined || trouble === undefined) return null;
  const { recipe } = await SimulatedUser.create(lab);
  const tryDiagnose = () => addHintsFromWarning(lab.view, trouble, lastStaged, recipe.actions);
  const timeoutMs = Math.max((setUp.noticeBy ?? 0) - Date.now(), minWaitMs * lab.factor);
  await lab.waitUntil(timeoutMs, () => tryDiagnose() !== null || !isStillNeeded());
  const diagnosed = tryDiagnose();
  return diagnosed === null ? null : { ...setUp, troubles: [diagnosed, ...earlier] };
}

/**
 * Recomputes the repair commands of a challenge for its last hint, since the learner may have changed the lab since the
 * start, e.g. its leader.
 */
export async function refreshRepairHints(
  subject: ChallengeRecipe,
  lab: TestedLab,
  setUp: ChallengeSetUp,
): Promise<ChallengeSetUp> {
  const { recipe } = await SimulatedUser.create(lab);
  const troubles = setUp.troubles.map((staged) => {
    const trouble = subject.troubles.find(({ name }) => name === staged.cause.name);
    const warnings = trouble === undefined ? [] : findTroubleWarnings(lab.view, trouble, staged.about);
    const repair = warnings.length === 0 ? [] : listRepairCommands(lab.view, warnings, staged.mend, recipe.actions);
    return { ...staged, repair: repair.length === 0 ? staged.cause.repair : repair };
  });
  return { ...setUp, troubles };
}
