import { formatRemedyCommand, type Remedy } from '../../../../../shared/verdict/remedy.ts';
import { buildCheck, type CaseContext } from '../case.ts';
import type { CaseCheck } from '../report.ts';
import type { CanaryClient } from '../../scripted/canary-client.ts';
import { judgeRemainingErrors } from './judge-initial-poll.ts';
import { formatShownState } from './judge-state.ts';
import type { SimulatedUser } from '../../scripted/simulated-user.ts';
import { describeClientFailure } from '../../scripted/client-works.ts';

/**
 * The grace period: the time that a repair gets to take effect. A remedy that appears meanwhile may only reflect a
 * passing state, so it is not followed until this time is over.
 */
const repairGraceMs = 30_000;

/** An upper bound against endless advice. It allows one repair for each service of three nodes. */
const maxRepairs = 10;

/**
 * Tests law 5: the lab's advice repairs the lab. Follows the offered remedies one after another, each at most once,
 * until the lab works as it did after its deploy or no remedy is left. Then checks that clients work. The views before
 * each repair and after the last one go to `onJudgedMoment`, which can record them.
 * @param wasRepairedByHand whether the simulated user has just carried out advice that was only given as text
 * @throws LabError of a repair that fails
 */
export async function followAdvice(
  { labFixture, reportCheck, reportProgress, onJudgedMoment }: CaseContext,
  user: SimulatedUser,
  client: CanaryClient,
  wasRepairedByHand: boolean,
): Promise<CaseCheck> {
  const { lab } = user;
  const formatRemedy = (remedy: Remedy) => formatRemedyCommand(lab.name, remedy);
  const followedCommands: string[] = [];
  const findNextRemedy = () => user.offeredRemedies.find((remedy) => !followedCommands.includes(formatRemedy(remedy)));
  let lastRepairAt = Date.now();
  let commandsOfferedBeforeLastRepair: readonly string[] = [];
  const skipsGracePeriod = (remedy: Remedy) => {
    // The first remedy only has to wait if a repair by hand came before it.
    if (followedCommands.length === 0) return !wasRepairedByHand;
    // These two do not reflect a passing state: adding a member to replace a removed one, and a remedy that was already
    // offered before the last repair, such as the repair of the same fault on another node.
    return remedy.do === 'add-member' || commandsOfferedBeforeLastRepair.includes(formatRemedy(remedy));
  };
  const isRecovered = () => lab.isHeadlineStable && labFixture.describeDegradation(lab) === null;
  const isNextRemedyDue = () => {
    const remedy = lab.isHeadlineStable ? findNextRemedy() : undefined;
    return (
      remedy !== undefined &&
      (skipsGracePeriod(remedy) || Date.now() - lastRepairAt > repairGraceMs * lab.timeoutFactor)
    );
  };
  while (followedCommands.length < maxRepairs) {
    await lab.waitUntil(labFixture.recoveryTimeoutMs * lab.timeoutFactor, () => isRecovered() || isNextRemedyDue());
    const remedy = isRecovered() ? undefined : findNextRemedy();
    if (remedy === undefined) break;
    followedCommands.push(formatRemedy(remedy));
    onJudgedMoment({ kind: 'before repair', view: lab.view, command: formatRemedy(remedy) });
    commandsOfferedBeforeLastRepair = user.offeredRemedies.map(formatRemedy);
    reportProgress(`law 5: ${formatRemedy(remedy)}`);
    await user.applyRemedy(remedy);
    lastRepairAt = Date.now();
  }
  // The check's title lists the repairs. There, `mend` stands for the repair by hand, and `LAB` for the lab's generated
  // name.
  const repairsMade = [
    ...(wasRepairedByHand ? ['mend'] : []),
    ...followedCommands.map((command) => command.replaceAll(` ${lab.name}`, ' LAB')),
  ];
  const { view } = lab;
  const failure = labFixture.describeDegradation(lab) ?? (await describeClientFailure(client));
  if (failure === null) {
    onJudgedMoment({ kind: 'repaired', view });
    for (const check of await judgeRemainingErrors(client)) reportCheck(check);
  }
  const title = `law 5: ${repairsMade.join('; ') || 'follow the advice'}`;
  const reportedFailure = failure !== null && repairsMade.length === 0 ? 'no repair is offered' : failure;
  return buildCheck(title, 'the lab is healthy, and works', reportedFailure, [
    ...formatShownState(client),
    ...client.lastFailureOutput,
  ]);
}
