import type { FileDatabase, RecipeFile } from '../../../../core/recipe-folders/format/recipe-file.ts';
import type { FolderCase, FolderCaseContext } from '../case.ts';
import { getLabSizeAndSettings } from '../../scripted/lab-shape.ts';
import { LabRoles } from '../../scripted/roles.ts';
import { stopServices } from '../../scripted/services.ts';
import type { TestedLab } from '../../scripted/tested-lab.ts';
import type { CaseCheck } from '../report.ts';
import { runStatusScript, formatStatusOutput, type StatusScriptResult } from '../writing/status-script.ts';
import { unformedShape } from './file.ts';
import { formatList } from '../../../../../shared/text/sentences.ts';

/** The processor time above which a status script gets a warning, since it runs every second or two on every node. */
const maxStatusCpuMs = 50;

/**
 * Runs a script three times, and prints the user and system time of each run. The first run fills caches, so the
 * fastest run counts.
 */
const timingScript = `TIMEFORMAT='%3U %3S'
for _ in 1 2 3; do time bash -eu -o pipefail -c "$script" >/dev/null 2>&1 || true; done`;

/** The timeout for all three runs. */
const timingTimeoutMs = 30_000;

/**
 * The case that checks the status scripts before the recipe's `bootstrap` script has formed the cluster. If an earlier
 * case has deployed a lab, this one reuses it.
 */
export const unformedCase: FolderCase = {
  id: 'status/unformed',
  title: 'Before bootstrap, every status is none',
  isInQuickRun: true,
  run: async ({ recipe, labFixture, reportCheck }) => {
    if (labFixture.lab === null) await labFixture.deploy(unformedShape);
    const lab = await labFixture.open();
    for (const database of recipe.databases) {
      const statusRun = await runStatusScript(lab, database, lab.view.nodes[0]?.name ?? '');
      reportCheck(
        buildStatusCheck(
          `status of ${database.id}`,
          'role none',
          statusRun,
          statusRun.role === 'none' ? 'passed' : 'failed',
        ),
      );
    }
  },
};

/** Returns the recipe-test cases for status scripts in a lab whose cluster has formed. */
export const statusCases = (recipe: RecipeFile): readonly FolderCase[] => [
  {
    id: 'status/healthy',
    title: 'Every node prints a valid status, and cheaply',
    isInQuickRun: true,
    run: testHealthyStatus,
  },
  ...(recipe.services.length === 0
    ? []
    : [
        {
          id: 'status/stopped',
          title: 'A stopped server is not shown as working',
          isInQuickRun: true,
          run: testStoppedStatus,
        } as const,
      ]),
];

const buildStatusCheck = (
  subject: string,
  expected: string,
  statusRun: StatusScriptResult,
  result: CaseCheck['result'],
): CaseCheck => ({
  what: subject,
  claimed: expected,
  happened: statusRun.summary,
  result,
  details: formatStatusOutput(statusRun),
});

/**
 * Runs each status script on each node of a healthy lab. Output without a valid status line fails the case. Warnings
 * are given for fields that the kind of database ignores, for output on stderr, and for too much processor time.
 */
async function testHealthyStatus({ recipe, labFixture, reportCheck }: FolderCaseContext): Promise<void> {
  const lab = await labFixture.getHealthyLab(getLabSizeAndSettings(recipe));
  for (const database of recipe.databases) {
    const cpuTimesMs = [];
    for (const node of lab.usableNodes) {
      const statusRun = await runStatusScript(lab, database, node);
      const check = buildStatusCheck(`status of ${database.id} on ${node}`, 'a valid line', statusRun, 'passed');
      const hasValidLine = statusRun.role !== null;
      if (!hasValidLine) reportCheck({ ...check, result: 'failed' });
      else if (statusRun.ignoredFields.length > 0)
        reportCheck({
          ...check,
          happened: `${statusRun.summary}, and ${formatList(statusRun.ignoredFields)}, which this kind ignores`,
          result: 'warning',
        });
      else if (statusRun.stderr.length === 0) reportCheck(check);
      else reportCheck({ ...check, happened: `${statusRun.summary}, and errors on stderr`, result: 'warning' });
      cpuTimesMs.push(await measureCpuMs(lab, database, node));
    }
    const worstCpuMs = Math.max(...cpuTimesMs);
    reportCheck({
      what: `processor time of the status of ${database.id}`,
      claimed: `at most ${maxStatusCpuMs} ms`,
      happened: Number.isFinite(worstCpuMs) ? `${worstCpuMs} ms` : 'not measured',
      result: worstCpuMs > maxStatusCpuMs ? 'warning' : 'passed',
    });
  }
}

/**
 * Measures the processor time of a status script, excluding what the server spends on its response. Infinite if the
 * script does not finish.
 */
async function measureCpuMs(lab: TestedLab, { status, user }: FileDatabase, node: string): Promise<number> {
  const { stderr } = await lab.runScript(
    node,
    { text: timingScript, user, variableScope: 'node', extraVariables: { script: status } },
    timingTimeoutMs,
  );
  // A line such as `0.012 0.004` has the user and the system time in seconds. Dropping the decimal separator turns each
  // into milliseconds.
  const timingLines = [...stderr.matchAll(/^(\d+)[.,](\d{3}) (\d+)[.,](\d{3})$/gm)];
  const totalsMs = timingLines.map(
    ([, userSeconds, userMs, systemSeconds, systemMs]) =>
      Number(`${userSeconds}${userMs}`) + Number(`${systemSeconds}${systemMs}`),
  );
  return Math.min(...totalsMs);
}

/**
 * Stops the services of one node, and checks that its status scripts print the role `stopped`. The roles `leader` and
 * `follower` fail the case, and any other result is a warning.
 */
async function testStoppedStatus({ recipe, labFixture, reportCheck }: FolderCaseContext): Promise<void> {
  const lab = await labFixture.getHealthyLab(getLabSizeAndSettings(recipe));
  const roles = new LabRoles(recipe, lab.view);
  const node = roles.followers[0] ?? roles.pickNode('leader');
  const services = recipe.services.map(({ name }) => name);
  await stopServices(lab, [node], services);
  for (const database of recipe.databases) {
    const statusRun = await runStatusScript(lab, database, node);
    const isShownAsWorking = statusRun.role === 'leader' || statusRun.role === 'follower';
    const resultIfNotWorking = statusRun.role === 'stopped' ? 'passed' : 'warning';
    const result = isShownAsWorking ? 'failed' : resultIfNotWorking;
    reportCheck(
      buildStatusCheck(`status of ${database.id}, services of ${node} stopped`, 'role stopped', statusRun, result),
    );
    if (isShownAsWorking) return;
  }
  await lab.repair();
}
