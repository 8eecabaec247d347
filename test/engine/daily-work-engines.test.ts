import { connect } from 'node:net';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { describeOnOtherEngine } from '../other-engines/describe-on.ts';
import {
  runConnectionCommands,
  testCopyCommand,
  expectQuorateOutput,
  openForward,
  setUpUserFolder,
} from './daily-work.ts';
import { buildCli, quorate, startQuorate } from './quorate.ts';

/** `forward` and `cp` need nothing but the streams of a command, which each engine provides in its own way. */
function cases(lab: string, ...options: readonly string[]): void {
  const user = setUpUserFolder();
  beforeAll(async () => {
    await buildCli();
    // The first machine also needs its kernel and its disk, which can take longer than `quorate` waits.
    const deployed = await startQuorate(['deploy', 'postgres', '--name', lab, '--nodes', '1', ...options]).ended;
    expect(deployed.exitCode, deployed.stderr).toBe(0);
  }, 900_000);
  afterAll(() => quorate('destroy', lab, '--yes'), 120_000);

  testCopyCommand(lab, user);

  it('copies a large file over another as its owner, and back', async () => {
    const path = '/var/lib/postgresql/large';
    const asOwner = (line: string) =>
      expectQuorateOutput('exec', '-n', lab, 'node-1', '--', 'runuser', '-u', 'postgres', '--', 'sh', '-c', line);
    await asOwner(`umask 077; echo old >${path}`);
    await user.bash(`seq 4400000 >large; quorate cp ${lab} --user postgres large node-1:${path}`);
    await user.bash(`quorate cp ${lab} --user postgres node-1:${path} large-back && cmp large large-back`);
    expect(await asOwner(`stat -c '%U %a' ${path}; rm ${path}`)).toBe('postgres 600\n');
  }, 400_000);

  it('reads the end of a long log of a killed node', async () => {
    const lines = `seq -f "$(date -u '+%F %T.000') UTC [1] LOG:  line %.0f" 150000`;
    const append = `${lines} | runuser -u postgres -- tee -a /var/log/postgresql/postgresql-17-main.log >/dev/null; sync`;
    await expectQuorateOutput('exec', '-n', lab, 'node-1', '--', 'sh', '-c', append);
    await expectQuorateOutput('kill', lab, 'node-1');
    const found = await user.bash(`quorate logs ${lab} node-1 | grep -Eo 'line (1|150000)$'`);
    await expectQuorateOutput('start', lab, 'node-1');
    await expectQuorateOutput('wait', lab);
    expect(found).toBe('line 150000\n');
  }, 400_000);

  it('forwards large queries and results', async () => {
    const query = `\\pset format unaligned\nselect repeat('${'x'.repeat(1000)}' || left('${'y'.repeat(500_000)}', 0), 500)`;
    expect(await runConnectionCommands(lab, user, 'PostgreSQL', query)).toContain(`\n${'x'.repeat(500_000)}\n`);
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
    const programs = () =>
      expectQuorateOutput('exec', '-n', lab, 'node-1', '--', 'sh', '-c', 'pgrep -c quorate-pipe; true');
    expect(await attempt()).toBe('answered');
    await expectQuorateOutput('kill', lab, 'node-1');
    await expect.poll(attempt, { timeout: 10_000 }).toBe('ECONNREFUSED');
    await expectQuorateOutput('start', lab, 'node-1');
    await expect.poll(attempt, { timeout: 180_000, interval: 500 }).toBe('answered');
    expect(await programs()).toBe('1\n');
    child.kill('SIGKILL');
    await expect.poll(programs, { timeout: 60_000 }).toBe('0\n');
  }, 400_000);
}

await describeOnOtherEngine('podman', ['postgres'], () => cases(`daily-podman-${process.pid}`));
describe('on a virtual machine', () => cases(`daily-vm-${process.pid}`, '--on', 'vm'));
