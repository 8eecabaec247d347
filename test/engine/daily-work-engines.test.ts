import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { describeOn } from '../other-engines/describe-on.ts';
import { connectTo, copyCases, userFolder } from './daily-work.ts';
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
}

await describeOn('podman', ['postgres'], () => cases(`daily-podman-${process.pid}`));
describe('on a virtual machine', () => cases(`daily-vm-${process.pid}`, '--on', 'vm'));
