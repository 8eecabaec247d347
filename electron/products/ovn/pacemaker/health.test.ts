import { describe, expect, it } from 'vitest';
import { activeBackup } from '../../../../test/fakes/shared/replicas.ts';
import { describeUnsyncedServers } from './health.ts';
import { pacemakerNodeNames, buildPacemakerView } from '../../../../test/fakes/products/pacemaker-plans.ts';

describe('waiting for the copies', () => {
  const copies = (behind: number | null) => {
    const base = activeBackup(['active', 'backup', 'backup'], 1, { promotedBy: 'Pacemaker' });
    const replicas = base.replicas.map((one) =>
      one.sync === undefined ? one : { ...one, sync: { ...one.sync, behind } },
    );
    return { ...buildPacemakerView(pacemakerNodeNames), databases: [{ ...base, replicas }] };
  };

  it('ends when no copy lacks a row', () => {
    expect(describeUnsyncedServers(copies(0), pacemakerNodeNames)).toBeNull();
    expect(describeUnsyncedServers(copies(2), pacemakerNodeNames)).toContain('on node-2: 2 rows behind');
    expect(describeUnsyncedServers(copies(null), pacemakerNodeNames)).toContain(
      'on node-2 has not been compared with the active copy yet',
    );
  });
});
