import { waitForAll } from '../../../../lib/wait-for-all.ts';
import { buildCheck, type FolderCase, type FolderCaseContext } from '../case.ts';
import { getLabShape } from '../../scripted/lab-shape.ts';
import { runScriptOrThrow, stopServices } from '../../scripted/services.ts';
import { CanaryClient, formatScriptOutput } from '../../scripted/canary-client.ts';
import { runFaultsAndRecover, prepareLabWithWrite } from '../writing/faults.ts';
import { describeNodesMissingWrite } from '../writing/judge-fault.ts';

/**
 * The recipe-test cases that verify the recipe's test client (its `canary` scripts), on which all later cases rely.
 *
 * The client makes numbered writes. `write` stores a number, `has` tests for one, `list` prints all, and `remove`
 * deletes them. Each client has its own series of numbers, whose name the scripts and messages call the drill.
 */
export const canaryCases: readonly FolderCase[] = [
  { id: 'canary/writes', title: 'The client finds its writes, and no others', quick: true, run: tryWrites },
  { id: 'canary/stopped', title: 'With all servers stopped, no write is acknowledged', quick: true, run: tryStopped },
];

/**
 * Checks each script on a healthy lab: `prepare` can run twice, a `write` from any node reaches all replicas, `has` and
 * `list` report only real writes, `probe` succeeds, and `remove` leaves the writes of another client alone.
 * `runUntilSuccess` retries a script, and returns null if it never succeeds.
 */
async function tryWrites(context: FolderCaseContext): Promise<void> {
  const client = await prepareLabWithWrite(context, getLabShape(context.recipe));
  const { lab } = client;
  // `failure` says what happened instead of the expected outcome, and is null if the check has passed.
  const reportCheck = (what: string, expected: string, failure: string | null) =>
    context.report(buildCheck(what, expected, failure, client.lastFailure));
  if (client.canary.prepare !== null)
    reportCheck(
      'prepare, a second time',
      'it succeeds',
      (await client.runUntilSuccess('prepare')) === null ? 'it fails' : null,
    );
  for (const node of lab.usableNodes)
    reportCheck(
      `write from ${node}`,
      'all copies get it',
      await describeUnstoredWrite(client, await client.write([node])),
    );

  const unwrittenNumber = client.nextWriteNumber();
  await tryUnwritten(context, client, unwrittenNumber);
  client.lastFailure = [];
  const stored = await client.list();
  // `list` must print the series name and the number of each write.
  reportCheck('list', 'a line DRILL N for each write', describeWrongList(stored, client.rows, unwrittenNumber));
  if (client.canary.probe !== null)
    reportCheck(
      'probe',
      'it succeeds',
      (await client.runUntilSuccess('probe', () => getProbeVariables(client))) === null ? 'it fails' : null,
    );

  const otherClient = await prepareLabWithWrite(context, getLabShape(context.recipe));
  reportCheck(
    'remove, twice',
    'only the writes of its drill are gone',
    await describeFailedRemoval(client, otherClient),
  );
}

/** Returns the `server` variable for a `probe` of the server that accepts writes. */
function getProbeVariables({ lab, roles }: CanaryClient): { readonly server: string } {
  const node = roles.pick('leader');
  return { server: lab.view.nodes.find(({ name }) => name === node)?.addresses[0]?.address ?? '' };
}

/** Checks that the `has` script reports a number that was never written as absent, on every node. */
async function tryUnwritten({ report }: FolderCaseContext, client: CanaryClient, n: number): Promise<void> {
  for (const node of client.lab.usableNodes) {
    const result = await client.run('has', node, { n });
    const details = formatScriptOutput('canary.has', node, result);
    const expectedResponse = 'no';
    const wrongResponse = result.exitCode === 0 ? 'yes' : null;
    const check = buildCheck(`has on ${node}, for another number`, expectedResponse, wrongResponse, details);
    // Output on stderr earns a warning, because drills take it to mean that the replica cannot be read.
    const isNoisy = check.result === 'passed' && result.stderr.trim() !== '';
    report(isNoisy ? { ...check, happened: 'no, but with errors on stderr', result: 'warning', details } : check);
  }
}

