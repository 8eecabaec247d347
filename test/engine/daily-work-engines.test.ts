import { connect } from 'node:net';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { describeOn } from '../other-engines/describe-on.ts';
import { connectTo, copyCases, must, openForward, userFolder } from './daily-work.ts';
import { buildCli, quorate, startQuorate } from './quorate.ts';

/** `forward` and `cp` need nothing but the streams of a command, which each engine provides in its own way. */
function cases(lab: string, ...options: readonly string[]): void {
  const user = userFolder();
  beforeAll(async () => {
    await buildCli();
    // The first machine also needs its kernel and its disk, which can take longer than `quorate` waits.
    const deployed = await startQuorate(['deploy', 'postgres', '--name', lab, '--nodes', '1', ...options]).ended;
    expect(deployed.exitCode, deployed.stderr).toBe(0);
  }, 900_000);
  afterAll(() => quorate('destroy', lab, '--yes'), 120_000);

  copyCases(lab, user);

  it('forwards large queries and results', async () => {
    const query = `\\pset format unaligned\nselect repeat('${'x'.repeat(1000)}' || left('${'y'.repeat(500_000)}', 0), 500)`;
    expect(await connectTo(lab, user, 'PostgreSQL', query)).toContain(`\n${'x'.repeat(500_000)}\n`);
  }, 240_000);

  it('refuses while the node is down, accepts when it is back, and leaves nothing in it after a kill', async () => {
    const { port, child } = await openForward(lab, 'node-1', '5432:0');
    const attempt = () =>
      new Promise<string | undefined>((resolve) => {
        // A request for TLS, which PostgreSQL answers with one letter.
        const socket = connect(port, '127.0.0.1').end(Buffer.from('0000000804d2162f', 'hex'));
        socket.on('data', () => resolve('answered')).on('close', () => resolve('closed'));
        socket.on('error', ({ code }: NodeJS.ErrnoException) => resolve(code));
      });
    const programs = () => must('exec', '-n', lab, 'node-1', '--', 'sh', '-c', 'pgrep -c quorate-pipe; true');
    expect(await attempt()).toBe('answered');
    await must('kill', lab, 'node-1');
    await expect.poll(attempt, { timeout: 10_000 }).toBe('ECONNREFUSED');
    await must('start', lab, 'node-1');
    await expect.poll(attempt, { timeout: 180_000, interval: 500 }).toBe('answered');
    expect(await programs()).toBe('1\n');
    child.kill('SIGKILL');
    await expect.poll(programs, { timeout: 60_000 }).toBe('0\n');
  }, 400_000);
}

await describeOn('podman', ['postgres'], () => cases(`daily-podman-${process.pid}`));
describe('on a virtual machine', () => cases(`daily-vm-${process.pid}`, '--on', 'vm'));
