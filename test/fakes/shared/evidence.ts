import type { FileChange, NodeEvidence } from '../../../shared/model/evidence.ts';

const at = Date.UTC(2027, 0, 3, 14, 2, 10);
const archiving: FileChange = {
  path: '/etc/postgresql/17/main/postgresql.conf',
  what: 'lines',
  before: '#archive_mode = off',
  after: "archive_mode = on\narchive_command = 'cp %p /srv/<b>archive</b>/%f'",
  at,
};

/** The evidence of a node whose data folder has the wrong mode, and of its leader. Both have one change in common. */
export const wrongModeEvidence: readonly NodeEvidence[] = [
  {
    node: 'node-3',
    newLogLines: [
      {
        file: 'postgresql',
        text: 'FATAL:  data directory "/var/lib/postgresql/data" has invalid permissions',
        level: 'error',
        count: 12,
        firstAt: at,
        lastAt: at + 120_000,
      },
      { file: 'patroni', text: 'INFO: starting as a secondary', level: 'info', count: 2, firstAt: at, lastAt: at },
    ],
    changes: [
      { path: '/var/lib/postgresql/data', what: 'mode', before: '0700', after: '0770', at: at + 1000 },
      archiving,
    ],
  },
  {
    node: 'node-2',
    newLogLines: [
      { file: 'postgresql', text: 'LOG:  standby disconnected', level: 'info', count: 1, firstAt: at, lastAt: at },
    ],
    changes: [archiving, { path: '/etc/keys', what: 'presence', before: 'folder', after: null, at: null }],
    gaps: ['The log etcd of node-2 cannot be read.'],
  },
];
