import { expect, test } from 'vitest';
import { findFirstGlobalAddress, appendDaemonPort, stripPort } from './host-address.ts';

test('finds the first usable address in the order of the kernel', () => {
  const loopback = { index: 1, addresses: ['127.0.0.1', '::1'] };
  const linkLocal = { index: 2, addresses: ['169.254.1.1', 'fe80::1', 'ff02::1', '0.0.0.0'] };
  const later = { index: 9, addresses: ['172.30.0.11', 'fd00::11'] };
  const earlier = { index: 4, addresses: ['fe80::2', 'fd00::12'] };
  expect(findFirstGlobalAddress([later, loopback, earlier, linkLocal])).toBe('fd00::12');
  expect(findFirstGlobalAddress([later, loopback, linkLocal])).toBe('172.30.0.11');
  expect(findFirstGlobalAddress([loopback, linkLocal])).toBe(null);
});

test('adds and removes the port of an address', () => {
  expect(['10.0.0.1', 'fd00::1'].map(appendDaemonPort)).toEqual(['10.0.0.1:6686', '[fd00::1]:6686']);
  expect(['10.0.0.1:6686', '[fd00::1]:6686'].map(stripPort)).toEqual(['10.0.0.1', 'fd00::1']);
});
