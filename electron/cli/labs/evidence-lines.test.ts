import { expect, it } from 'vitest';
import { wrongModeEvidence } from '../../../test/fakes/shared/evidence.ts';
import { formatEvidence } from './evidence-lines.ts';

it("prints each node's lines together, and a change that two nodes have once", () => {
  expect(formatEvidence(wrongModeEvidence).map((line) => line.replace(/\d\d:\d\d:\d\d/, 'TIME'))).toEqual([
    '',
    'New in the logs:',
    '  node-3, postgresql, 12 times in 2 min until TIME: FATAL:  data directory "/var/lib/postgresql/data" has invalid permissions',
    '  node-3, patroni, 2 times at TIME: INFO: starting as a secondary',
    '  node-2, postgresql, once at TIME: LOG:  standby disconnected',
    '',
    'Changed since the deploy:',
    '  node-3 at TIME: /var/lib/postgresql/data, mode 0700 → 0770',
    '  node-3, node-2 at TIME: /etc/postgresql/17/main/postgresql.conf',
    '    - #archive_mode = off',
    '    + archive_mode = on',
    "    + archive_command = 'cp %p /srv/<b>archive</b>/%f'",
    '  node-2: /etc/keys, folder removed',
    '',
    'The log etcd of node-2 cannot be read.',
  ]);
});

it("keeps a node's own order of changes, in which a rewritten file comes last", () => {
  const change = (path: string, at: number) => ({ path, what: 'mode', before: '0600', after: '0644', at }) as const;
  const changes = [change('/etc/edited', 1000), change('/etc/rewritten', 9000)];
  expect(formatEvidence([{ node: 'node-1', newLogLines: [], changes }]).join('')).toMatch(/edited.*rewritten/);
});

it('prints nothing for nodes without findings', () => {
  expect(formatEvidence([{ node: 'node-1', newLogLines: [], changes: [] }])).toEqual([]);
});
