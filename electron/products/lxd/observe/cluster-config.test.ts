import { expect, it } from 'vitest';
import { readClusterConfig } from './cluster-config.ts';

it('lists changed settings and the defaults of the others, without secrets', () => {
  const rows = [
    { key: 'cluster.max_voters', value: '5' },
    { key: 'core.trust_password', value: 'a hash' },
  ];
  expect(readClusterConfig(rows)).toEqual({
    'cluster.max_voters': '5',
    'cluster.max_standby': '2',
    'cluster.offline_threshold': '20',
    'cluster.images_minimal_replica': '3',
  });
});
