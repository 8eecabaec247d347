import { expect, it } from 'vitest';
import type { CommandEnd } from '../../electron/features/terminals/shell-commands.ts';
import { buildKeystrokes } from '../../shared/walkthrough/terminal-keys.ts';
import { waitForValue, setUpTerminalNode } from './terminal-node.ts';

// Its image is a bare Debian: nothing of this needs a file in the node.
const node = setUpTerminalNode();
const { signal } = new AbortController();

/** A terminal at its prompt, with the commands that have ended in it. */
async function shell() {
  const { shells } = node.terminals;
  const ended: ({ readonly text: string } & CommandEnd)[] = [];
  shells.watch(
    node.lab,
    ({ text }) =>
      (end) =>
        ended.push({ text: text.trim(), ...end }),
  );
  const page = node.page((await node.open()).terminalId);
  const idle = () => waitForValue(() => shells.waitForIdleShell(node.lab, 'node-1', signal), Boolean);
  const { typist } = (await idle()) ?? expect.fail('There is no prompt.');
  const enter = async (text: string) => {
    const before = ended.length;
    page.type(buildKeystrokes(text, true));
    await idle();
    return ended.slice(before);
  };
  return { page, ended, typist, enter };
}

it('reports each typed command with its output and its real exit status', async () => {
  const { enter } = await shell();
  const cases: readonly (readonly [string, number, string])[] = [
    ['echo "a;b" ü', 0, 'a;b ü'],
    ['(echo no >&2; exit 3)', 3, 'no'],
    ['(exit 4) | cat', 4, ''],
    ['yes | head -n 1', 0, 'y'],
    ['! false', 0, ''],
    ['if false | cat; then false || echo then; fi', 0, 'then'],
    ['for n in 5 0; do\n  (exit $n)\ndone', 5, ''],
    ['cat <<END\n\ta line\nEND', 0, 'a line'],
    ['echo before; clear; printf "\\e[1mafter"', 0, 'after'],
    ['seq 1 100000', 0, 'too long'],
  ];
  for (const [text, exitCode, output] of cases)
    expect(await enter(text)).toEqual([{ text, exitCode, output: output === 'too long' ? null : output }]);
  expect(await enter('echo one\nfalse | true\necho three')).toEqual([
    { text: 'echo one', exitCode: 0, output: 'one' },
    { text: 'false | true', exitCode: 1, output: '' },
    { text: 'echo three', exitCode: 0, output: 'three' },
  ]);
  expect(await enter('')).toEqual([]);
});

it('leaves $? and $_ as a shell without Quorate has them', async () => {
  const { enter } = await shell();
  await enter('ls /no/such');
  expect(await enter('echo $? $_')).toMatchObject([{ output: '2 /no/such' }]);
  expect((await enter('false a; echo $? $_'))[0]?.output).toBe('1 a');
});

it('does not take what is typed while a command runs for its output', async () => {
  const { page, ended } = await shell();
  page.type('echo value-$((6 * 7)) >/tmp/v; touch /tmp/begun; sleep 2; cat /tmp/v\r');
  const begun = () => node.engine.exec(node.id, ['test', '-e', '/tmp/begun'], { timeoutMs: 5000 });
  await waitForValue(begun, ({ exitCode }) => exitCode === 0);
  page.type(`${buildKeystrokes('echo next', true)}echo unfin`);
  await waitForValue(
    () => ended.length,
    (count) => count === 2,
  );
  expect(ended.map(({ output }) => output)).toEqual(['value-42', 'next']);
});

it('gives a waiting shell, and a later one, values that it never runs', async () => {
  const { enter } = await shell();
  const value = "it's $(touch /tmp/ran)\ntouch /tmp/ran";
  await node.terminals.shells.shareVariables(node.lab, new Map(Object.entries({ token: value, PATH: '/nowhere' })));
  expect(await enter('echo "$token" | cat')).toMatchObject([{ exitCode: 0, output: value }]);
  expect(await enter('test ! -e /tmp/ran && token=mine')).toMatchObject([{ exitCode: 0 }]);
  expect(await enter('echo $token')).toMatchObject([{ output: 'mine' }]);

  await node.terminals.shells.shareVariables(node.lab, new Map([['other', 'new']]));
  expect(await enter('echo "[$token]"')).toMatchObject([{ output: '[]' }]);
  node.terminals.closeAll(node.lab);
  await node.engine.exec(node.id, ['sh', '-c', 'rm /dev/shm/quorate-values'], { timeoutMs: 5000 });
  expect(await (await shell()).enter('echo $other')).toMatchObject([{ output: 'new' }]);
});

it('types a command for the learner in place of a half-typed one, and interrupts it at its limit', async () => {
  const { page, ended, typist } = await shell();
  page.type('half a li');
  const options = { timeoutMs: 30_000, signal };
  expect(await typist.type('echo a\necho b', options)).toEqual({ exitCode: 0, output: 'a\nb', timedOut: false });
  expect(await typist.type('done', options)).toMatchObject({ exitCode: 2 });
  expect(await typist.type('sleep 100', { timeoutMs: 500, signal })).toMatchObject({ timedOut: true });
  expect(ended).toEqual([]);
  expect(await node.terminals.shells.waitForIdleShell(node.lab, 'node-1', signal)).not.toBeNull();
});
