import { describe, expect, it } from 'vitest';
import { lxdDialect } from './dialect.ts';
import { createLxdErrorExplainer } from './explain.ts';

const command = { node: 'node-2', words: ['lxc', 'cluster', 'list'] };
const explained = (output: string) =>
  createLxdErrorExplainer({ ...lxdDialect, labNodes: [] })(output, command, false)?.message ?? null;

describe('an error of LXD', () => {
  // Recorded with LXD 5.0.2 in test/fixtures/lxd, or seen on a busy machine.
  it.each([
    ['Error: This server is already clustered', 'node-2 regards itself as a member already.'],
    ['… x509: certificate is valid for 127.0.0.1, ::1, not 10.55.60.171', 'This is not the certificate of the cluster'],
    ['Error: … Failed to add server cert to cluster: not authorized', 'node-2 used a wrong trust password.'],
    [
      'Error: … No matching cluster join operation found',
      'The token for node-2 was already used, was replaced, or has expired.',
    ],
    [
      'Error: Unable to connect to any of the cluster members specified in join token',
      'node-2 cannot reach any member.',
    ],
    ['Error: There are no online cluster members', 'LXD calls every member offline.'],
    ['Error: Cluster member not found', 'A join that never finished leaves a row that no list shows.'],
    [
      'Error: … call exec-sql (budget 9.9s): receive: header: EOF',
      'LXD on node-2 was still connected to the previous leader.',
    ],
    ['Error: … no available dqlite leader server found', 'The database has no leader'],
    [
      'Error: … dial unix /var/lib/lxd/unix.socket: connect: no such file or directory',
      'The LXD daemon on node-2 is not running.',
    ],
    ['Error: Node still has the following containers: c1', 'The member still has instances'],
    [
      'Error: Unable to connect to: 172.28.0.13:8443 ([dial tcp 172.28.0.13:8443: connect: no route to host])',
      'The member does not respond.',
    ],
    ['Error: … context deadline exceeded', 'LXD on node-2 got no response from another member'],
  ])('is explained: %s', (output, words) => expect(explained(output)).toContain(words));

  it('has no explanation if it is clear', () => expect(explained('Error: Invalid name')).toBeNull());
});
