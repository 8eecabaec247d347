import type { RecipeUnderTest } from '../../scripted/recipe-under-test.ts';
import { listIgnoredFields, parseStatusLine } from '../../../../core/recipe-folders/observe/status-line.ts';
import type { TestedLab } from '../../scripted/tested-lab.ts';
import { type CaseCheck } from '../report.ts';
import { getLastOutputLines } from '../../scripted/last-lines.ts';

/** The time after which a status counts as unknown. */
const statusTimeoutMs = 3000;

/** The result of running a recipe's status script. */
export interface StatusScriptResult {
  /** The role that the script printed. Null if it printed no valid line. */
  readonly role: string | null;
  /** What happened, as a check reports it: e.g. `role leader`, or why there is no valid line. */
  readonly summary: string;
  /** The printed fields that this kind of database does not use. */
  readonly ignoredFields: readonly string[];
  readonly stdout: readonly string[];
  readonly stderr: readonly string[];
}

/**
 * Runs the status script of a database on a node, and parses its output. After a timeout it tries once more, since the
 * machine can be busy.
 */
export async function runStatusScript(
  lab: TestedLab,
  database: RecipeUnderTest['databases'][number],
  node: string,
): Promise<StatusScriptResult> {
  const { status = '', user = null } = database;
  const runOnce = () => lab.runScript(node, { text: status, user, variableScope: 'node' }, statusTimeoutMs);
  const firstAttempt = await runOnce();
  const { exitCode, stdout, stderr, timedOut } = firstAttempt.timedOut ? await runOnce() : firstAttempt;
  const output = { ignoredFields: [], stdout: getLastOutputLines(stdout), stderr: getLastOutputLines(stderr) };
  if (timedOut) return { role: null, summary: `no line within ${statusTimeoutMs / 1000} s`, ...output };
  if (exitCode !== 0) return { role: null, summary: `exit code ${exitCode}`, ...output };
  const parsed = parseStatusLine(stdout);
  if ('problem' in parsed) return { role: null, summary: `it ${parsed.problem}`, ...output };
  return {
    role: parsed.status.role,
    summary: `role ${parsed.status.role}`,
    ...output,
    ignoredFields: listIgnoredFields(database, parsed.status),
  };
}

/** Returns a status script's output as lines, for the details of a check. */
export const formatStatusOutput = ({ stdout, stderr }: StatusScriptResult): readonly string[] => [
  ...stdout.map((line) => `stdout: ${line}`),
  ...stderr.map((line) => `stderr: ${line}`),
];

/** Returns the nodes with a server whose state is unknown. */
export const listUnresponsiveServers = ({ view }: TestedLab): readonly string[] =>
  view.databases.flatMap(({ replicas }) => replicas.filter(({ kind }) => kind === 'unknown').map(({ node }) => node));

/**
 * Returns a warning check for each database whose status script currently fails on a running node, since the script has
 * to work in a broken lab too.
 */
export async function checkFailingStatusScripts(
  recipe: RecipeUnderTest,
  lab: TestedLab,
  excludedNodes: readonly string[] = [],
): Promise<readonly CaseCheck[]> {
  const checks: CaseCheck[] = [];
  for (const database of recipe.databases.filter(({ status }) => status !== undefined)) {
    const { replicas = [] } = lab.view.databases.find(({ id }) => id === database.id) ?? {};
    const isRunning = (node: string) => lab.view.nodes.some(({ name, state }) => name === node && state === 'running');
    const unresponsiveReplica = replicas.find(
      ({ kind, node }) => kind === 'unknown' && isRunning(node) && !excludedNodes.includes(node),
    );
    if (unresponsiveReplica === undefined) continue;
    const scriptResult = await runStatusScript(lab, database, unresponsiveReplica.node);
    const hasValidLine = scriptResult.role !== null;
    if (hasValidLine) continue;
    const what = `status of ${database.id} on ${unresponsiveReplica.node}`;
    checks.push({
      what,
      claimed: 'a valid line',
      happened: scriptResult.summary,
      result: 'warning',
      details: formatStatusOutput(scriptResult),
    });
  }
  return checks;
}
