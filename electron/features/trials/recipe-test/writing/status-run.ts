import type { Tested } from '../../scripted/tested.ts';
import { ignoredFields, readStatusLine } from '../../../../core/recipe-folders/observe/status-line.ts';
import type { TestedLab } from '../../scripted/tested-lab.ts';
import { type Check } from '../report.ts';
import { lastLines } from '../../scripted/last-lines.ts';

/** Milliseconds after which a status counts as unknown. */
const statusTimeout = 3000;

/** One run of a status script. */
export interface StatusRun {
  /** Null if it has printed no valid line. */
  readonly role: string | null;
  /** E.g. `role leader`, or why there is no valid line. */
  readonly words: string;
  /** The fields that its kind of database has no use for. */
  readonly ignored: readonly string[];
  readonly stdout: readonly string[];
  readonly stderr: readonly string[];
}

/**
 * Runs the status script of a database on a node. One that takes too long gets a second chance, since the machine can
 * be busy.
 */
export async function runStatus(
  lab: TestedLab,
  database: Tested['databases'][number],
  node: string,
): Promise<StatusRun> {
  const { status = '', user = null } = database;
  const run = () => lab.run(node, { text: status, user, kind: 'node' }, statusTimeout);
  const first = await run();
  const { exitCode, stdout, stderr, timedOut } = first.timedOut ? await run() : first;
  const printed = { ignored: [], stdout: lastLines(stdout), stderr: lastLines(stderr) };
  if (timedOut) return { role: null, words: `no line within ${statusTimeout / 1000} s`, ...printed };
  if (exitCode !== 0) return { role: null, words: `exit code ${exitCode}`, ...printed };
  const read = readStatusLine(stdout);
  if ('problem' in read) return { role: null, words: `it ${read.problem}`, ...printed };
  return {
    role: read.status.role,
    words: `role ${read.status.role}`,
    ...printed,
    ignored: ignoredFields(database, read.status),
  };
}

/** What a status script has printed, for the details of a check. */
export const statusDetails = ({ stdout, stderr }: StatusRun): readonly string[] => [
  ...stdout.map((line) => `stdout: ${line}`),
  ...stderr.map((line) => `stderr: ${line}`),
];

/** The nodes with a server whose state is not known. */
export const silentServers = ({ view }: TestedLab): readonly string[] =>
  view.databases.flatMap(({ replicas }) => replicas.filter(({ kind }) => kind === 'unknown').map(({ node }) => node));

/** A warning for each database whose status script fails on a running node now. It has to work in a broken lab, too. */
export async function silentStatuses(
  recipe: Tested,
  lab: TestedLab,
  except: readonly string[] = [],
): Promise<readonly Check[]> {
  const checks: Check[] = [];
  for (const database of recipe.databases.filter(({ status }) => status !== undefined)) {
    const { replicas = [] } = lab.view.databases.find(({ id }) => id === database.id) ?? {};
    const isRunning = (node: string) => lab.view.nodes.some(({ name, state }) => name === node && state === 'running');
    const silent = replicas.find(({ kind, node }) => kind === 'unknown' && isRunning(node) && !except.includes(node));
    if (silent === undefined) continue;
    const run = await runStatus(lab, database, silent.node);
    if (run.role !== null) continue;
    const what = `status of ${database.id} on ${silent.node}`;
    checks.push({ what, claimed: 'a valid line', happened: run.words, result: 'warning', details: statusDetails(run) });
  }
  return checks;
}
