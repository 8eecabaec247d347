import { execFile } from 'node:child_process';
import { once } from 'node:events';
import { connect, createServer, type AddressInfo } from 'node:net';
import { text } from 'node:stream/consumers';
import { promisify } from 'node:util';
import { expect, it, onTestFinished, vi } from 'vitest';
import type { ForwardView } from '../../../shared/model/forward.ts';
import type { LabSummary } from '../../../shared/model/lab.ts';
import { labView } from '../../../test/e2e/lab/views.ts';
import { startLocalNode } from '../../../test/fakes/engines/local-node.ts';
import { createStubHandlers } from '../../../test/fakes/rpc/handlers.ts';
import { createDirectClient } from '../../lib/rpc/direct-client.ts';
import { Forwards } from './forwards.ts';

vi.setConfig({ testTimeout: 60_000 });
const soon = (check: () => unknown) => vi.waitFor(check, 20_000);
const { signal } = new AbortController();
const greet = (port: number) => text(connect(port, '127.0.0.1').end());

async function listen(port: number) {
  const server = createServer((socket) => socket.on('error', () => undefined).end('hello'));
  await once(server.listen(port, '127.0.0.1'), 'listening');
  onTestFinished(() => void server.close());
  return { server, port: (server.address() as AddressInfo).port };
}

/** The forwards of a backend whose lab `a` has one node: this machine, behind the real `pipe.pl`. */
async function setUp() {
  const node = await startLocalNode();
  const { server, port } = await listen(0);
  const labListeners = new Set<(labs: readonly LabSummary[]) => void>();
  const summary = { name: 'a', nodes: [{ name: 'node-1', state: 'running' }] } as unknown as LabSummary;
  const handlers = createStubHandlers({
    calls: { 'lab.inspect': async () => labView({ nodes: 1, leaders: {} }) },
    topics: {
      labs: (_input, push) => {
        labListeners.add(push);
        push([summary]);
        return () => void labListeners.delete(push);
      },
    },
  });
  const forwards = new Forwards({
    client: createDirectClient(() => handlers),
    engine: node.engine,
    labs: { requireResources: (lab) => node.engine.list(lab) },
    recipes: new Map(),
  });
  const seen = { forwards: [] as readonly ForwardView[] };
  forwards.watch((open) => (seen.forwards = open));
  onTestFinished(async () => {
    forwards.closeAll();
    await soon(() => expect(node.programs.running).toBe(0));
    node.remove();
  });
  const open = (localPort?: number) => forwards.open({ lab: 'a', target: 'node-1', port, localPort }, signal);
  return { forwards, server, open, seen, labListeners, destroyLab: () => labListeners.forEach((push) => push([])) };
}

it('carries a client to the server, and says when that no longer listens', async () => {
  const { open, server, seen } = await setUp();
  const forward = await open();
  expect(forward).toMatchObject({ address: `127.0.0.1:${forward.localPort}`, node: 'node-1', obstacle: null });
  expect(await greet(forward.localPort)).toBe('hello');
  server.close();
  await soon(() => expect(seen.forwards[0]?.obstacle).toContain('Nothing listens'));
});

it('lets no other user of this computer reach the server', async ({ skip }) => {
  skip(process.platform !== 'linux' || process.geteuid?.() !== 0, 'Only root can start a client as another user.');
  const { open, server } = await setUp();
  const { localPort } = await open();
  const onConnection = vi.fn();
  server.on('connection', onConnection);
  const greetAs = (uid: number) =>
    promisify(execFile)('bash', ['-c', `cat </dev/tcp/127.0.0.1/${localPort}`], { uid, cwd: '/', env: {} });
  await expect(greetAs(65_534)).rejects.toThrow('Connection reset');
  expect(onConnection).not.toHaveBeenCalled();
  expect((await greetAs(0)).stdout).toBe('hello');
});

it('takes a free local port if the usual one is in use, but never in place of a requested one', async () => {
  const { open, seen } = await setUp();
  const [first, second] = [await open(), await open()];
  expect(second.localPort).not.toBe(first.localPort);
  await expect(open(first.localPort)).rejects.toMatchObject({ code: 'input/taken', field: 'localPort' });
  expect(seen.forwards.map(({ id }) => id)).toEqual([first.id, second.id]);
});

it.each(['closed', 'lab destroyed', 'backend closed'])('ends, and frees its port: %s', async (how) => {
  const { forwards, open, seen, destroyLab, labListeners } = await setUp();
  const { id, localPort } = await open();
  if (how === 'closed') await forwards.close(id);
  else if (how === 'lab destroyed') destroyLab();
  else forwards.closeAll();
  await soon(() => expect(seen.forwards).toEqual([]));
  expect(labListeners.size).toBe(0);
  expect((await listen(localPort)).port).toBe(localPort);
});
