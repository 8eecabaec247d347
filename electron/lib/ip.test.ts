import { expect, it } from 'vitest';
import { subnetContains, parseEndpoint, iterateHostAddresses, isIpAddress, getSubnet } from './ip.ts';

it('reads addresses as OVN does', () => {
  const texts = ['10.0.0.1', 'fd00::1', '10.1', '0x0a000001', '1234', '02:00:00:00:00:01', 'fe80::1%eth0', 'router'];
  expect(texts.filter(isIpAddress)).toEqual(['10.0.0.1', 'fd00::1']);
  expect(['10.1.0.9/20', 'fd00::5/64', '10.1.0.9', '10.1.0.9/33'].map(getSubnet)).toEqual([
    '10.1.0.0/20',
    'fd00::/64',
    null,
    null,
  ]);
  expect([
    subnetContains('fd00:0::1', 'fd00::1'),
    subnetContains('0.0.0.0/0', 'fd00::1'),
    subnetContains('10.0.0.0/8', 'web'),
  ]).toEqual([true, false, false]);
  expect([...iterateHostAddresses('192.0.2.4/30')]).toEqual(['192.0.2.5', '192.0.2.6']);
});

it('splits the addresses of load balancers', () => {
  expect(['10.0.0.1:80', '[fd00::1]:80', 'fd00::1'].map(parseEndpoint)).toEqual([
    { address: '10.0.0.1', port: 80 },
    { address: 'fd00::1', port: 80 },
    { address: 'fd00::1', port: null },
  ]);
});
