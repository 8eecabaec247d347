import { expect, test } from 'vitest';
import { markForeignReplicas } from '../../../../shared/verdict/foreign.ts';
import { dqlite } from '../../../../test/fakes/shared/replicas.ts';
import { markEmptyStarts, type ClusterEvidence } from './evidence.ts';

test.each([
  ['a new cluster certificate', 'new', true],
  ['the certificate of the others', 'old', undefined],
  ['no certificate that could be read', null, undefined],
])('tells whether a foreign member with %s has started empty', (_what, fingerprint, startedEmpty) => {
  const members = ['old', 'old', fingerprint].map((clusterCertificateFingerprint, index) => ({
    node: `node-${index + 1}`,
    clusterCertificateFingerprint,
  }));
  const database = markForeignReplicas(dqlite(['up', 'up', 'up']), ['node-3']);
  const { replicas } = markEmptyStarts(database, { members } as unknown as ClusterEvidence);
  expect(replicas.map((replica) => replica.startedEmpty)).toEqual([undefined, undefined, startedEmpty]);
});
