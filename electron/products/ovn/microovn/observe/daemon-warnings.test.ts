import { expect, test } from 'vitest';
import type { Warning } from '../../../../../shared/model/warning.ts';
import { cluster, type VoterCondition } from '../../../../../test/fakes/shared/replicas.ts';
import { addDaemonWarnings, type StoppedDaemon } from './daemon-warnings.ts';

const stoppedChassis: Warning = {
  code: 'chassis/not-working',
  message: 'ovn-controller on node-2 is not running.',
  node: 'node-2',
  remedies: [{ do: 'type', node: 'node-2', command: 'snap start microovn.chassis' }],
};

/** Returns the warnings of a lab with these voters in its cluster database, whose daemon on node-2 is stopped. */
function warn(voters: readonly VoterCondition[], daemon: Partial<StoppedDaemon>, ...warnings: readonly Warning[]) {
  const databases = [cluster(voters, /* hasLeader */ false, { id: 'cluster', short: 'MicroOVN' })];
  const stoppedDaemons = [{ node: 'node-2', isSnapDisabled: false, hasOlderImage: false, ...daemon }];
  return addDaemonWarnings('lab', { databases, warnings }, stoppedDaemons).warnings;
}

test('a stopped daemon is the one cause of its missing vote and of the other stopped services', () => {
  const warnings = warn(['up', 'silent', 'up'], {}, stoppedChassis);
  expect(warnings).toMatchObject([{ code: 'daemon/stopped', remedies: [{ command: 'snap start microovn.daemon' }] }]);
  expect(warnings[0]?.message).toMatch(/vote .* is missing.* also starts microovn.chassis, which is/);
});

test('in an older image, the vote outlives the daemon, and each service needs its own start', () => {
  const [daemonWarning, ...others] = warn(['up', 'up', 'up'], { hasOlderImage: true }, stoppedChassis);
  expect(daemonWarning?.message).toContain('Its vote still counts');
  expect(others).toEqual([stoppedChassis]);
});

test('a disabled snap is enabled, since its services cannot be started', () => {
  expect(warn(['up', 'silent', 'up'], { isSnapDisabled: true }, stoppedChassis)).toMatchObject([
    { remedies: [{ command: 'snap enable microovn' }] },
  ]);
});

test('a lost quorum advises starting the stopped daemon, and keeps the repairs of other voters', () => {
  const lostQuorum: Warning = { code: 'database/no-quorum', message: '', database: 'cluster' };
  expect(warn(['up', 'silent', 'silent'], {}, lostQuorum)[1]?.fix).toBe('Start the daemon on node-2 · Restart node-3');
});
