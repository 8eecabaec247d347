import type { TestedLab } from '../trials/scripted/tested-lab.ts';
import { User } from '../trials/scripted/user.ts';
import { diagnose, repairOf, warningsAbout } from './diagnose.ts';
import type { SetUp } from './record.ts';
import type { Subject } from './subject.ts';

/** Milliseconds that a late look still takes, e.g. after the machine has slept. */
const shortestLook = 10_000;

/**
 * Waits for the warning of the trouble that was staged last, and adds its hints.
 * @param isWanted false once another process has done this, or the challenge is gone
 * @returns null if the warning has not come
 */
export async function withWarning(
  subject: Subject,
  lab: TestedLab,
  setUp: SetUp,
  isWanted: () => boolean,
): Promise<SetUp | null> {
  const [known, ...earlier] = setUp.troubles;
  const trouble = subject.troubles.find(({ name }) => name === known?.cause.name);
  if (known === undefined || trouble === undefined) return null;
  const { recipe } = await User.of(lab);
  const look = () => diagnose(lab.view, trouble, known, recipe.actions);
  const limit = Math.max((setUp.noticeBy ?? 0) - Date.now(), shortestLook * lab.factor);
  await lab.until(limit, () => look() !== null || !isWanted());
  const found = look();
  return found === null ? null : { ...setUp, troubles: [found, ...earlier] };
}

/** For the last hint. The learner may have changed the lab since the start, e.g. who leads. */
export async function withRepairsNow(subject: Subject, lab: TestedLab, setUp: SetUp): Promise<SetUp> {
  const { recipe } = await User.of(lab);
  const troubles = setUp.troubles.map((staged) => {
    const trouble = subject.troubles.find(({ name }) => name === staged.cause.name);
    const warnings = trouble === undefined ? [] : warningsAbout(lab.view, trouble, staged.about);
    const repair = warnings.length === 0 ? [] : repairOf(lab.view, warnings, staged.mend, recipe.actions);
    return { ...staged, repair: repair.length === 0 ? staged.cause.repair : repair };
  });
  return { ...setUp, troubles };
}
