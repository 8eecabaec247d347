import { expect, it, onTestFinished } from 'vitest';
import { HeadlessScreen } from './screen.ts';

function screen(): HeadlessScreen {
  const made = new HeadlessScreen({ cols: 40, rows: 5 });
  onTestFinished(() => made.close());
  return made;
}

const bytesOf = (of: HeadlessScreen) => new Promise<Uint8Array>((resolve) => of.serialise(resolve));
const snapshot = async (of: HeadlessScreen) => Buffer.from(await bytesOf(of)).toString();

/** Snapshots of a page that attached after `before` and then got `after`, and of the screen in the backend. */
async function reloaded(before: Buffer, after: Buffer): Promise<{ page: string; expected: string }> {
  const backend = screen();
  backend.write(before);
  const first = bytesOf(backend);
  backend.write(after);
  const page = screen();
  page.write(await first);
  page.write(after);
  return { page: await snapshot(page), expected: await snapshot(backend) };
}

it.each([
  ['plain lines', 'one\r\ntwo\r\n', 'three'],
  ['a colour sequence', 'a\x1b[38;5;1', '96mb\x1b[0mc'],
  ['a character', 'a\xc3', '\xa9b'],
  ['a title', 'a\x1b]0;ti', 'tle\x07b'],
  ['a string terminator', 'a\x1b]0;title\x1b', '\\b'],
  ['a full-screen program', 'shell\x1b[?1049h\x1b[2J\x1b[Hfull', '\x1b[2;2Hx'],
  ['the end of a full-screen program', 'shell\x1b[?1049h\x1b[2Jfull', '\x1b[?1049lback'],
  ['lines above the screen', '1\r\n2\r\n3\r\n4\r\n5\r\n6\r\n7\r\n8', '\r\n9'],
  ['a coloured prompt', '\x1b[1;31mroot\x1b[0m# \x1b[32m', 'typed'],
])('a page that is reloaded in the middle of %s shows the same as without a reload', async (_what, before, after) => {
  const { page, expected } = await reloaded(Buffer.from(before, 'latin1'), Buffer.from(after, 'latin1'));
  expect(page).toBe(expected);
});

it('counts an emoji as two columns, as the page does', async () => {
  const made = screen();
  made.write(Buffer.from('🙂\x1b[3Gx'));
  expect(await snapshot(made)).toBe('🙂x');
});

it('includes modes in a snapshot: hidden cursor, mouse, bracketed paste', async () => {
  const one = screen();
  one.write(Buffer.from('\x1b[?25l\x1b[?1002;1006h\x1b[?2004h'));
  const drawn = await snapshot(one);
  for (const mode of ['\x1b[?25l', '\x1b[?1006h', '\x1b[?1002h', '\x1b[?2004h']) expect(drawn).toContain(mode);
  one.write(Buffer.from('\x1b[?25h\x1b[?1002;1006l\x1b[?2004l'));
  expect(await snapshot(one)).not.toContain('\x1b[?');
});

it('counts pending bytes, reports titles, and replies to queries of programs', async () => {
  const one = screen();
  const replies: string[] = [];
  const titles: string[] = [];
  one.onReply((reply) => replies.push(reply));
  one.onTitle((title) => titles.push(title));
  one.write(Buffer.from('ab\x1b[6n\x1b]0;vim\x07'));
  expect(one.pendingBytes).toBe(14);
  await snapshot(one);
  expect([one.pendingBytes, replies, titles]).toEqual([0, ['\x1b[1;3R'], ['vim']]);
});

it.each([
  ['an incomplete escape sequence', 'a\x1b[3', '1m'],
  ['a full-screen program', '\x1b[?1049h', '\x1b[?1049l'],
  ['a scroll region', '\x1b[2;4r', '\x1b[r'],
])('knows how many lines it keeps, except during %s', async (_what, begin, end) => {
  const one = screen();
  expect(one.capacityInLines).toBe(10_005);
  one.write(Buffer.from(begin));
  await snapshot(one);
  expect(one.capacityInLines).toBe(Infinity);
  one.write(Buffer.from(end));
  expect(one.capacityInLines).toBe(Infinity);
  await snapshot(one);
  expect(one.capacityInLines).toBe(10_005);
});
