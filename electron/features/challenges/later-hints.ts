import { parseRemedyCommand } from '../../../shared/verdict/remedy.ts';
import type { TestedLab } from '../trials/scripted/tested-lab.ts';
import { SimulatedUser } from '../trials/scripted/simulated-user.ts';
import { listRepairCommands, findTroubleWarnings } from './diagnose.ts';
import { awaitEffect } from './effect.ts';
import type { ChallengeSetUp } from './record.ts';
import type { ChallengeRecipe } from './challenge-recipe.ts';

/** The minimum wait for a warning, even if its deadline has passed, e.g. because the machine has slept. */
const minWaitMs = 10_000;

/**
 * Waits for the warning of a challenge's most recently staged trouble, and returns `setUp` with the hints from that
 * warning added.
 * @param setUp the challenge's stored troubles and hints, with the most recent trouble first
 * @param isStillNeeded returns false once another process has added the hints, or the challenge is gone
 * @returns null if the warning did not appear
 */
export async function awaitWarningHints(
  challengeRecipe: ChallengeRecipe,
  lab: TestedLab,
  setUp: ChallengeSetUp,
  isStillNeeded: () => boolean,
): Promise<ChallengeSetUp | null> {
  const [lastStaged, ...earlierStaged] = setUp.troubles;
  const trouble = challengeRecipe.troubles.find(({ name }) => name === lastStaged?.cause.name);
  if (lastStaged === undefined || trouble === undefined) return null;
  const { recipe } = await SimulatedUser.create(lab);
  const timeoutMs = Math.max((setUp.noticeBy ?? 0) - Date.now(), minWaitMs * lab.timeoutFactor);
  const troubleWithHints = await awaitEffect(lab, trouble, lastStaged, recipe.actions, {
    timeoutMs,
    shouldStop: () => !isStillNeeded(),
  });
  return troubleWithHints === null ? null : { ...setUp, troubles: [troubleWithHints, ...earlierStaged] };
}

/**
 * Recomputes the repair commands in a challenge's last hint. The learner may have changed the lab since the start, e.g.
 * its leader.
 */
export async function refreshRepairHints(
  challengeRecipe: ChallengeRecipe,
  lab: TestedLab,
  setUp: ChallengeSetUp,
): Promise<ChallengeSetUp> {
  const { recipe } = await SimulatedUser.create(lab);
  const hasItsNode = (command: string) => {
    const remedy = parseRemedyCommand(command)?.remedy;
    return remedy?.do !== 'type' || lab.view.nodes.some(({ name }) => name === remedy.node);
  };
  const troubles = setUp.troubles.map((staged) => {
    const trouble = challengeRecipe.troubles.find(({ name }) => name === staged.cause.name);
    const { about: affectedNodes, mend: manualRepair } = staged;
    const warnings = trouble === undefined ? [] : findTroubleWarnings(lab.view, trouble, affectedNodes);
    const currentRepair =
      warnings.length === 0 ? [] : listRepairCommands(lab.view, warnings, manualRepair, recipe.actions);
    if (currentRepair.length === 0) return staged;
    const { solution, ...withoutSolution } = staged;
    const isSolutionPossible = solution?.every(({ commands }) => commands.every(hasItsNode)) === true;
    return { ...(isSolutionPossible ? staged : withoutSolution), repair: currentRepair };
  });
  return { ...setUp, troubles };
}
