import { afterAll, beforeAll, expect, test } from 'vitest';
import type { PacketRow } from '../../shared/model/capture.ts';
import { describeOnOtherEngine } from '../other-engines/describe-on.ts';
import { quorateJson, quorate, startQuorate } from './quorate.ts';
import { until } from './until.ts';

/** Podman refuses to remove a node that has a sidecar. And the nodes of PostgreSQL have no right to capture. */
const lab = `capture-podman-${process.pid}`;
const long = { timeout: 300_000 };

/** Resolves when it listens. */
async function capturing(...words: readonly string[]) {
  const started = startQuorate(['capture', lab, ...words]);
  let stderr = '';
  started.child.stderr.on('data', (data: Buffer) => (stderr += data.toString()));
  await until(
    () => /^Capturing/m.exec(stderr),
    () => stderr,
    120_000,
  );
  return started;
}

await describeOnOtherEngine('podman', ['postgres', 'net'], () => {
  beforeAll(async () => {
    expect(await quorate('deploy', 'postgres', '--name', lab, '--nodes', '2')).toMatchObject({ exitCode: 0 });
  }, 300_000);
  afterAll(() => quorate('destroy', lab, '--yes'), 120_000);

  test('replication is seen as TLS between two nodes', long, async () => {
    const { child, ended } = await capturing('all', 'tcp port 5432', '--json');
    await quorate('exec', lab, 'node-1', 'psql', '-c', 'CREATE TABLE seen (n int)');
    child.kill('SIGINT');
    const { exitCode, stdout, stderr } = await ended;
    expect([exitCode, stderr]).toEqual([0, expect.stringContaining('None were dropped.')]);
    const rows = stdout
      .trim()
      .split('\n')
      .map((line) => JSON.parse(line) as PacketRow);
    expect(rows.find(({ from, text }) => from === 'node-1' && text.startsWith('TLS, '))).toMatchObject({
      to: 'node-2',
      service: 'PostgreSQL',
    });
    expect(rows.filter(({ text }) => text.includes('retransmission'))).toEqual([]);
  });

  test('it ends with its node, and with its lab', long, async () => {
    const [first, second] = await Promise.all([capturing('node-1', 'udp port 9'), capturing('node-2', 'udp port 9')]);
    await quorateJson('kill', lab, 'node-2');
    expect(await second.ended).toMatchObject({
      exitCode: 1,
      stderr: expect.stringContaining('node-2 has stopped.') as string,
    });
    expect(await quorate('destroy', lab, '--yes')).toMatchObject({ exitCode: 0 });
    expect(await first.ended).toMatchObject({
      exitCode: 1,
      stderr: expect.stringContaining('was destroyed.') as string,
    });
  });
});
