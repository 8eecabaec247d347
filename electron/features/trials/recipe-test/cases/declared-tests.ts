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

const noFaultName = '';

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
 * The headline is verified in rounds, each of which brings a lab into the test's state and then kills nodes. The repair
 * is only tested if no check has failed.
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
    await awaitExpectedHeadline(roundContext, client, test);
    if (hasFault) await testWritesAgainstHeadline(roundContext, client, 'write');
  };
  // A fault counts as irreversible, so that each round gets a new lab. A node that is killed and restarted may either
  // lose the fault or keep it.
  await testKillRounds(
    context,
    hasFault
      ? { labShape: sizeAndSettings, enterState, faultName: testName, isIrreversible: true }
      : { labShape: sizeAndSettings, enterState, faultName: noFaultName },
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
  const { run: script } = test;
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
async function awaitExpectedHeadline(
  { reportCheck, reportProgress }: FolderCaseContext,
  client: CanaryClient,
  test: FileTest,
): Promise<void> {
  const { lab } = client;
  const expectedText = describeExpectedHeadline(test.expect);
  reportProgress(`waiting for the headline: ${expectedText}`);
  const timeoutMs = client.failoverTimeoutMs + headlineGraceMs * lab.timeoutFactor;
  const isShown = await lab.waitUntil(
    timeoutMs,
    () => lab.isHeadlineStable && isHeadlineAsExpected(client.recipe, lab.view, test.expect),
  );
  const check = { what: 'read the headline', claimed: expectedText, happened: `"${lab.headline.text}"` };
  reportCheck({
    ...check,
    result: isShown ? 'passed' : 'failed',
    details: [`The headline was ${quoteHeadline(lab)}.`],
  });
}

/**
 * Injects the test's fault into a healthy lab, runs the action that should repair it, and checks that the lab recovers.
 */
async function testRepair(context: FolderCaseContext, test: FileTest, repairAction: string): Promise<void> {
  const { labFixture, reportCheck, reportProgress, recipe } = context;
  const client = await prepareLabWithWrite(context, getLabSizeAndSettings(recipe, test.nodes, test.set));
  const nodes = await injectTestFault(context, client, test);
  const { lab } = client;
  await lab.waitUntil(
    client.failoverTimeoutMs + headlineGraceMs * lab.timeoutFactor,
    () => lab.isHeadlineStable && isHeadlineAsExpected(client.recipe, lab.view, test.expect),
  );
  reportProgress(`do ${repairAction}`);
  await runAction(context, client, repairAction, nodes, {});
  let failure = await labFixture.awaitRecovery();
  if (failure === null && !(await waitUntilWritesWork(client))) failure = 'no write works';
  reportCheck(
    buildCheck(`do ${repairAction}`, 'the lab is healthy, and writes work', failure, client.lastFailureOutput),
  );
  if (failure === null) await labFixture.destroyLab();
}
