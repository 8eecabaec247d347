import { describe, expect, it } from 'vitest';
import { labView } from '../../../test/e2e/lab/views.ts';
import { findForwardedLeader, mapPorts, parsePortArgument } from './forward-target.ts';

describe('forward', () => {
  it('reads a port, and another local one', () => {
    expect(['80', '80:8080', '80:0'].map((text) => parsePortArgument(text).localPort)).toEqual([80, 8080, 0]);
  });

  it.each(['', '0', '65536', '80:65536', 'http', '80:', '1:2:3'])('refuses the port "%s"', (text) => {
    expect(() => parsePortArgument(text)).toThrow('is not a port');
  });

  it('gives each node the local port of its number, and other nodes the next ones', () => {
    const map = (text: string) => mapPorts(['node-10', 'balancer', 'node-2'], [parsePortArgument(text)], true);
    expect(map('80:8001').map(({ node, localPort }) => `${node} ${localPort}`)).toEqual([
      'node-2 8002',
      'node-10 8010',
      'balancer 8011',
    ]);
    expect(map('80:0').map(({ localPort }) => localPort)).toEqual([0, 0, 0]);
    expect(mapPorts(['node-2'], [parsePortArgument('80:8001')], false)).toEqual([
      { node: 'node-2', port: 80, localPort: 8001 },
    ]);
  });

  it.each([
    ['2379 2380', 'Ports 2379 of node-2 and 2380 of node-1 would both get the local port 2380.'],
    ['80:65535', 'Port 80 of node-2 would get the local port 65536'],
  ])('refuses %s for all nodes', (words, message) => {
    expect(() => mapPorts(['node-1', 'node-2'], words.split(' ').map(parsePortArgument), true)).toThrow(message);
  });

  it('goes to the leader of the right database, and to none without a majority', () => {
    const leaders = { cluster: 1, nb: 2, sb: 3 };
    expect(['nb', 'sb'].map((id) => findForwardedLeader(labView({ nodes: 3, leaders }), id))).toEqual([
      'node-2',
      'node-3',
    ]);
    expect(findForwardedLeader(labView({ nodes: 3, leaders, fate: { 1: 'killed', 3: 'killed' } }), 'nb')).toBeNull();
  });
});
