import { formatList } from '../../../../../shared/text/sentences.ts';
import { waitForAll } from '../../../../lib/wait-for-all.ts';
import type { FileTest, RecipeFile } from '../../../../core/recipe-folders/format/recipe-file.ts';
import { buildCheck, type FolderCase, type FolderCaseContext } from '../case.ts';
import { getLabSizeAndSettings } from '../../scripted/lab-shape.ts';
import { runScriptOrThrow } from '../../scripted/services.ts';
import type { CanaryClient } from '../../scripted/canary-client.ts';
import { quoteHeadline, testWritesAgainstHeadline, prepareLabWithWrite } from '../writing/faults.ts';
import { testKillRounds } from '../writing/kill-rounds.ts';
import { describeExpectedHeadline, isHeadlineAsExpected } from '../writing/expected.ts';
import { waitUntilWritesWork } from '../../scripted/client-works.ts';

/** How long the headline may take to show what a test expects, on top of the recipe's failover timeout. */
const headlineGraceMs = 10_000;

/**
 * Returns a recipe-test case for each entry under `tests` in `recipe.yaml`. Each injects the entry's fault, waits for
 * the expected headline, verifies it with real kills, and tries the entry's repair.
 */
export const listDeclaredTestCases = (recipe: RecipeFile): readonly FolderCase[] =>
  recipe.tests.map((test, index) => ({
    id: `verdict/test-${index + 1}`,
    title: test.title,
    isInQuickRun: true,
    run: (context) => runDeclaredTest(context, test, `test ${index + 1}`),
  }));

/**
 * Runs one declared test. Its fault is an action (`do`) or a script (`run`); with neither, it tests the healthy lab.
 * 1. `testKillRounds` verifies the headline in rounds. In each, it calls `enterState` on a healthy lab, kills nodes,
 *    and checks that writes continue or fail as the headline has predicted.
 * 2. If no check has failed, the test's `repair` action is tried on the fault.
 */
async function runDeclaredTest(baseContext: FolderCaseContext, test: FileTest, testName: string): Promise<void> {
  const sizeAndSettings = getLabSizeAndSettings(baseContext.recipe, test.nodes, test.set);
  const hasFault = test.do !== null || test.run !== null;
  let hasFailed = false;
  const context: FolderCaseContext = {
    ...baseContext,
    reportCheck: (check) => {
      hasFailed ||= check.result === 'failed';
      baseContext.reportCheck(check);
    },
  };
  const enterState = async (roundContext: FolderCaseContext, client: CanaryClient) => {
    await injectTestFault(roundContext, client, test);
    await checkExpectedHeadline(roundContext, client, test);
    // Before any kill, check that writes work or fail as the headline says.
    if (hasFault) await testWritesAgainstHeadline(roundContext, client, /* title of the check */ 'write');
  };
  // The rounds do not use the test's repair, and a node that is killed and restarted may either lose the fault or keep
  // it. So a lab with a fault is marked as irreversible, which gives each round a new lab.
  await testKillRounds(
    context,
    hasFault
      ? { labShape: sizeAndSettings, enterState, faultName: testName, isIrreversible: true }
      : { labShape: sizeAndSettings, enterState, faultName: '' },
  );
  if (test.repair !== null && !hasFailed) await testRepair(context, test, test.repair);
}

/** Returns the nodes that a test's `on` selects: all nodes, all followers, or one node with the given role. */
function resolveTestNodes({ roles, lab }: CanaryClient, { on }: FileTest): readonly string[] {
  if (on === 'all') return lab.usableNodes;
  return on === 'followers' ? roles.followers : [roles.pickNode(on)];
}

/** Runs an action of the recipe. */
async function runAction(
  { recipe }: FolderCaseContext,
  { lab }: CanaryClient,
  action: string,
  nodes: readonly string[],
  settings: FileTest['with'],
) {
  const isNodeAction = recipe.actions.some(({ id, on }) => id === action && on === 'node');
  // An action on a node runs once for each node. An action on the whole lab runs once, without a node.
  const targets = isNodeAction ? nodes.map((node) => ({ node })) : [{}];
  for (const target of targets)
    await lab.performRun((backend) => backend.call('lab.action', { lab: lab.name, action, settings, ...target }));
}

/** Runs the test's action (`do`) or script (`run`). @returns the nodes that the test's `on` selects */
async function injectTestFault(
  context: FolderCaseContext,
  client: CanaryClient,
  test: FileTest,
): Promise<readonly string[]> {
  const { reportProgress } = context;
  const { lab } = client;
  const nodes = resolveTestNodes(client, test);
  const script = test.run;
  if (test.do !== null) {
    reportProgress(`do ${test.do}`);
    await runAction(context, client, test.do, nodes, test.with);
  } else if (script !== null) {
    reportProgress(`run on ${formatList(nodes)}`);
    const runOn = async (node: string) => {
      await runScriptOrThrow(lab, node, 'The script of the test', { text: script, user: null, variableScope: 'step' });
    };
    await lab.applyChange(() => waitForAll(nodes.map(runOn)));
  }
  return nodes;
}

/** Waits for the headline that the test expects, and reports whether it appeared. */
async function checkExpectedHeadline(
  { reportCheck, reportProgress }: FolderCaseContext,
  client: CanaryClient,
  test: FileTest,
): Promise<void> {
  const { lab } = client;
  const expectedText = describeExpectedHeadline(test.expect);
  reportProgress(`waiting for the headline: ${expectedText}`);
  const isShown = await waitForExpectedHeadline(client, test);
  const check = { what: 'read the headline', claimed: expectedText, happened: `"${lab.headline.text}"` };
  reportCheck({
    ...check,
    result: isShown ? 'passed' : 'failed',
    details: [`The headline was ${quoteHeadline(lab)}.`],
  });
}

/** Waits until the headline is stable and as the test expects. @returns false on timeout */
function waitForExpectedHeadline(client: CanaryClient, test: FileTest): Promise<boolean> {
  const { lab } = client;
  return lab.waitUntil(
    client.failoverTimeoutMs + headlineGraceMs * lab.timeoutFactor,
    () => lab.isHeadlineStable && isHeadlineAsExpected(client.recipe, lab.view, test.expect),
  );
}

/**
 * Injects the test's fault into a healthy lab, runs the action that should repair it, and checks that the lab recovers.
 */
async function testRepair(context: FolderCaseContext, test: FileTest, repairAction: string): Promise<void> {
  const { labFixture, reportCheck, reportProgress, recipe } = context;
  const client = await prepareLabWithWrite(context, getLabSizeAndSettings(recipe, test.nodes, test.set));
  const nodes = await injectTestFault(context, client, test);
  // Only let the fault take effect. The rounds have already checked the headline.
  await waitForExpectedHeadline(client, test);
  reportProgress(`do ${repairAction}`);
  await runAction(context, client, repairAction, nodes, {});
  let failure = await labFixture.awaitRecovery();
  if (failure === null && !(await waitUntilWritesWork(client))) failure = 'no write works';
  reportCheck(
    buildCheck(`do ${repairAction}`, 'the lab is healthy, and writes work', failure, client.lastFailureOutput),
  );
  // Later cases must not reuse a lab that has had the fault. After a failure, the lab is left as it is.
  if (failure === null) await labFixture.destroyLab();
}
