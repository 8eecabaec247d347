import { expect, it } from 'vitest';
import { buildLxdEvidence } from '../../../../test/fakes/products/lxd-evidence.ts';
import { diagnoseMember } from './member-faults.ts';

it.each([
  ['::', 9443, true, true],
  ['127.0.0.1', 8443, true, true],
  ['::', 8443, true, false],
  ['172.28.31.12', 8443, true, false],
  ['::', 9443, false, false],
])(
  'with a listener at %s, port %d, and serving %s, a restart is offered: %s',
  (address, port, isServing, isOffered) => {
    const evidence = buildLxdEvidence({ 2: { isServing, listeners: [{ address, port, uid: 0, pid: 1 }] } });
    const facts = { labName: 'lab', productName: 'LXD', dqliteFolder: '/db', leader: 'node-1', evidence };
    const restart = { do: 'type', node: 'node-2', command: 'systemctl restart lxd' };
    const remedies = evidence.members.flatMap(
      (member) => diagnoseMember({ ...facts, hasPersisted: () => true }, member)?.remedies ?? [],
    );
    expect(remedies).toEqual(isOffered ? [restart] : []);
  },
);
