import type { TestedLab } from '../trials/scripted/tested-lab.ts';
import { SimulatedUser } from '../trials/scripted/simulated-user.ts';
import { addHintsFromWarning, listRepairCommands, findTroubleWarnings } from './diagnose.ts';
import type { ChallengeSetUp } from './record.ts';
import type { ChallengeRecipe } from './challenge-recipe.ts';

/** The minimum wait for a warning, even if its deadline has passed, e.g. because the machine has slept. */
const minWaitMs = 10_000;

/**
 * Waits for the warning of a challenge's most recently staged trouble, and returns the set-up (the stored troubles and
 * hints) with the hints from that warning added. `setUp.noticeBy` is the deadline.
 * @param isStillNeeded returns false once another process has added the hints, or the challenge is gone
 * @returns null if the warning did not appear
 */
export async function awaitWarningHints(
  challengeRecipe: ChallengeRecipe,
  lab: TestedLab,
  setUp: ChallengeSetUp,
  isStillNeeded: () => boolean,
): Promise<ChallengeSetUp | null> {
  const [lastStaged, ...earlier] = setUp.troubles;
  const trouble = challengeRecipe.troubles.find(({ name }) => name === lastStaged?.cause.name);
  if (lastStaged === undefined || trouble === undefined) return null;
  const { recipe } = await SimulatedUser.create(lab);
  const tryDiagnose = () => addHintsFromWarning(lab.view, trouble, lastStaged, recipe.actions);
  const timeoutMs = Math.max((setUp.noticeBy ?? 0) - Date.now(), minWaitMs * lab.timeoutFactor);
  await lab.waitUntil(timeoutMs, () => tryDiagnose() !== null || !isStillNeeded());
  const diagnosed = tryDiagnose();
  return diagnosed === null ? null : { ...setUp, troubles: [diagnosed, ...earlier] };
}

/**
 * Recomputes the repair commands of a challenge for its last hint, since the learner may have changed the lab since the
 * start, e.g. its leader.
 */
export async function refreshRepairHints(
  challengeRecipe: ChallengeRecipe,
  lab: TestedLab,
  setUp: ChallengeSetUp,
): Promise<ChallengeSetUp> {
  const { recipe } = await SimulatedUser.create(lab);
  const troubles = setUp.troubles.map((staged) => {
    const trouble = challengeRecipe.troubles.find(({ name }) => name === staged.cause.name);
    const warnings = trouble === undefined ? [] : findTroubleWarnings(lab.view, trouble, staged.about);
    const repair = warnings.length === 0 ? [] : listRepairCommands(lab.view, warnings, staged.mend, recipe.actions);
    return { ...staged, repair: repair.length === 0 ? staged.cause.repair : repair };
  });
  return { ...setUp, troubles };
}
