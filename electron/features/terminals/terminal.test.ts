import { expect, it, onTestFinished, vi } from 'vitest';
import { terminalCredit } from '../../../shared/rpc/terminal-stream.ts';
import { buildKeystrokes } from '../../../shared/walkthrough/terminal-keys.ts';
import { HeadlessScreen } from './screen.ts';
import { markEnd, markStart } from './shell-hooks.ts';
import { Terminal } from './terminal.ts';

const size = { cols: 80, rows: 24 };
const limit = { timeout: 10_000 };

/** A terminal with a shell whose output is controlled by the test. */
function terminal() {
  const made = new Terminal({ terminalId: 't', key: 'k', lab: 'lab', node: 'node-1', size });
  onTestFinished(() => made.close(null));
  let print: (bytes: Uint8Array) => void = () => undefined;
  const held: boolean[] = [];
  const typed: string[] = [];
  made.connectShell(
    {
      write: (keys) => void typed.push(Buffer.from(keys).toString()),
      endInput: () => undefined,
      onData: (listener) => (print = listener),
      onStderr: () => undefined,
      onEnd: () => undefined,
      pause: () => held.push(true),
      resume: () => held.push(false),
      resize: async () => undefined,
      kill: async () => undefined,
    },
    () => undefined,
  );
  return { terminal: made, print: (text: string) => print(Buffer.from(text)), held, typed };
}

/** A page attached to it, which draws what it gets. */
function page(of: Terminal, options: { readonly acks: boolean } = { acks: true }) {
  const screen = new HeadlessScreen(size);
  onTestFinished(() => screen.close());
  let bytes = 0;
  let tail = '';
  const source = of.attach({
    onOutput: (piece) => {
      bytes += piece.length;
      tail = (tail + Buffer.from(piece).toString()).slice(-200);
      screen.write(piece);
      if (options.acks) source.ack(piece.length);
    },
    onEnd: () => undefined,
  });
  return {
    source,
    bytes: () => bytes,
    /** The last 200 characters it got. */
    tail: () => tail,
    snapshot: () => drawn(screen),
  };
}
const drawn = (screen: HeadlessScreen) =>
  new Promise<string>((resolve) => screen.serialise((bytes) => resolve(Buffer.from(bytes).toString())));

it("a walkthrough's command, and the keys after it, wait for the first prompt", () => {
  const { terminal: shell, print, typed } = terminal();
  const { source } = page(shell);
  const command = buildKeystrokes('cat <<END\nEND', false);
  for (const keys of ['x', command, '\r']) source.write(Buffer.from(keys));
  print('Welcome\r\n');
  expect(typed).toEqual(['x']);
  print(`${markStart}prompt;0;0;${markEnd}root@node-1:~# `);
  expect(typed).toEqual(['x', command, '\r']);
});

it.each([
  ['short lines', (line: number) => `${String(line)}\r\n`],
  ['coloured lines', (line: number) => `\x1b[3${String(line % 8)}m${String(line)}\x1b[m \x1b[4mlog\r\n`],
])('drops most of a flood of %s, and the screen is the same as with all of it', async (_what, lineOf) => {
  const { terminal: one, print } = terminal();
  const watching = page(one);
  const whole = new HeadlessScreen(size);
  onTestFinished(() => whole.close());
  let line = 0;
  let printed = 0;
  const say = (text: string) => {
    printed += text.length;
    print(text);
    whole.write(Buffer.from(text));
  };
  say('\x1b[32mbegin\x1b[0m\r\n');
  for (let round = 0; round < 60; round += 1) say(Array.from({ length: 5000 }, () => lineOf((line += 1))).join(''));
  say('^C\r\nend# ');
  await expect.poll(watching.tail, limit).toContain('end# ');
  expect(await watching.snapshot()).toBe(await drawn(whole));
  expect(watching.bytes()).toBeLessThan(printed / 4);
});

it('draws little of a flood even if it could keep up, and all of its end', async () => {
  vi.useFakeTimers({ toFake: ['setTimeout', 'performance'] });
  onTestFinished(() => void vi.useRealTimers());
  const { terminal: one, print, held } = terminal();
  const watching = page(one);
  const piece = `${'x'.repeat(120)}\r\n`.repeat(250);
  const pieces = 400;
  for (let sent = 0; sent < pieces; sent += 1) {
    print(piece);
    await vi.advanceTimersByTimeAsync(2);
  }
  print('end# ');
  await vi.advanceTimersByTimeAsync(500);
  expect(watching.tail()).toContain('end# ');
  expect(watching.bytes()).toBeLessThan((pieces * piece.length) / 3);
  expect(held).toEqual([]);
  const kept = watching.snapshot();
  await vi.advanceTimersByTimeAsync(500);
  expect((await kept).split('\n').length).toBeGreaterThanOrEqual(5000);
});

it('sends the same output to two pages, in order', async () => {
  const { terminal: one, print } = terminal();
  const pages = [page(one), page(one)];
  for (let line = 0; line < 3000; line += 1) print(`\x1b[1m${String(line)}\x1b[0m${'.'.repeat(60)}\r\n`);
  print('the end');
  for (const each of pages) await expect.poll(each.tail, limit).toContain('the end');
  const [first, second] = await Promise.all(pages.map((each) => each.snapshot()));
  expect(second).toBe(first);
  expect([...(first ?? '').matchAll(/(\d+)\x1b/g)].map((match) => Number(match[1]))).toEqual(
    Array.from({ length: 3000 }, (_, line) => line),
  );
});

it('pauses the program while a page reads nothing, and resumes it when that page detaches', async () => {
  const { terminal: one, print, held } = terminal();
  const stalled = page(one, { acks: false });
  const other = page(one);
  for (let round = 0; round < 30; round += 1) print(`\x1b[1m${'x'.repeat(100_000)}`);
  print('the end');
  expect(held).toEqual([true]);
  await expect.poll(stalled.bytes, limit).toBe(terminalCredit.windowBytes);
  stalled.source.detach();
  await expect.poll(other.tail, limit).toContain('the end');
  expect(held).toEqual([true, false]);
});
