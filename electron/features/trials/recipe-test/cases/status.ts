import type { FileDatabase, RecipeFile } from '../../../../core/recipe-folders/format/recipe-file.ts';
import type { FolderCase, FolderTrying } from '../case.ts';
import { shapeOf } from '../../scripted/shape.ts';
import { Roles } from '../../scripted/roles.ts';
import { stopServices } from '../../scripted/services.ts';
import type { TestedLab } from '../../scripted/tested-lab.ts';
import type { Check } from '../report.ts';
import { runStatus, statusDetails, type StatusRun } from '../writing/status-run.ts';
import { unformed } from './file.ts';
import { listed } from '../../../../../shared/text/sentences.ts';

/**
 * Milliseconds of processor time above which a status script is too dear: it runs every second or two on every node.
 */
const dearScript = 50;

/** The first run fills caches, so the cheapest of three counts. */
const timed = `TIMEFORMAT='%3U %3S'
for _ in 1 2 3; do time bash -eu -o pipefail -c "$script" >/dev/null 2>&1 || true; done`;

/** Milliseconds for these three. */
const timedTimeout = 30_000;

/** The case that needs the lab of `file/scripts`. */
export const unformedCase: FolderCase = {
  id: 'status/unformed',
  title: 'Before bootstrap, every status is none',
  quick: true,
  run: async ({ recipe, bench, report }) => {
    if (bench.lab === null) await bench.deploy(unformed);
    const lab = await bench.open();
    for (const database of recipe.databases) {
      const run = await runStatus(lab, database, lab.view.nodes[0]?.name ?? '');
      report(checkOfRun(`status of ${database.id}`, 'role none', run, run.role === 'none' ? 'passed' : 'failed'));
    }
  },
};

/** The cases for status scripts in a lab that has formed. */
export const statusCases = (recipe: RecipeFile): readonly FolderCase[] => [
  { id: 'status/healthy', title: 'Every node prints a valid status, and cheaply', quick: true, run: tryHealthy },
  ...(recipe.services.length === 0
    ? []
    : [
        {
          id: 'status/stopped',
          title: 'A stopped server is not shown as working',
          quick: true,
          run: tryStopped,
        } as const,
      ]),
];

const checkOfRun = (what: string, claimed: string, run: StatusRun, result: Check['result']): Check => ({
  what,
  claimed,
  happened: run.words,
  result,
  details: statusDetails(run),
});

async function tryHealthy({ recipe, bench, report }: FolderTrying): Promise<void> {
  const lab = await bench.healthy(shapeOf(recipe));
  for (const database of recipe.databases) {
    const costs = [];
    for (const node of lab.usable) {
      const run = await runStatus(lab, database, node);
      const check = checkOfRun(`status of ${database.id} on ${node}`, 'a valid line', run, 'passed');
      if (run.role === null) report({ ...check, result: 'failed' });
      else if (run.ignored.length > 0)
        report({
          ...check,
          happened: `${run.words}, and ${listed(run.ignored)}, which this kind ignores`,
          result: 'warning',
        });
      else if (run.stderr.length === 0) report(check);
      else report({ ...check, happened: `${run.words}, and errors on stderr`, result: 'warning' });
      costs.push(await processorTime(lab, database, node));
    }
    const cost = Math.max(...costs);
    report({
      what: `processor time of the status of ${database.id}`,
      claimed: `at most ${dearScript} ms`,
      happened: Number.isFinite(cost) ? `${cost} ms` : 'not measured',
      result: cost > dearScript ? 'warning' : 'passed',
    });
  }
}

/** In ms, without what the server spends on its response. Infinite if the script does not end. */
async function processorTime(lab: TestedLab, { status, user }: FileDatabase, node: string): Promise<number> {
  const { stderr } = await lab.run(node, { text: timed, user, kind: 'node', values: { script: status } }, timedTimeout);
  const runs = [...stderr.matchAll(/^(\d+)[.,](\d{3}) (\d+)[.,](\d{3})$/gm)];
  return Math.min(...runs.map(([, a, b, c, d]) => Number(`${a}${b}`) + Number(`${c}${d}`)));
}

async function tryStopped({ recipe, bench, report }: FolderTrying): Promise<void> {
  const lab = await bench.healthy(shapeOf(recipe));
  const roles = new Roles(recipe, lab.view);
  const node = roles.followers[0] ?? roles.pick('leader');
  const services = recipe.services.map(({ name }) => name);
  await stopServices(lab, [node], services);
  for (const database of recipe.databases) {
    const run = await runStatus(lab, database, node);
    const works = run.role === 'leader' || run.role === 'follower';
    const result = works ? 'failed' : run.role === 'stopped' ? 'passed' : 'warning';
    report(checkOfRun(`status of ${database.id}, services of ${node} stopped`, 'role stopped', run, result));
    if (works) return;
  }
  await lab.repair();
}
