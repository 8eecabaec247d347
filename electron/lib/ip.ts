import { isIPv4, isIPv6 } from 'node:net';
import ipaddr from 'ipaddr.js';

/**
 * Node's own pattern takes 6 ms to compile, which hardware addresses and names need not wait for. It also accepts a
 * zone.
 */
const mayBeIpv6 = /^(?=.*::|(?:[^:]*:){6})[^%]*$/;

/** Whether a text is an IP address as OVN reads them. `10.1` and `0x0a000001` are not. */
export const isAddress = (text: string): boolean => isIPv4(text) || (mayBeIpv6.test(text) && isIPv6(text));

export const isIpv6 = (address: string): boolean => address.includes(':');

/** `10.1.0.0/24` for `10.1.0.1/24`. Null if it is no address with a prefix length. */
export function subnetOf(cidr: string): string | null {
  const [address = '', length] = cidr.split('/');
  if (!isAddress(address) || !ipaddr.isValidCIDR(cidr)) return null;
  const family = isIpv6(address) ? ipaddr.IPv6 : ipaddr.IPv4;
  return `${family.networkAddressFromCIDR(cidr).toString()}/${length}`;
}

/** Whether an address is in a subnet, or is that address if it has no prefix length. False if either is not valid. */
export function contains(cidr: string, address: string): boolean {
  const whole = cidr.includes('/') ? cidr : `${cidr}/${isIpv6(cidr) ? 128 : 32}`;
  if (!isAddress(address) || subnetOf(whole) === null || isIpv6(whole) !== isIpv6(address)) return false;
  return ipaddr.parse(address).match(ipaddr.parseCIDR(whole));
}

/** Whether a valid address is that of a multicast group. */
export const isMulticast = (address: string): boolean => ipaddr.parse(address).range() === 'multicast';

/** Whether an address is the broadcast address of an IPv4 subnet. With /31 and /32 there is none. */
export const isBroadcastOf = (subnet: string, address: string): boolean =>
  !isIpv6(subnet) &&
  contains(subnet, address) &&
  !isHostAddress(`${address}/${subnet.split('/')[1]}`) &&
  !subnet.startsWith(`${address}/`);

/** The 4 or 16 bytes of a valid address. */
export const bytesOf = (address: string): readonly number[] => ipaddr.parse(address).toByteArray();

/** Splits `10.0.0.1:80`, `[fd00::1]:80` or a plain address, as load balancers write them. */
export function endpointOf(text: string): { readonly address: string; readonly port: number | null } {
  const [, bracketed, plain, port] = /^(?:\[(.+)\]|([\d.]+))(?::(\d+))?$/.exec(text) ?? [];
  return { address: bracketed ?? plain ?? text, port: port === undefined ? null : Number(port) };
}

/**
 * Whether a host can have a valid IPv4 address with prefix length. With /31 and /32, all addresses are for hosts (RFC
 * 3021).
 */
export function isHostAddress(cidr: string): boolean {
  const [address, length] = ipaddr.IPv4.parseCIDR(cidr);
  const ends = [ipaddr.IPv4.networkAddressFromCIDR(cidr), ipaddr.IPv4.broadcastAddressFromCIDR(cidr)];
  return length > 30 || !ends.some((end) => end.match(address, 32));
}

/** The addresses of an IPv4 subnet that a host can have, lowest first. */
export function* hostsOf(subnet: string): Generator<string> {
  const numberOf = (address: ipaddr.IPv4) => Buffer.from(address.toByteArray()).readUInt32BE();
  const last = numberOf(ipaddr.IPv4.broadcastAddressFromCIDR(subnet));
  for (let at = numberOf(ipaddr.IPv4.networkAddressFromCIDR(subnet)) + 1; at < last; at += 1)
    yield [24, 16, 8, 0].map((shift) => (at >>> shift) & 0xff).join('.');
}
