import { isIPv4, isIPv6 } from 'node:net';
import { DAEMON_PORT } from '../api.ts';

/** An interface of this host: its index in the kernel and its addresses in the order the kernel lists them. */
export interface HostInterface {
  readonly index: number;
  readonly addresses: readonly string[];
}

/**
 * Finds MicroOVN's default listen address: the first global unicast address of the first interface that has one, in the
 * kernel's order. Returns `null` if there is none.
 */
export function findFirstGlobalAddress(interfaces: readonly HostInterface[]): string | null {
  const ordered = [...interfaces].sort((left, right) => left.index - right.index);
  return ordered.flatMap(({ addresses }) => addresses).find(isGlobalUnicast) ?? null;
}

/**
 * Checks that an address is not loopback, link-local, multicast, broadcast or unspecified. As in Go's net package,
 * private addresses count as global.
 */
function isGlobalUnicast(address: string): boolean {
  if (isIPv4(address)) {
    const [first = 0, second = 0] = address.split('.').map(Number);
    const isUnspecified = first === 0;
    const isLoopback = first === 127;
    const isLinkLocal = first === 169 && second === 254;
    const isUnicast = first < 224;
    return isUnicast && !isUnspecified && !isLoopback && !isLinkLocal;
  }
  // Excludes `::`, `::1`, link-local (`fe80::/10`) and multicast (`ff00::/8`).
  return isIPv6(address) && !/^(::1?$|fe[89ab]|ff)/i.test(address);
}

/** Validates an IP address that a user typed, and returns the problem or `null`. */
export function findIpAddressProblem(address: string): string | null {
  return isIPv4(address) || isIPv6(address) ? null : `${JSON.stringify(address)} is not an IP address`;
}

/** Appends the daemon's port to an address, with IPv6 in brackets: `172.30.0.11:6686`. */
export function appendDaemonPort(address: string): string {
  return `${isIPv6(address) ? `[${address}]` : address}:${String(DAEMON_PORT)}`;
}

/** Returns the address of `ip:port`, without brackets. */
export function stripPort(address: string): string {
  return address.replace(/:\d+$/, '').replace(/^\[(.*)\]$/, '$1');
}
