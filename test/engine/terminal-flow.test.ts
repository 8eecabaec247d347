import { expect, it } from 'vitest';
import { terminalCredit } from '../../shared/rpc/terminal-stream.ts';
import { waitForValue, waitForStableValue, setUpTerminalNode } from './terminal-node.ts';

const node = setUpTerminalNode();

it('a page that opens a terminal during output gets every line exactly once', async () => {
  const { terminalId } = await node.open();
  const one = node.page(terminalId);
  one.type('for i in $(seq 1 6000); do printf "%s-\\e[31mé\\e[0m\\n" $i; done; echo the-\x24((40+2))-end\r');
  await one.saw('\r\n500-');
  const late = [node.page(terminalId)];
  await one.saw('\r\n2500-');
  late.push(node.page(terminalId));
  await Promise.all([one, ...late].map((each) => each.saw('the-42-end', 20_000)));
  for (const each of [one, ...late]) {
    const plain = each.text().replaceAll(/\x1b\[[0-9;?]*[a-zA-Z]/g, '');
    const numbers = [...plain.matchAll(/(\d+)-é/g)].map((match) => Number(match[1]));
    expect(numbers).toEqual(Array.from({ length: 6000 }, (_, at) => at + 1));
  }
});

it('a terminal keeps 10,000 lines for pages that open it later', async () => {
  const { terminalId } = await node.open();
  const one = node.page(terminalId);
  one.type('seq 1 9900; echo the-\x24((40+2))-end\r');
  await one.saw('the-42-end', 20_000);
  const two = node.page(terminalId);
  await two.saw('the-42-end');
  expect(two.text()).toContain('\r\n1\r\n2\r\n3\r\n');
});

it('Ctrl-C stops endless output, and a page that does not acknowledge gets only one window of it', async () => {
  const { terminalId } = await node.open();
  const one = node.page(terminalId);
  one.type('yes "$(seq -s, 1 30)"\r');
  await waitForValue(
    () => one.bytes(),
    (bytes) => bytes > 20_000_000,
    30_000,
  );
  one.type('\x03');
  one.forget();
  await one.saw('^C');

  const two = node.page(terminalId);
  await two.saw('^C');
  const silent = node.page(terminalId, { acks: false });
  two.type('yes\r');
  await waitForValue(
    () => silent.bytes(),
    (bytes) => bytes >= terminalCredit.windowBytes,
  );
  const held = await waitForStableValue(two.bytes);
  expect(silent.bytes()).toBe(terminalCredit.windowBytes);
  silent.source.detach();
  await waitForValue(
    () => two.bytes(),
    (bytes) => bytes > held + 1_000_000,
  );
  two.type('\x03');
});

it('a program keeps running while no page shows its terminal', async () => {
  const { terminalId } = await node.open();
  const one = node.page(terminalId, { acks: false });
  one.type('head -c 30000000 /dev/zero | tr "\\0" x | fold -w 79; touch /tmp/through\r');
  await waitForValue(
    () => one.bytes(),
    (bytes) => bytes > 1000,
  );
  one.source.detach();
  const through = () => node.engine.exec(node.id, ['test', '-e', '/tmp/through'], { timeoutMs: 5000 });
  await waitForValue(through, ({ exitCode }) => exitCode === 0, 60_000);
});
