import { waitForAll } from '../../../../lib/wait-for-all.ts';
import { buildCheck, type FolderCase, type FolderCaseContext } from '../case.ts';
import { getLabSizeAndSettings } from '../../scripted/lab-shape.ts';
import { runScriptOrThrow, stopServices } from '../../scripted/services.ts';
import { CanaryClient, formatScriptOutput } from '../../scripted/canary-client.ts';
import { runFaultsAndRecover, prepareLabWithWrite } from '../writing/faults.ts';
import { describeNodesMissingWrite } from '../writing/judge-fault.ts';

/**
 * The recipe-test cases that verify the recipe's test client (its `canary` scripts), on which all later cases rely.
 *
 * The client makes numbered writes. The script `write` stores a number, `has` tests for one, `list` prints all, and
 * `remove` deletes them. `prepare` sets the database up for them. `probe` and `probeFollower` test a server without
 * writing.
 *
 * Several clients can share a database, so each stores its numbers under its own series name. Scripts get that name as
 * `$drill`, which is why the messages say "drill".
 */
export const canaryCases: readonly FolderCase[] = [
  {
    id: 'canary/writes',
    title: 'The client finds its writes, and no others',
    isInQuickRun: true,
    run: checkScriptsOnHealthyLab,
  },
  {
    id: 'canary/stopped',
    title: 'With all servers stopped, no write is acknowledged',
    isInQuickRun: true,
    run: checkScriptsWithServersStopped,
  },
];

/** Checks each script on a healthy lab. */
async function checkScriptsOnHealthyLab(context: FolderCaseContext): Promise<void> {
  const client = await prepareLabWithWrite(context, getLabSizeAndSettings(context.recipe));
  const { lab } = client;
  // `failure` says what happened instead of the expected outcome, and is null if the check has passed.
  const reportCheck = (what: string, expected: string, failure: string | null) =>
    context.reportCheck(buildCheck(what, expected, failure, client.lastFailureOutput));
  // `runUntilSuccess` returns null if the script never succeeded.
  const describeRunFailure = (successfulRun: unknown) => (successfulRun === null ? 'it fails' : null);
  if (client.scripts.prepare !== null)
    reportCheck('prepare, a second time', 'it succeeds', describeRunFailure(await client.runUntilSuccess('prepare')));
  for (const node of lab.usableNodes)
    reportCheck(
      `write from ${node}`,
      'all copies get it',
      await verifyWriteReplicated(client, await client.write([node])),
    );

  const unwrittenNumber = client.nextWriteNumber();
  await checkUnwrittenIsAbsent(context, client, unwrittenNumber);
  // The next check must not show the output of an earlier failure.
  client.lastFailureOutput = [];
  const listedNumbers = await client.list();
  reportCheck(
    'list',
    'a line DRILL N for each write',
    describeWrongList(listedNumbers, client.expectedWrites, unwrittenNumber),
  );
  if (client.scripts.probe !== null)
    reportCheck(
      'probe',
      'it succeeds',
      describeRunFailure(await client.runUntilSuccess('probe', () => getProbeVariables(client))),
    );

  // A second client writes to the same lab, to show that `remove` spares the writes of another series.
  const otherClient = await prepareLabWithWrite(context, getLabSizeAndSettings(context.recipe));
  reportCheck(
    'remove, twice',
    'only the writes of its drill are gone',
    await describeFailedRemoval(client, otherClient),
  );
}

/** Returns the `server` variable for a `probe` of the server that accepts writes. */
function getProbeVariables({ lab, roles }: CanaryClient): { readonly server: string } {
  const node = roles.pickNode('leader');
  return { server: lab.view.nodes.find(({ name }) => name === node)?.addresses[0]?.address ?? '' };
}

/** Checks that the `has` script reports a number that was never written as absent, on every node. */
async function checkUnwrittenIsAbsent(
  { reportCheck }: FolderCaseContext,
  client: CanaryClient,
  n: number,
): Promise<void> {
  for (const node of client.lab.usableNodes) {
    const result = await client.run('has', node, { n });
    const details = formatScriptOutput('canary.has', node, result);
    const expectedResponse = 'no';
    const wrongResponse = result.exitCode === 0 ? 'yes' : null;
    const check = buildCheck(`has on ${node}, for another number`, expectedResponse, wrongResponse, details);
    // Output on stderr earns a warning, because a trial takes such output to mean that the replica cannot be read.
    const isNoisy = check.result === 'passed' && result.stderr.trim() !== '';
    reportCheck(isNoisy ? { ...check, happened: 'no, but with errors on stderr', result: 'warning', details } : check);
  }
}

