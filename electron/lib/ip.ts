import { isIPv4, isIPv6 } from 'node:net';
import ipaddr from 'ipaddr.js';

/**
 * A cheap pre-check for IPv6: the text has `::` or at least six colons. Node's own pattern takes 6 ms to compile, which
 * is wasted on MAC addresses and names. This pattern also rejects a zone (`%eth0`), which Node accepts.
 */
const possibleIpv6Pattern = /^(?=.*::|(?:[^:]*:){6})[^%]*$/;

/** Whether a text is an IP address in a form that OVN accepts. `10.1` and `0x0a000001` are not. */
export const isIpAddress = (text: string): boolean => isIPv4(text) || (possibleIpv6Pattern.test(text) && isIPv6(text));

/** Whether a valid address or subnet is IPv6. */
export const isIpv6 = (address: string): boolean => address.includes(':');

/**
 * Returns the subnet of an address with a prefix length, e.g. `10.1.0.0/24` for `10.1.0.1/24`. Null for any other text.
 */
export function getSubnet(cidr: string): string | null {
  const [address = '', prefixLength] = cidr.split('/');
  if (!isIpAddress(address) || !ipaddr.isValidCIDR(cidr)) return null;
  const family = isIpv6(address) ? ipaddr.IPv6 : ipaddr.IPv4;
  return `${family.networkAddressFromCIDR(cidr).toString()}/${prefixLength}`;
}

/**
 * Whether `address` is in the subnet `cidr`. A `cidr` without a prefix length is a single address. False if either is
 * not valid.
 */
export function subnetContains(cidr: string, address: string): boolean {
  const withPrefix = cidr.includes('/') ? cidr : `${cidr}/${isIpv6(cidr) ? 128 : 32}`;
  if (!isIpAddress(address) || getSubnet(withPrefix) === null || isIpv6(withPrefix) !== isIpv6(address)) return false;
  return ipaddr.parse(address).match(ipaddr.parseCIDR(withPrefix));
}

/** Whether a valid address is that of a multicast group. */
export const isMulticast = (address: string): boolean => ipaddr.parse(address).range() === 'multicast';

/** Whether an address is the broadcast address of an IPv4 subnet. With /31 and /32 there is none. */
export function isBroadcastAddress(subnet: string, address: string): boolean {
  if (isIpv6(subnet) || !subnetContains(subnet, address)) return false;
  const isNetworkOrBroadcast = !isHostAddress(`${address}/${subnet.split('/')[1]}`);
  const isNetworkAddress = subnet.startsWith(`${address}/`);
  return isNetworkOrBroadcast && !isNetworkAddress;
}

/** Returns the 4 or 16 bytes of a valid address. */
export const getAddressBytes = (address: string): readonly number[] => ipaddr.parse(address).toByteArray();

/** Splits `10.0.0.1:80`, `[fd00::1]:80` or a plain address, as load balancers write them. */
export function parseEndpoint(text: string): { readonly address: string; readonly port: number | null } {
  const [, bracketed, plain, port] = /^(?:\[(.+)\]|([\d.]+))(?::(\d+))?$/.exec(text) ?? [];
  return { address: bracketed ?? plain ?? text, port: port === undefined ? null : Number(port) };
}

/**
 * Whether a valid IPv4 address with a prefix length can belong to a host, i.e. is neither the network nor the broadcast
 * address. With /31 and /32, all addresses are for hosts (RFC 3021).
 */
export function isHostAddress(cidr: string): boolean {
  const [address, prefixLength] = ipaddr.IPv4.parseCIDR(cidr);
  const reserved = [ipaddr.IPv4.networkAddressFromCIDR(cidr), ipaddr.IPv4.broadcastAddressFromCIDR(cidr)];
  return prefixLength > 30 || !reserved.some((reservedAddress) => reservedAddress.match(address, 32));
}

/** Yields the addresses of an IPv4 subnet that a host can have, lowest first. */
export function* iterateHostAddresses(subnet: string): Generator<string> {
  const toNumber = (address: ipaddr.IPv4) => Buffer.from(address.toByteArray()).readUInt32BE();
  const broadcast = toNumber(ipaddr.IPv4.broadcastAddressFromCIDR(subnet));
  for (let current = toNumber(ipaddr.IPv4.networkAddressFromCIDR(subnet)) + 1; current < broadcast; current += 1)
    yield [24, 16, 8, 0].map((shift) => (current >>> shift) & 0xff).join('.');
}
