import { isIP } from 'node:net';
import { expect, test } from 'vitest';
import { extractIpAddress, findCentralAddressesProblem, formatOvnEnvironmentFile } from './ovn-env.ts';

function value(text: string, name: string): string | undefined {
  return new RegExp(`^${name}="(.*)"$`, 'm').exec(text)?.[1];
}

test('the initial address of the only central is its own', () => {
  const text = formatOvnEnvironmentFile({ centrals: ['10.0.0.1'], localAddress: '10.0.0.1' });
  expect(text.split('\n')[0]).toMatch(/^#/);
  expect(text.split('\n').slice(1)).toEqual([
    'OVN_INITIAL_NB="10.0.0.1"',
    'OVN_INITIAL_SB="10.0.0.1"',
    'OVN_NB_CONNECT="ssl:10.0.0.1:6641"',
    'OVN_SB_CONNECT="ssl:10.0.0.1:6642"',
    'OVN_LOCAL_IP="10.0.0.1"',
    '',
  ]);
});

test('the initial address is the first central on another node, and IPv6 addresses are in brackets before a port', () => {
  const text = formatOvnEnvironmentFile({ centrals: ['10.0.0.1', 'fd00::2'], localAddress: '10.0.0.1' });
  expect(value(text, 'OVN_INITIAL_NB')).toBe('fd00::2');
  expect(value(text, 'OVN_SB_CONNECT')).toBe('ssl:10.0.0.1:6642,ssl:[fd00::2]:6642');
  expect(extractIpAddress('[fd00::2]:6686')).toBe('fd00::2');
});

test('only the local address is set without a central', () => {
  const text = formatOvnEnvironmentFile({ centrals: [], localAddress: '10.0.0.1' });
  expect([value(text, 'OVN_INITIAL_SB'), value(text, 'OVN_NB_CONNECT')]).toEqual(['', '']);
});

test.each([
  ['10.0.0.1,fd00::1', null],
  ['', 'no IPs provided'],
  ['127.0.0', "cannot parse IP address '127.0.0'"],
  ['10.0.0.1,', "cannot parse IP address ''"],
  ['10.0.0.1, 10.0.0.2', "cannot parse IP address ' 10.0.0.2'"],
  ['[fd00::1]', "cannot parse IP address '[fd00::1]'"],
])('ovn.central-ips %j', (text, problem) => {
  expect(findCentralAddressesProblem(text, (candidate) => isIP(candidate) !== 0)).toBe(problem);
});
