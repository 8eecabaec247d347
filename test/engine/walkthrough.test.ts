import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { createMemoryTransports } from '../../electron/lib/rpc/memory-transport.ts';
import { serveClient } from '../../electron/lib/rpc/rpc-server.ts';
import { LabShell } from '../../electron/features/walkthroughs/session/lab-shell.ts';
import { listCommandBlocks } from '../../electron/features/walkthroughs/tasks.ts';
import { createWorkbench, type Workbench } from '../../electron/backend/workbench.ts';
import { RpcClient } from '../../shared/rpc/rpc-client.ts';
import type { WalkthroughView } from '../../shared/walkthrough/view.ts';

/** Plays a walkthrough as the app does: with a terminal, saved outputs, and jumps by snapshots. */
const text = `---
title: Tokens
minutes: 1
recipe: ovn-raft
nodes: 3
settings: { demo: false, electionTimer: 500 }
---

## Begin

\`\`\`bash node-1 save=token
echo a-secret-$((6 * 7))
\`\`\`

\`\`\`bash node-2
ovn-nbctl ls-add $token
\`\`\`

- [ ] The switch exists \`logical.switches.a-secret-42\`

## Lose a node

\`\`\`bash quorate
quorate kill $lab node-3
\`\`\`

- [ ] node-3 is down \`nodes.node-3.state = stopped\`
- [ ] The others still write \`node-2$ ovn-nbctl --timeout=2 get-connection\`
`;

let folder: string;
let workbench: Workbench;
let client: RpcClient;
let lab = '';

beforeAll(async () => {
  folder = await mkdtemp(join(tmpdir(), 'quorate-walkthrough-'));
  process.env['XDG_STATE_HOME'] = folder;
  workbench = createWorkbench();
  const [near, far] = createMemoryTransports();
  serveClient(far, workbench.handlers);
  client = new RpcClient(near);
  await client.call('engine.look', {});
  const name = join(folder, 'tokens.md');
  await writeFile(name, text);
  ({ lab } = await client.call('walkthrough.start', { name, confirmed: true }));
  await seen(({ work, steps }) => work === null && steps[0]?.hasSnapshot === true);
});

afterAll(async () => {
  const { runId } = await client.call('lab.destroy', { lab });
  await new Promise<void>((resolve) => {
    client.subscribe('run', { runId }, ({ state }) => {
      if (state !== 'running') resolve();
    });
  });
  client.close();
  await workbench.close();
  await rm(folder, { recursive: true });
});

/** Waits for a view of the walkthrough, and fails with the last one after a minute. */
function seen(wanted: (view: WalkthroughView) => boolean): Promise<WalkthroughView> {
  return new Promise((resolve, reject) => {
    let last: WalkthroughView | null = null;
    const timer = setTimeout(() => reject(new Error(`Last seen: ${JSON.stringify(last)}`)), 60_000);
    const unsubscribe = client.subscribe('walkthrough', { lab }, (view) => {
      last = view;
      if (view === null || !wanted(view)) return;
      clearTimeout(timer);
      setImmediate(() => unsubscribe());
      resolve(view);
    });
  });
}

it('takes a saved output from a real terminal, and sees what is typed there', async () => {
  const { terminalId } = await client.call('terminal.open', { lab, node: 'node-1', key: 'a', cols: 80, rows: 24 });
  const saved = seen(({ commands }) => commands['begin.command-2']?.values[0]?.maskedValue != null);
  const begun = await seen(() => true);
  expect(begun.commands['begin.command-1']?.state).toBe('todo');
  const terminal = client.stream(
    terminalId,
    () => undefined,
    () => undefined,
  );
  const { text: typed } = await client.call('walkthrough.fill', { lab, command: 'begin.command-1' });
  terminal.write(Buffer.from(`${typed}\n`));
  expect((await saved).commands['begin.command-2']?.values).toEqual([
    { name: 'token', maskedValue: '••••••', step: 0 },
  ]);
  expect(await client.call('walkthrough.fill', { lab, command: 'begin.command-2' })).toEqual({
    node: 'node-2',
    text: 'ovn-nbctl ls-add a-secret-42',
  });
});

it('does the rest of a step in the terminal that a page opens for it', async () => {
  let screen = '';
  const solving = seen(({ work }) => work?.terminal?.node === 'node-2').then(async () => {
    const { terminalId } = await client.call('terminal.open', { lab, node: 'node-2', key: 'b', cols: 80, rows: 24 });
    const onData = (bytes: Uint8Array) => (screen += Buffer.from(bytes).toString());
    client.stream(terminalId, onData, () => undefined);
  });
  const solved = seen(({ complete }) => complete);
  await seen(() => true);
  await Promise.all([client.call('walkthrough.solve', { lab }), solving]);
  expect(await solved).toMatchObject({ error: null });
  expect(screen).toContain('ovn-nbctl ls-add a-secret-42');
});

it('counts a failure before a pipe without a terminal, too, but not a broken pipe', async () => {
  const shell = new LabShell(lab, { client, engine: workbench.engine });
  const command = listCommandBlocks((await seen(() => true)).step.blocks)[1] ?? expect.fail();
  const exitCodes = [];
  for (const text of [
    '(exit 3) | cat',
    'yes | head -n 1\nyes | head -n 1',
    'false\ntrue',
    'false && true',
    'false || true',
  ])
    exitCodes.push((await shell.run({ ...command, text }, new AbortController().signal)).exitCode);
  expect(exitCodes).toEqual([3, 0, 1, 1, 0]);
});

it('jumps to a step by playing the one before it, then by its snapshot', async () => {
  await client.call('walkthrough.jump', { lab, step: 1 });
  expect(await seen(({ checks }) => Object.keys(checks).length === 2)).toMatchObject({
    at: 1,
    steps: [{ hasSnapshot: true }, { hasSnapshot: true }],
  });
  await client.call('walkthrough.solve', { lab });
  await seen(({ complete }) => complete);
  const began = performance.now();
  await client.call('walkthrough.jump', { lab, step: 1 });
  process.stdout.write(`jump by snapshot: ${Math.round(performance.now() - began)} ms\n`);
  const view = await seen(({ checks }) => checks['lose-a-node.check-1']?.state === 'open');
  expect(view.complete).toBe(false);
});
