import { describe, expect, it } from 'vitest';
import { activeBackup } from '../../../../test/fakes/shared/replicas.ts';
import { missingCopies } from './health.ts';
import { names, viewOf } from '../../../../test/fakes/products/pacemaker-plans.ts';

describe('waiting for the copies', () => {
  const copies = (behind: number | null) => {
    const base = activeBackup(['active', 'backup', 'backup'], 1, { promotedBy: 'Pacemaker' });
    const replicas = base.replicas.map((one) =>
      one.sync === undefined ? one : { ...one, sync: { ...one.sync, behind } },
    );
    return { ...viewOf(names), databases: [{ ...base, replicas }] };
  };

  it('ends when no copy lacks a row', () => {
    expect(missingCopies(copies(0), names)).toBeNull();
    expect(missingCopies(copies(2), names)).toContain('on node-2: 2 rows behind');
    expect(missingCopies(copies(null), names)).toContain('on node-2 has not been compared with the active copy yet');
  });
});
