import { hasObservationGap } from '../../../shared/incident/gaps.ts';
import type { ChallengeGoalView } from '../../../shared/model/challenge.ts';
import { isUnobserved } from '../../../shared/model/observed.ts';
import { plural } from '../../../shared/text/sentences.ts';
import { canWrite } from '../../../shared/verdict/can-write.ts';
import { explainUnhealthy } from '../../../shared/verdict/health.ts';
import { parseCanaryList } from '../../core/recipe-folders/client/script-client.ts';
import type { TestedLab } from '../trials/scripted/tested-lab.ts';
import { waitUntilWritesWork } from '../trials/scripted/client-works.ts';
import { runScriptedTrial } from '../trials/scripted/run-scripted.ts';
import { CanaryClient } from '../trials/scripted/canary-client.ts';
import { findClientFailure } from './client-failure.ts';
import { createUnmeasuredCheckError, runWithControl } from './control.ts';
import { findTroubleWarnings } from './diagnose.ts';
import { describeDisabledUnit } from './enabled-units.ts';
import { toFinding, uncheckedFinding, type Finding } from './finding.ts';
import type { LossTestRunner } from './loss-tests.ts';
import type { ChallengeSetUp, LabRedundancy } from './record.ts';
import { describeLostRedundancy } from './redundancy.ts';
import { listAllowedLosses, testLosses } from './survival.ts';
import type { ChallengeRecipe } from './challenge-recipe.ts';
import { describeWorkaround } from './workarounds.ts';

/**
 * How long the check waits for a recent repair to take effect. It is long enough for the headline to become steady,
 * i.e. to stop changing.
 */
const repairGraceMs = 5000;

/** How long the check waits for nodes from which nothing is heard. */
const observationTimeoutMs = 20_000;

/**
 * Returns the three goals that solve a challenge: clients work (`client`), the fault tolerance is back (`margin`), and
 * no data is lost (`data`). A goal without a finding is unchecked.
 */
export function buildChallengeGoals(
  { margin }: LabRedundancy,
  findings: Partial<Record<ChallengeGoalView['id'], Finding>> = {},
): readonly ChallengeGoalView[] {
  const texts = {
    client: 'A client on each node gets its work done',
    margin:
      margin === 0
        ? 'Every node does its part again'
        : `Every node does its part, and the lab can lose any ${margin} ${plural(margin, 'node', 'nodes')} again`,
    data: 'The data from before is still there',
  };
  return (['client', 'margin', 'data'] as const).map((id) => ({
    id,
    text: texts[id],
    ...(findings[id] ?? uncheckedFinding),
  }));
}

/**
 * Tests a challenge's goals against the lab's current state, however the learner has repaired it. The test runs as a
 * trial, so that the rows which its client writes are removed afterwards.
 * @throws LabError 'cancelled' | 'engine/*'; 'step/timeout' if the machine is too slow for a result
 */
export async function checkChallengeGoals(
  challengeRecipe: ChallengeRecipe,
  lab: TestedLab,
  setUp: ChallengeSetUp,
  runLossTest: LossTestRunner,
): Promise<readonly ChallengeGoalView[]> {
  const client = new CanaryClient(challengeRecipe.recipeUnderTest, lab);
  const { goals } = await runScriptedTrial(client, {
    schedule: () => judgeGoals(challengeRecipe, client, setUp, runLossTest),
    // `undo` receives the result of `schedule`, and the trial removes its test rows only if `undo` returns true. The
    // lost nodes are already back, so return whether clients work.
    undo: ({ clientsWork }) => Promise.resolve(clientsWork),
  });
  return goals;
}

/**
 * Judges the three goals:
 * 1. It runs the test client, and meanwhile gives a recent repair time to restore the fault tolerance.
 * 2. It lists the data from before the trouble.
 * 3. It compares the lab's fault tolerance with that before the trouble.
 * 4. If all that is in order, it takes each node out that the lab should be able to lose, and runs the clients again.
 */
async function judgeGoals(
  challengeRecipe: ChallengeRecipe,
  client: CanaryClient,
  setUp: ChallengeSetUp,
  runLossTest: LossTestRunner,
) {
  const { lab } = client;
  const { before: redundancyBefore } = setUp;
  // Null once the fault tolerance is back, and no staged trouble remains.
  const describeFaultToleranceProblem = () =>
    describeLostRedundancy(lab.view, redundancyBefore) ?? describeRemainingTrouble(challengeRecipe, lab, setUp);
  const [firstFinding] = await Promise.all([
    checkClients(client, /* patienceMs */ 0),
    lab.waitUntil(
      repairGraceMs * lab.timeoutFactor,
      () => lab.isHeadlineStable && describeFaultToleranceProblem() === null,
    ),
  ]);
  await waitUntilObserved(lab);
  // If the first test has failed but the lab now looks repaired, test again: a client can need a moment to find a
  // server that has just returned.
  const deservesSecondTest = firstFinding.isMet !== true && describeFaultToleranceProblem() === null;
  const clientFinding = deservesSecondTest
    ? await runWithControl(lab, lab.clientNodes, () => checkClients(client, client.timeoutMs))
    : firstFinding;
  const clientsWork = clientFinding.isMet === true;
  const writeAbility = canWrite(lab.view, /* lostNodes */ []);
  // In a split brain, every client can succeed although they write to different primaries.
  const isSplit = !writeAbility.canWrite && writeAbility.cause === 'split';
  const data = await checkEarlierData(client, setUp, clientsWork);
  await waitUntilObserved(lab);
  const unsteadyProblem = lab.isHeadlineStable ? null : 'The cluster has not come to rest yet.';
  const findings = {
    client: isSplit ? toFinding('Clients do not all write to the same copy.') : clientFinding,
    margin: toFinding(
      describeFaultToleranceProblem() ??
        unsteadyProblem ??
        (await describeWorkaround(challengeRecipe.troubles, lab, setUp)) ??
        (await describeDisabledUnit(lab, setUp.enabledUnits ?? {})),
    ),
    data,
  };
  const losses = listAllowedLosses(client, redundancyBefore);
  if (findings.margin.isMet === true && losses.length > 0) {
    const isRecovered = () => describeFaultToleranceProblem() === null;
    findings.margin = Object.values(findings).every(({ isMet }) => isMet === true)
      ? await runLossTest((loseNodes) => testLosses(client, { losses, loseNodes, isRecovered, setUp }))
      : { isMet: null, seen: 'The loss of a node is tested when the other goals are met.' };
  }
  return { goals: buildChallengeGoals(redundancyBefore, findings), clientsWork };
}

