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

/** Milliseconds, beyond `failover`, in which the verdict has to show what a test expects. */
const grace = 10_000;

/** A case for each entry of the recipe's `tests`. */
export const ownCases = (recipe: RecipeFile): readonly FolderCase[] =>
  recipe.tests.map((test, at) => ({
    id: `verdict/test-${at + 1}`,
    title: test.title,
    quick: true,
    run: (trying) => tryTest(trying, test, `test ${at + 1}`),
  }));

async function tryTest(given: FolderTrying, test: FileTest, name: string): Promise<void> {
  const shape = shapeOf(given.recipe, test.nodes, test.set);
  const hasFault = test.do !== null || test.run !== null;
  let hasFailed = false;
  const trying: FolderTrying = {
    ...given,
    report: (check) => {
      hasFailed ||= check.result === 'failed';
      given.report(check);
    },
  };
  const reach = async (reaching: FolderTrying, client: CanaryClient) => {
    await strike(reaching, client, test);
    await awaitExpected(reaching, client, test);
    if (hasFault) await tryState(reaching, client, 'write');
  };
  // A node that is killed and started again may lose the fault, or keep it.
  await tryRounds(trying, { shape, reach, ...(hasFault ? { fault: name, lasts: true } : { fault: '' }) });
  if (test.repair !== null && !hasFailed) await tryRepair(trying, test, test.repair);
}

function nodesOf({ roles, lab }: CanaryClient, { on }: FileTest): readonly string[] {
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

/** @returns the nodes that the test is `on` */
async function strike(trying: FolderTrying, client: CanaryClient, test: FileTest): Promise<readonly string[]> {
  const { note } = trying;
  const { lab } = client;
  const nodes = nodesOf(client, test);
  const { run: text } = test;
  if (test.do !== null) {
    note(`do ${test.do}`);
    await runAction(trying, client, test.do, nodes, test.with);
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
  const limit = client.failover + grace * lab.factor;
  const isShown = await lab.until(limit, () => lab.isSteady && isExpected(client.recipe, lab.view, test.expect));
  const check = { what: 'read the verdict', claimed, happened: `"${lab.verdict.text}"` };
  report({ ...check, result: isShown ? 'passed' : 'failed', details: [`The verdict was ${headlineWords(lab)}.`] });
}

async function tryRepair(trying: FolderTrying, test: FileTest, repair: string): Promise<void> {
  const { bench, report, note, recipe } = trying;
  const client = await writtenLab(trying, shapeOf(recipe, test.nodes, test.set));
  const nodes = await strike(trying, client, test);
  const { lab } = client;
  await lab.until(
    client.failover + grace * lab.factor,
    () => lab.isSteady && isExpected(client.recipe, lab.view, test.expect),
  );
  note(`do ${repair}`);
  await runAction(trying, client, repair, nodes, {});
  const wrong = (await bench.whyNotBack()) ?? ((await writesWorkAgain(client)) ? null : 'no write works');
  report(checkOf(`do ${repair}`, 'the lab is healthy, and writes work', wrong, client.lastFailure));
  if (wrong === null) await bench.discard();
}