/**
 * Returns why write `n` has not reached all replicas. If it has, adds it to the client's expected rows and returns
 * null.
 * @param n null if the write failed
 */
async function describeUnstoredWrite(client: CanaryClient, n: number | null): Promise<string | null> {
  if (n === null) return 'it fails';
  const nodesMissingWrite = await client.findNodesMissingWrite(n);
  if (nodesMissingWrite.length > 0) return `it was acknowledged, but ${describeNodesMissingWrite(nodesMissingWrite)}`;
  client.rows.add(n);
  return null;
}

/**
 * Returns what is wrong with the output of `list` (`stored`, or null if it failed), or null if it has the expected
 * `rows`.
 */
function describeWrongList(
  stored: ReadonlySet<number> | null,
  rows: ReadonlySet<number>,
  unwrittenNumber: number,
): string | null {
  if (stored === null) return 'it fails';
  const missing = [...rows].filter((n) => !stored.has(n));
  if (missing.length > 0) return `${missing.length} of ${rows.size} are missing`;
  return stored.has(unwrittenNumber) ? 'it has a number that was not written' : null;
}

/**
 * Runs `remove` twice. Returns null if both runs succeed and only the writes of `client` are gone, and otherwise what
 * went wrong.
 */
async function describeFailedRemoval(client: CanaryClient, otherClient: CanaryClient): Promise<string | null> {
  if ((await client.runUntilSuccess('remove')) === null) return 'it fails';
  if ((await client.runUntilSuccess('remove')) === null) return 'it fails if there are none';
  if (!(await client.lab.waitUntil(client.timeoutMs, async () => (await client.list())?.size === 0)))
    return 'list fails, or still has them';
  return (await otherClient.countLostRows()) === 0 ? null : 'those of another drill are gone, too';
}

/** Checks that writes and probes fail from every node while all servers are stopped. */
async function tryStopped(context: FolderCaseContext): Promise<void> {
  const { recipe, labFixture, report } = context;
  const client = await prepareLabWithWrite(context, getLabShape(recipe));
  const { lab } = client;
  const probeVariables = getProbeVariables(client);
  const services = recipe.services.map(({ name }) => name);
  await runFaultsAndRecover(context, client, async () => {
    if (services.length > 0) await stopServices(lab, lab.usableNodes, services);
    else await killServers(context, client);
    const scriptNames = (['write', 'probe', 'probeFollower'] as const).filter((name) => client.canary[name] != null);
    const attempts = await Promise.all(
      scriptNames.flatMap((name) =>
        lab.usableNodes.map(async (node) => {
          const result = await client.run(
            name,
            node,
            name === 'write' ? { n: client.nextWriteNumber() } : probeVariables,
          );
          const failure = result.exitCode === 0 ? 'it succeeds' : null;
          return buildCheck(
            `${name} from ${node}`,
            'it fails',
            failure,
            formatScriptOutput(`canary.${name}`, node, result),
          );
        }),
      ),
    );
    for (const check of attempts) report(check);
    // After a failed check, the lab is left as it is.
    const shouldRecover = attempts.every(({ result }) => result !== 'failed');
    // Without services, nothing would restart the killed servers, so the lab cannot be reused.
    if (shouldRecover && services.length === 0) await labFixture.discard();
    return shouldRecover;
  });
}

/** Kills the servers on all nodes, for recipes without services. Nothing restarts them afterwards. */
async function killServers({ recipe }: FolderCaseContext, { lab }: CanaryClient): Promise<void> {
  for (const { id, kill, user } of recipe.databases) {
    if (kill === null) continue;
    const killOn = async (node: string) => {
      await runScriptOrThrow(lab, node, `kill of ${id}`, { text: kill, user, kind: 'node' });
    };
    await waitForAll(lab.usableNodes.map(killOn));
  }
}