/**
 * Waits until all replicas are observed, and the headline has then had time to come to rest.
 * @throws LabError 'step/timeout' if some stay unobserved, since the lab could not be judged
 */
async function waitUntilObserved(lab: TestedLab): Promise<void> {
  if (!hasObservationGap(lab.view)) return;
  await lab.waitUntil(
    observationTimeoutMs * lab.timeoutFactor,
    () => !hasObservationGap(lab.view) && lab.isHeadlineStable,
  );
  if (!hasObservationGap(lab.view)) return;
  const nodes = lab.view.databases.flatMap(({ replicas }) => replicas.filter(isUnobserved).map(({ node }) => node));
  throw createUnmeasuredCheckError(nodes.length === 0 ? lab.clientNodes : [...new Set(nodes)]);
}

/**
 * Returns a message if the warning of a staged trouble is still there or the lab is unhealthy, and otherwise null. This
 * finds what the comparison of the fault tolerance misses. Some troubles break a program that is no replica, e.g. a
 * second northd. And a node that the learner has added can make up for one that is still broken.
 */
function describeRemainingTrouble(
  { troubles: recipeTroubles }: ChallengeRecipe,
  { view }: TestedLab,
  setUp: ChallengeSetUp,
): string | null {
  // `setUp.troubles` says which troubles were staged (`cause.name`), and on which nodes (`about`). Look up each one by
  // name among the recipe's troubles, which define the warning to look for.
  const hasTroubleWarning = setUp.troubles.some(({ cause, about: troubleNodes }) =>
    recipeTroubles.some(
      (trouble) => trouble.name === cause.name && findTroubleWarnings(view, trouble, troubleNodes).length > 0,
    ),
  );
  // A trouble's warning can briefly go unrecognised, while the error that it quotes is missing. So also require healthy
  // nodes and servers. Other warnings do not count, because the lab may have had them before the trouble.
  const isHealthy = explainUnhealthy({ ...view, warnings: [] }) === null;
  return hasTroubleWarning || !isHealthy ? 'A server or a service does not work as it did before.' : null;
}

/**
 * Checks that clients work. On every member, the test client's `write` script and the recipe's own test of a client,
 * the script `works`, must succeed. The lab must then accept writes steadily.
 * @param patienceMs for how long a failed script is repeated
 */
async function checkClients(client: CanaryClient, patienceMs: number): Promise<Finding> {
  const { clientNodes } = client.lab;
  const [firstMember] = clientNodes;
  if (firstMember === undefined) return toFinding('No node is running and connected.');
  // `prepare` creates the client's table. If the learner has dropped it, the later listing then succeeds and shows the
  // data as erased, instead of failing and leaving the goal unknown.
  await client.run('prepare', firstMember);
  const failed = await findClientFailure(client, clientNodes, patienceMs);
  if (failed !== null) return { isMet: false, seen: `${failed.summary}.`, failure: failed.failure };
  return toFinding((await waitUntilWritesWork(client)) ? null : 'Writes keep pausing.');
}

/**
 * Checks that the rows written before the trouble still exist, by listing them from each node.
 * @param clientsWork if false, a listing may come from a node outside the cluster, and proves no loss
 */
async function checkEarlierData(
  client: CanaryClient,
  { series, rows: earlierWriteNumbers }: ChallengeSetUp,
  clientsWork: boolean,
): Promise<Finding> {
  const results = await Promise.all(client.lab.clientNodes.map((node) => client.run('list', node)));
  // For each node whose listing succeeded, the number of earlier rows that the listing lacks.
  const missingCounts = results
    .filter(({ exitCode }) => exitCode === 0)
    .map(({ stdout }) => parseCanaryList(stdout).get(series))
    .map((storedRows) => earlierWriteNumbers.filter((writeNumber) => storedRows?.has(writeNumber) !== true).length);
  const hasListing = missingCounts.length > 0;
  if (hasListing && missingCounts.every((count) => count === 0)) return toFinding(null);
  const fewestMissing = Math.min(...missingCounts);
  const isLossProven = clientsWork && hasListing && fewestMissing > 0;
  if (!isLossProven) return { isMet: null, seen: 'Not every client can read it.' };
  return toFinding(
    `Your repair has erased data: ${fewestMissing} of ${earlierWriteNumbers.length} entries from before ${plural(fewestMissing, 'is', 'are')} gone.`,
  );
}
