import { expect, it } from 'vitest';
import { findUpstreamIp } from './upstream.ts';

it.each([
  ['tcp:10.0.0.1:6641', '10.0.0.1'],
  ['tcp:10.0.0.2:6641', undefined],
  ['ssl:central.example:6641', '10.0.0.1'],
  ['tcp:central.example:9641', undefined],
  ['unix:/run/nowhere:6641', undefined],
])('finds the connection to %s at %s', (upstream, ip) => {
  const connections = [
    { address: '10.0.0.2', port: 40_112 },
    { address: '10.0.0.1', port: 6641 },
  ];
  expect(findUpstreamIp(upstream, connections)).toBe(ip);
});
