import { expect, it } from 'vitest';
import { defaultTestTerminalSize, waitForValue, setUpTerminalNode } from './terminal-node.ts';

const node = setUpTerminalNode();

it('a terminal runs a login shell with the right size, type and language, and can be resized', async () => {
  const { terminalId, state } = await node.open('size', { cols: 91, rows: 27 });
  expect(state).toBe('open');
  const one = node.page(terminalId);
  one.type('stty size; echo "$TERM/$COLORTERM/$LANG"; shopt -q login_shell && echo login-shell\r');
  await one.saw('27 91');
  await one.saw('xterm-256color/truecolor/C.UTF-8');
  await one.saw('login-shell\r\n');
  await node.terminals.resize(terminalId, { cols: 120, rows: 40 });
  one.type('stty size\r');
  await one.saw('40 120');
});

it('opening a terminal with the same key returns the same one, with its screen', async () => {
  const first = await node.open('same');
  const one = node.page(first.terminalId);
  one.type('X=kept; echo before-\x24((1+1))\r');
  await one.saw('before-2');
  one.source.detach();
  const [again, other] = await Promise.all([node.open('same'), node.open('other')]);
  expect(again.terminalId).toBe(first.terminalId);
  expect(other.terminalId).not.toBe(first.terminalId);
  expect(
    node.terminals
      .list(node.lab)
      .map((info) => info.key)
      .sort(),
  ).toEqual(['other', 'same']);
  const two = node.page(again.terminalId);
  await two.saw('before-2');
  two.type('echo is-$X\r');
  await two.saw('is-kept');
});

it('a terminal reports the command in its foreground', async () => {
  const { terminalId } = await node.open();
  const one = node.page(terminalId);
  await one.saw('# ');
  expect(await node.terminals.getForegroundCommand(terminalId)).toEqual({ busy: false, command: '' });
  one.type('sleep 300 & sleep 301\r');
  await waitForValue(
    () => node.terminals.getForegroundCommand(terminalId),
    ({ busy }) => busy,
  );
  expect(await node.terminals.getForegroundCommand(terminalId)).toEqual({ busy: true, command: 'sleep 301' });
  one.type('\x03');
  await waitForValue(
    () => node.terminals.getForegroundCommand(terminalId),
    ({ busy }) => !busy,
  );
});

it('a terminal cannot be opened for an unknown node or lab', async () => {
  await expect(
    node.terminals.open({ lab: node.lab, node: 'node-9', key: 'k', ...defaultTestTerminalSize }),
  ).rejects.toMatchObject({
    code: 'input/unknown',
    field: 'node',
  });
  await expect(
    node.terminals.open({ lab: 'door-none', node: 'x', key: 'k', ...defaultTestTerminalSize }),
  ).rejects.toMatchObject({
    code: 'input/unknown',
  });
});
