import { execFileSync } from 'node:child_process';
import { expect, it } from 'vitest';
import { buildRepointFilter } from './standby-settings.ts';

const primary = { node: 'node-2', host: '10.0.0.12', port: 5433, dataFolder: '/data' };
const hostList = 'host=10.0.0.11,10.0.0.12 port=5433 target_session_attrs=primary';

it.skipIf(process.platform !== 'linux').for([
  ['', 'user=replicator host=10.0.0.12 port=5433'],
  ["user=r host='10.0.0.11' port=5432 sslmode=require", 'user=r sslmode=require host=10.0.0.12 port=5433'],
  [
    'hostaddr=10.0.0.11 host=node-1 application_name=east',
    'host=node-2 hostaddr=10.0.0.12 application_name=east port=5433',
  ],
  ['postgresql://r@10.0.0.11:5432/db?application_name=east', 'postgresql://r@10.0.0.12:5433/db?application_name=east'],
  ['postgres://r:secret@node-1', 'postgres://r:secret@node-2:5433'],
  [hostList, hostList],
])('points the connection "%s" at a new primary, and keeps its other parameters', ([before, after]) => {
  expect(execFileSync('sh', ['-c', buildRepointFilter(primary)], { input: `${before}\n`, encoding: 'utf8' })).toBe(
    `${after}\n`,
  );
});
