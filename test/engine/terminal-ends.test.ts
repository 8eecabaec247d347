import { expect, it, onTestFinished } from 'vitest';
import type { TerminalInfo } from '../../shared/model/terminal.ts';
import { startBackend } from '../e2e/backend.ts';
import { defaultTestTerminalSize, waitForValue, setUpTerminalNode } from './terminal-node.ts';

const node = setUpTerminalNode();

it('a terminal ends after its shell has exited and all output was sent', async () => {
  const { terminalId } = await node.open();
  const one = node.page(terminalId);
  one.type('seq 1 20000; exit 3\r');
  await waitForValue(one.ended, (ended) => ended);
  expect(one.text()).toContain('\r\n20000\r\n');
  expect(node.terminals.list(node.lab)).toEqual([]);
  expect(() => node.terminals.attach(terminalId, { onOutput: () => undefined, onEnd: () => undefined })).toThrow(
    'closed',
  );
});

it('closing a terminal ends all its processes, even those that ignore signals', async () => {
  const { terminalId } = await node.open();
  const one = node.page(terminalId);
  one.type('trap "" HUP TERM; sleep 300 & sleep 301\r');
  await waitForValue(
    () => node.terminals.getForegroundCommand(terminalId),
    ({ busy }) => busy,
  );
  await node.terminals.close(terminalId);
  expect(one.ended()).toBe(true);
  await waitForValue(node.shells, (count) => count === 0);
  await node.open('a');
  await node.open('b');
  expect(node.terminals.closeAll(node.lab, 'node-2')).toBe(0);
  expect(node.terminals.closeAll(node.lab)).toBe(2);
  await waitForValue(node.shells, (count) => count === 0);
});

it('the terminals of a killed backend end with all their processes, and those of other backends continue', async () => {
  const other = await node.open();
  const backend = await startBackend({});
  onTestFinished(() => backend.close('SIGKILL'));
  await backend.client.call('engine.look', {});
  const { terminalId } = await backend.client.call('terminal.open', {
    lab: node.lab,
    node: 'node-1',
    key: 'killed',
    ...defaultTestTerminalSize,
  });
  const stream = backend.client.stream(
    terminalId,
    () => undefined,
    () => undefined,
  );
  stream.write(Buffer.from('trap "" HUP; sleep 300 & sleep 301\r'));
  const left = () => node.shells(terminalId);
  await waitForValue(left, (count) => count === 3);
  await backend.close('SIGKILL');
  await waitForValue(left, (count) => count === 0);
  expect(await node.shells(other.terminalId)).toBe(1);
});

it('background processes keep running after the user exits the shell', async () => {
  const before = await node.processes();
  const { terminalId } = await node.open();
  const one = node.page(terminalId);
  one.type('sleep 302 & exit\r');
  await waitForValue(one.ended, (ended) => ended);
  await waitForValue(node.processes, (count) => count === before + 1);
  expect(await node.shells(terminalId)).toBe(1);
});

it('a terminal waits while its node is stopped, and gets a new shell when the node starts', async () => {
  const { terminalId } = await node.open('restart');
  const states: TerminalInfo['state'][] = [];
  node.terminals.watch(terminalId, (info) => {
    if (states.at(-1) !== info.state) states.push(info.state);
  });
  const one = node.page(terminalId);
  one.type('echo old-\x24((40+2))\r');
  await one.saw('old-42');
  await node.engine.nodes.kill(node.id);
  await waitForValue(
    () => states.at(-1),
    (state) => state === 'waiting',
  );
  await one.saw('The shell ended because');
  expect((await node.open('restart')).state).toBe('waiting');
  const early = await node.open('opened while down');
  expect(early.state).toBe('waiting');

  await node.engine.nodes.start(node.id);
  await waitForValue(
    () => node.terminals.list(node.lab).map((info) => info.state),
    (all) => all.every((state) => state === 'open'),
  );
  expect(states.at(-1)).toBe('open');
  await one.saw('This is a new shell');
  one.type('echo new-\x24((40+2))\r');
  await one.saw('new-42');
  const two = node.page(early.terminalId);
  two.type('echo early-\x24((40+2))\r');
  await two.saw('early-42');

  await node.engine.nodes.stop(node.id, 0);
  await node.engine.nodes.start(node.id);
  await waitForValue(
    () => states,
    (all) => all.length === 5,
  );
  expect(states).toEqual(['open', 'waiting', 'open', 'waiting', 'open']);
  one.type('echo third-\x24((40+2))\r');
  await one.saw('third-42');
});
