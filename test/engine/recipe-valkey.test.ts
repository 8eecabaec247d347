import { connect } from 'node:net';
import { text } from 'node:stream/consumers';
import { expect, it, vi } from 'vitest';
import { expectQuorateSucceeds } from '../endurance/place-suite.ts';
import { openForward } from './daily-work.ts';
import { setUpFolderLab, getLeaderNodeName } from './folder-lab.ts';
import { quorate } from './quorate.ts';
import { expectWrites } from './expect-safe.ts';

/** What `quorate recipe test` leaves out. The tests share one lab. */
const lab = setUpFolderLab('valkey', 'actions');
vi.setConfig({ testTimeout: 480_000 });

it('loses no acknowledged write in a planned failover, and `forward` follows it', async () => {
  await expectQuorateSucceeds('deploy', 'valkey', '--name', lab.name);
  const { port } = await openForward(lab.name, 'leader', '6379:0');
  const ask = (command: string) => {
    const socket = connect(port, '127.0.0.1');
    socket.write(`${command}\r\nQUIT\r\n`);
    return text(socket).catch(String);
  };
  const acknowledged: string[] = [];
  let hasEnded = false;
  const failover = lab.do('do', 'failover').finally(() => (hasEnded = true));
  for (let n = 0; !hasEnded; n++) if ((await ask(`SADD rows w${n}`)).startsWith(':1')) acknowledged.push(`w${n}`);
  await failover;
  const leader = getLeaderNodeName(await lab.healthy());
  expect(leader).not.toBe('node-1');
  expect(await ask('SADD rows last')).toMatch(/^:1/);
  expect(acknowledged).not.toEqual([]);
  expectWrites(await lab.rows(leader)).toEqual(expect.arrayContaining([...acknowledged, 'last']));
});

it('starts no old primary while Sentinel calls the new one down', async () => {
  const old = getLeaderNodeName(await lab.healthy());
  const others = ['node-1', 'node-2', 'node-3'].filter((node) => node !== old);
  const protect = (is: string) =>
    Promise.all(others.map((node) => lab.on(node, `valkey-cli -e CONFIG SET protected-mode ${is}`)));
  await protect('yes');
  await lab.do('kill', old);
  const successor = getLeaderNodeName(await lab.says('Clients cannot write to Valkey'));
  await lab.on(successor, 'valkey-cli -e SADD rows local');
  const refused = await quorate('start', lab.name, old);
  await protect('no');
  await lab.do('start', old);
  expect(refused).toMatchObject({ exitCode: 2, stderr: expect.stringContaining('Sentinel calls it down') });
  expectWrites(await lab.rows(getLeaderNodeName(await lab.healthy()))).toContain('local');
});

it('loses the writes of a primary that is cut off', async () => {
  await lab.healthy();
  const report = await lab.experiment('split-brain');
  expect(report).toMatchObject({ complete: true, left: [] });
  expect(report.writes.lost).toBeGreaterThan(0);
});
