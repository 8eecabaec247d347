import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { Images } from '../../electron/engines/images/images.ts';
import type { ExperimentReport } from '../../shared/public/experiment.ts';
import { openEngine } from './open-engine.ts';
import { buildCli, startQuorate } from './quorate.ts';
import { docker, listEngineObjects } from './run-lab.ts';

const root = join(import.meta.dirname, '..', '..');
const folder = join(root, 'examples', 'failover');
const image = `orders-${process.pid}`;

async function runExample(...options: readonly string[]) {
  const args = ['run', join(folder, 'ha.quorate.yaml'), '--image', image, '--during', 'split-brain'];
  const { exitCode, stdout, stderr } = await startQuorate([...args, '--ready', 'connected', '--json', ...options])
    .ended;
  if (stdout === '') throw new Error(stderr);
  const { lab, application } = JSON.parse(stdout) as ExperimentReport;
  expect(await listEngineObjects(lab)).toEqual([]);
  return { exitCode, outcome: application?.outcome, lastLine: application?.lines.at(-1)?.text };
}

beforeAll(async () => {
  await buildCli();
  // Quorate's smallest image is Debian too, and needs no registry.
  const engine = await openEngine();
  const images = new Images({ engine, imagesFolder: join(root, 'resources', 'images') });
  const base = await images.ensure('net', () => undefined, AbortSignal.timeout(600_000)).finally(() => engine.close());
  await docker('build', '--build-arg', `BASE=${base}`, '--tag', image, folder);
}, 900_000);
afterAll(() => docker('rmi', '--no-prune', image), 60_000);

test(
  'with the default options of its driver, the example hangs during a split brain',
  { timeout: 400_000 },
  async () => {
    expect(await runExample()).toEqual({
      exitCode: 1,
      outcome: 'failed',
      lastLine: expect.stringMatching(/^FAILED: a query hung for \d+ s$/) as string,
    });
  },
);

test('with timeouts, it passes', { timeout: 400_000 }, async () => {
  expect(await runExample('--env', 'TIMEOUT_MS=3000')).toEqual({
    exitCode: 0,
    outcome: 'passed',
    lastLine: expect.stringMatching(/^all \d+ orders are there, and no query hung$/) as string,
  });
});
