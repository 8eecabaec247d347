import { expect, it } from 'vitest';
import { chooseSubnets, getConfiguredRange, overlapsAnySubnet, parseProcRoutes, deriveLabSubnets } from './subnets.ts';

const pair = ['mgmt', 'underlay'];
const taken = (subnets: readonly string[]) => subnets.map((subnet) => ({ subnet, name: 'tun0' }));

it('chooses the first free pair of subnets', () => {
  expect(chooseSubnets(taken([]), pair)).toEqual({ mgmt: '172.28.0', underlay: '172.28.1' });
  expect(chooseSubnets(taken(['172.28.1.0/24']), pair)).toEqual({ mgmt: '172.28.2', underlay: '172.28.3' });
  expect(chooseSubnets(taken(['172.28.0.0/16', '172.29.0.77/32']), pair)).toEqual({
    mgmt: '172.29.2',
    underlay: '172.29.3',
  });
  expect(chooseSubnets(taken(['fd00::/8', 'nonsense', '10.0.0.0/8']), pair)).toEqual({
    mgmt: '172.28.0',
    underlay: '172.28.1',
  });
});

it('chooses one subnet for each role', () => {
  expect(chooseSubnets(taken([]), ['cluster'])).toEqual({ cluster: '172.28.0' });
  expect(chooseSubnets(taken(['172.28.0.0/23']), ['cluster'])).toEqual({ cluster: '172.28.2' });
  expect(chooseSubnets(taken(['172.28.2.0/24']), ['a', 'b', 'c'])).toEqual({
    a: '172.28.3',
    b: '172.28.4',
    c: '172.28.5',
  });
});

it('finds overlapping subnets', () => {
  expect(overlapsAnySubnet('172.28.2.0/24', ['172.28.0.0/16'])).toBe(true);
  expect(overlapsAnySubnet('172.28.0.0/16', ['172.28.2.0/24'])).toBe(true);
  expect(overlapsAnySubnet('172.28.2.0/24', ['172.28.3.0/24', 'fd00::/8', 'nonsense'])).toBe(false);
});

it('uses another range if a VPN has routes to all private addresses', () => {
  expect(chooseSubnets(taken(['172.16.0.0/12']), pair)).toEqual({ mgmt: '10.230.0', underlay: '10.230.1' });
  const privateRanges = taken(['10.0.0.0/8', '172.16.0.0/12', '192.168.0.0/16']);
  expect(chooseSubnets(privateRanges, pair)).toEqual({ mgmt: '198.18.0', underlay: '198.18.1' });
});

it('says what is in the way if no subnet is free', () => {
  expect(() => chooseSubnets(taken(['10.99.0.0/16', '172.16.0.0/12']), pair, ['10.99.0.0/16'])).toThrow(
    'No subnet is free in 10.99.0.0/16. In the way: 10.99.0.0/16 (tun0).',
  );
});

it('reads the range that the user has chosen', () => {
  expect(getConfiguredRange({})).toBeNull();
  expect(getConfiguredRange({ QUORATE_SUBNETS: '10.99.0.0/16' })).toBe('10.99.0.0/16');
  for (const QUORATE_SUBNETS of ['10.99.0.0', '10.99.0.0/24', '300.1.0.0/16', 'nonsense'])
    expect(() => getConfiguredRange({ QUORATE_SUBNETS })).toThrow('is not a range for labs');
});

it('reads the routes of Linux, except catch-all routes', () => {
  const text = `Iface\tDestination\tGateway \tFlags\tRefCnt\tUse\tMetric\tMask\t\tMTU\tWindow\tIRTT
eth0\t00000000\t0100A8C0\t0003\t0\t0\t0\t00000000\t0\t0\t0
eth0\t0000A8C0\t00000000\t0001\t0\t0\t0\t00FFFFFF\t0\t0\t0
tun1\t00000000\t0100080A\t0003\t0\t0\t0\t00000080\t0\t0\t0
tun1\t00000080\t0100080A\t0003\t0\t0\t0\t00000080\t0\t0\t0
tun0\t00001CAC\t00000000\t0001\t0\t0\t0\t0000FEFF\t0\t0\t0
`;
  expect(parseProcRoutes(text)).toEqual([
    { subnet: '192.168.0.0/24', name: 'route through eth0' },
    { subnet: '172.28.0.0/15', name: 'route through tun0' },
  ]);
});

it('finds the subnets of a lab from the labels of its networks', () => {
  const network = (role: string, subnet: string) => ({
    id: role,
    name: `a-${role}`,
    lab: 'a',
    subnet,
    labels: { 'io.quorate.role': role },
  });
  const networks = [network('underlay', '172.28.9.0/24'), network('mgmt', '172.28.8.0/24')];
  expect(deriveLabSubnets({ nodes: [], networks, listingErrors: [] }, pair)).toEqual({
    mgmt: '172.28.8',
    underlay: '172.28.9',
  });
  for (const networksLeft of [networks.slice(0, 1), networks.slice(1)]) {
    expect(deriveLabSubnets({ nodes: [], networks: networksLeft, listingErrors: [] }, pair)).toEqual({
      mgmt: '172.28.8',
      underlay: '172.28.9',
    });
  }
  expect(deriveLabSubnets({ nodes: [], networks: [], listingErrors: [] }, pair)).toBeNull();
});
