import { afterAll, beforeAll, expect, it } from 'vitest';
import { createRecipeStore } from '../../electron/backend/all-recipes.ts';
import { createMemoryTransports } from '../../electron/lib/rpc/memory-transport.ts';
import { serveClient } from '../../electron/lib/rpc/rpc-server.ts';
import { readWalkthrough } from '../../electron/features/walkthroughs/parsing/read-walkthrough.ts';
import { runWalkthrough } from '../../electron/features/walkthroughs/run-walkthrough.ts';
import {
  resolveWalkthroughPath,
  listShippedWalkthroughs,
  readWalkthroughText,
} from '../../electron/features/walkthroughs/storage/shipped.ts';
import { createWorkbench } from '../../electron/backend/workbench.ts';
import { RpcClient } from '../../shared/rpc/rpc-client.ts';
import { allowAllNeeds } from '../engine/allow-needs.ts';

const names = await listShippedWalkthroughs();
const recipes = createRecipeStore();

const workbench = createWorkbench();
const [near, far] = createMemoryTransports();
serveClient(far, workbench.handlers);
const client = new RpcClient(near);

beforeAll(() => client.call('engine.look', {}));
beforeAll(() => allowAllNeeds(client));
afterAll(async () => {
  client.close();
  await workbench.close();
});

it.each(names)(
  'plays %s: every check is open before its command and done after it',
  { timeout: 1_200_000, tags: ['independent'] },
  async (name) => {
    const { walkthrough, problems } = readWalkthrough(
      await readWalkthroughText(await resolveWalkthroughPath(name)),
      recipes,
    );
    expect(problems).toEqual([]);
    if (walkthrough === null) expect.fail(`${name} cannot be read.`);
    const reports = await runWalkthrough(walkthrough, {
      client,
      engine: workbench.engine,
      signal: new AbortController().signal,
      lab: `walk-${names.indexOf(name)}-${process.pid}`,
      onProgress: () => undefined,
      onStep: ({ step, seconds }) => process.stdout.write(`${name}: ${step} ${seconds} s\n`),
    });
    expect(reports.flatMap(({ faults }) => faults)).toEqual([]);
    expect(reports).toHaveLength(walkthrough.steps.length);
  },
);
