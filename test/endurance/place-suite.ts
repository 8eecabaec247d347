import { expect, test } from 'vitest';
import type { LabView } from '../../shared/model/lab.ts';
import type { LogLine } from '../../shared/model/logs.ts';
import { quorateJson, inspectWithCli, quorate, startQuorate } from '../engine/quorate.ts';
import { retryInNode, getRowCommands } from '../engine/recipe-rows.ts';
import { until } from '../engine/until.ts';
import { markIfSplit } from '../engine/expect-safe.ts';
import { listAllowArguments } from '../engine/allow-needs.ts';

/** A lab to test on an engine target other than the container engine. */
export interface EngineTargetLab {
  readonly recipe: string;
  readonly nodes: number;
  /** Recipe settings, each as `KEY=VALUE`. */
  readonly settings?: readonly string[];
  /** Runs additional checks that are specific to this lab. */
  readonly more?: (lab: string) => Promise<void>;
}

/** Runs the command line and expects exit code 0. Only the command's own timeouts apply. */
export async function expectQuorateSucceeds(...args: readonly string[]): Promise<void> {
  const { exitCode, stderr } = await startQuorate(args).ended;
  expect(exitCode, `quorate ${args.join(' ')}\n${stderr}`).toBe(0);
}

/** Repeats `inspect` until the view is as expected. */
export function waitForInspectedView(lab: string, isExpected: (view: LabView) => boolean): Promise<LabView> {
  let last: LabView | null = null;
  return until(
    async () => (isExpected((last = await inspectWithCli(lab))) ? last : null),
    () => ({ state: last?.state, warnings: last?.warnings, entities: last?.entities }),
    120_000,
  ).catch((error: unknown) => {
    throw markIfSplit(error, last);
  });
}

/**
 * Checks that `quorate logs` can read all logs of a node, and that they have timestamped lines from the last three
 * hours.
 */
export async function expectNodeLogs(lab: string, node: string): Promise<void> {
  const { exitCode, stdout, stderr } = await quorate('logs', lab, node, '--since', '3h', '--json');
  expect(exitCode, stderr).toBe(0);
  const lines = stdout.split('\n').flatMap((line) => (line === '' ? [] : (JSON.parse(line) as LogLine)));
  const timed = lines.filter(({ untimed }) => untimed !== true);
  expect(new Set(timed.map((line) => line.node)), stderr).toEqual(new Set([node]));
}

/**
 * Registers a test for each lab. It deploys the lab with `--on`, writes on one node, reads on another, reads the logs,
 * and destroys the lab.
 * @param place the engine target, as given to `--on`
 */
export function testLabsOnTarget(place: string, labs: readonly EngineTargetLab[]): void {
  for (const { recipe, nodes, settings = [], more } of labs) {
    const lab = `${place.replace(/:.*/, '')}-${recipe}-${process.pid % 1000}`;
    test(
      `${[recipe, ...settings].join(' ')} works with ${nodes} nodes`,
      { timeout: 1_800_000, tags: ['independent'] },
      async ({ onTestFailed }) => {
        onTestFailed(async () => void (await quorate('destroy', lab, '--yes')));
        const options = ['--on', place, '--name', lab, '--nodes', String(nodes), ...listAllowArguments(recipe)];
        await expectQuorateSucceeds('deploy', recipe, ...options, ...settings.flatMap((setting) => ['--set', setting]));
        await waitForInspectedView(lab, ({ state }) => state === 'complete');
        const { write, read } = getRowCommands(recipe);
        await retryInNode(lab, 'node-1', write('written'));
        expect(await retryInNode(lab, `node-${nodes}`, `${read} | grep -o written`)).toBe('written');
        await expectNodeLogs(lab, 'node-1');
        await more?.(lab);
        expect(await quorateJson('destroy', lab, '--yes')).toMatchObject([{ receipt: { remained: [] } }]);
      },
    );
  }
}
