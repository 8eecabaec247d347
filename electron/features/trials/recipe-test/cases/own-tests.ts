import { listed } from '../../../../../shared/text/sentences.ts';
import { allEnded } from '../../../../lib/all-ended.ts';
import type { FileTest, RecipeFile } from '../../../../core/recipe-folders/format/recipe-file.ts';
import { checkOf, type FolderCase, type FolderTrying } from '../case.ts';
import { shapeOf } from '../../scripted/shape.ts';
import { mustRun } from '../../scripted/services.ts';
import type { CanaryClient } from '../../scripted/canary-client.ts';
import { headlineWords, tryState, writtenLab } from '../writing/faults.ts';
import { tryRounds } from '../writing/rounds.ts';
import { expectedWords, isExpected } from '../writing/expected.ts';
import { writesWorkAgain } from '../../scripted/client-works.ts';

/** The time, in addition to the recipe's `failover`, in which the headline has to show what a test expects. */
const headlineGraceMs = 10_000;

/**
 * Returns a recipe-test case for each entry under `tests` in `recipe.yaml`. Each injects the entry's fault, waits for
 * the expected headline, verifies it with real kills, and tries the entry's repair.
 */
export const ownCases = (recipe: RecipeFile): readonly FolderCase[] =>
  recipe.tests.map((test, index) => ({
    id: `verdict/test-${index + 1}`,
    title: test.title,
    quick: true,
    run: (context) => tryTest(context, test, `test ${index + 1}`),
  }));

async function tryTest(baseContext: FolderTrying, test: FileTest, name: string): Promise<void> {
  const shape = shapeOf(baseContext.recipe, test.nodes, test.set);
  const hasFault = test.do !== null || test.run !== null;
  let hasFailed = false;
  const context: FolderTrying = {
    ...baseContext,
    report: (check) => {
      hasFailed ||= check.result === 'failed';
      baseContext.report(check);
    },
  };
  const reach = async (roundContext: FolderTrying, client: CanaryClient) => {
    await injectTestFault(roundContext, client, test);
    await awaitExpected(roundContext, client, test);
    if (hasFault) await tryState(roundContext, client, 'write');
  };
  // `lasts`: a node that is killed and restarted may either lose the fault or keep it.
  await tryRounds(context, { shape, reach, ...(hasFault ? { fault: name, lasts: true } : { fault: '' }) });
  if (test.repair !== null && !hasFailed) await tryRepair(context, test, test.repair);
}

function resolveTestNodes({ roles, lab }: CanaryClient, { on }: FileTest): readonly string[] {
  if (on === 'all') return lab.usable;
  return on === 'followers' ? roles.followers : [roles.pick(on)];
}

async function runAction(
  { recipe }: FolderTrying,
  { lab }: CanaryClient,
  action: string,
  nodes: readonly string[],
  settings: FileTest['with'],
) {
  const isOnNode = recipe.actions.some(({ id, on }) => id === action && on === 'node');
  for (const on of isOnNode ? nodes.map((node) => ({ node })) : [{}])
    await lab.perform((backend) => backend.call('lab.action', { lab: lab.name, action, settings, ...on }));
}

/** Runs the test's action (`do`) or script (`run`). @returns the nodes that the test's `on` selects */
async function injectTestFault(
  context: FolderTrying,
  client: CanaryClient,
  test: FileTest,
): Promise<readonly string[]> {
  const { note } = context;
  const { lab } = client;
  const nodes = resolveTestNodes(client, test);
  const { run: text } = test;
  if (test.do !== null) {
    note(`do ${test.do}`);
    await runAction(context, client, test.do, nodes, test.with);
  } else if (text !== null) {
    note(`run on ${listed(nodes)}`);
    const runOn = async (node: string) => {
      await mustRun(lab, node, 'The script of the test', { text, user: null, kind: 'step' });
    };
    await lab.change(() => allEnded(nodes.map(runOn)));
  }
  return nodes;
}

async function awaitExpected({ report, note }: FolderTrying, client: CanaryClient, test: FileTest): Promise<void> {
  const { lab } = client;
  const claimed = expectedWords(test.expect);
  note(`waiting for the verdict: ${claimed}`);
  const timeoutMs = client.failover + headlineGraceMs * lab.factor;
  const isShown = await lab.until(timeoutMs, () => lab.isSteady && isExpected(client.recipe, lab.view, test.expect));
  const check = { what: 'read the verdict', claimed, happened: `"${lab.verdict.text}"` };
  report({ ...check, result: isShown ? 'passed' : 'failed', details: [`The verdict was ${headlineWords(lab)}.`] });
}

async function tryRepair(context: FolderTrying, test: FileTest, repair: string): Promise<void> {
  const { bench, report, note, recipe } = context;
  const client = await writtenLab(context, shapeOf(recipe, test.nodes, test.set));
  const nodes = await injectTestFault(context, client, test);
  const { lab } = client;
  await lab.until(
    client.failover + headlineGraceMs * lab.factor,
    () => lab.isSteady && isExpected(client.recipe, lab.view, test.expect),
  );
  note(`do ${repair}`);
  await runAction(context, client, repair, nodes, {});
  const failure = (await bench.whyNotBack()) ?? ((await writesWorkAgain(client)) ? null : 'no write works');
  report(checkOf(`do ${repair}`, 'the lab is healthy, and writes work', failure, client.lastFailure));
  if (failure === null) await bench.discard();
}