/**
 * Checks that write `n` has reached all replicas. If so, adds it to the rows that the client expects, and returns null.
 * Otherwise returns what went wrong.
 * @param n null if the write failed
 */
async function verifyWriteReplicated(client: CanaryClient, n: number | null): Promise<string | null> {
  if (n === null) return 'it fails';
  const nodesMissingWrite = await client.findNodesMissingWrite(n);
  if (nodesMissingWrite.length > 0) return `it was acknowledged, but ${describeNodesMissingWrite(nodesMissingWrite)}`;
  client.expectedWrites.add(n);
  return null;
}

/**
 * Returns what is wrong with the output of the `list` script, or null if it is right.
 * @param listedNumbers null if the script failed
 */
function describeWrongList(
  listedNumbers: ReadonlySet<number> | null,
  expectedNumbers: ReadonlySet<number>,
  unwrittenNumber: number,
): string | null {
  if (listedNumbers === null) return 'it fails';
  const missing = [...expectedNumbers].filter((n) => !listedNumbers.has(n));
  if (missing.length > 0) return `${missing.length} of ${expectedNumbers.size} are missing`;
  return listedNumbers.has(unwrittenNumber) ? 'it has a number that was not written' : null;
}

/**
 * Runs `remove` twice. Returns null if both runs succeed and only the writes of `client` are gone, and otherwise what
 * went wrong.
 */
async function describeFailedRemoval(client: CanaryClient, otherClient: CanaryClient): Promise<string | null> {
  if ((await client.runUntilSuccess('remove')) === null) return 'it fails';
  if ((await client.runUntilSuccess('remove')) === null) return 'it fails if there are none';
  const isListEmpty = async () => (await client.list())?.size === 0;
  if (!(await client.lab.waitUntil(client.timeoutMs, isListEmpty))) return 'list fails, or still has them';
  return (await otherClient.countAndForgetLostWrites()) === 0 ? null : 'those of another drill are gone, too';
}

/**
 * Checks that writes and probes fail from every node while all servers are stopped. If the recipe declares services,
 * those are stopped, and the lab is recovered afterwards. Otherwise the servers are killed, and the lab is destroyed
 * afterwards, since nothing would restart them. After a failed check, the lab is left as it is.
 */
async function checkScriptsWithServersStopped(context: FolderCaseContext): Promise<void> {
  const { recipe, labFixture, reportCheck } = context;
  const client = await prepareLabWithWrite(context, getLabSizeAndSettings(recipe));
  const { lab } = client;
  const probeVariables = getProbeVariables(client);
  const services = recipe.services.map(({ name }) => name);
  // Returns whether `runFaultsAndRecover` should then recover the lab, provided that it still exists.
  const stopServersAndCheck = async (): Promise<boolean> => {
    if (services.length > 0) await stopServices(lab, lab.usableNodes, services);
    else await killServers(context, client);
    const definedScriptNames = (['write', 'probe', 'probeFollower'] as const).filter(
      (name) => client.scripts[name] != null,
    );
    const checks = await Promise.all(
      definedScriptNames.flatMap((name) =>
        lab.usableNodes.map((node) => checkScriptFails(client, name, node, probeVariables)),
      ),
    );
    for (const check of checks) reportCheck(check);
    if (checks.some(({ result }) => result === 'failed')) return false;
    if (services.length === 0) await labFixture.destroyLab();
    return true;
  };
  await runFaultsAndRecover(context, client, stopServersAndCheck);
}

/** Runs a script on a node, and returns a check that passes if the script fails. */
async function checkScriptFails(
  client: CanaryClient,
  name: 'write' | 'probe' | 'probeFollower',
  node: string,
  probeVariables: { readonly server: string },
): Promise<ReturnType<typeof buildCheck>> {
  const result = await client.run(name, node, name === 'write' ? { n: client.nextWriteNumber() } : probeVariables);
  const failure = result.exitCode === 0 ? 'it succeeds' : null;
  return buildCheck(`${name} from ${node}`, 'it fails', failure, formatScriptOutput(`canary.${name}`, node, result));
}

/** Kills the servers on all nodes, for recipes without services. Nothing restarts them afterwards. */
async function killServers({ recipe }: FolderCaseContext, { lab }: CanaryClient): Promise<void> {
  for (const { id, kill: killScript, user } of recipe.databases) {
    if (killScript === null) continue;
    const killOn = async (node: string) => {
      await runScriptOrThrow(lab, node, `kill of ${id}`, { text: killScript, user, variableScope: 'node' });
    };
    await waitForAll(lab.usableNodes.map(killOn));
  }
}
