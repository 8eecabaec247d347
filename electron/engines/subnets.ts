import { readFile } from 'node:fs/promises';
import { networkInterfaces } from 'node:os';
import { LabError } from '../../shared/errors.ts';
import type { FoundResources } from './found-resources.ts';
import { labelKeys } from './labels.ts';

/** The subnets of a lab by the role of the network, as their first three bytes, e.g. `172.28.31`. */
export type LabSubnets<R extends string = string> = Readonly<Record<R, string>>;

/** An IPv4 range as its first and last address, each a 32-bit number. */
interface AddressRange {
  readonly first: number;
  readonly last: number;
}

/** A subnet that is already in use, so that a lab cannot have it. */
export interface TakenSubnet {
  /** CIDR, e.g. `172.28.0.0/16`. IPv6 and malformed values are ignored. */
  readonly subnet: string;
  /** What uses it, e.g. `tun0` or the name of a network. */
  readonly name: string;
}

/**
 * The ranges from which labs get their /24 networks, in order of preference. The first is outside Docker's default
 * address pools. The last is reserved for benchmarks (RFC 2544), so it is free even if a VPN routes all private
 * addresses.
 */
const defaultRanges = ['172.28.0.0/14', '10.230.0.0/16', '192.168.128.0/17', '198.18.0.0/15'];

/** The environment variable with which users choose the address range for their labs, e.g. `10.99.0.0/16`. */
const rangeVariableName = 'QUORATE_SUBNETS';

/** The size of a /24. */
const addressesPerSubnet = 256;

/** The size of a /22, the smallest range that users may choose. */
const minRangeAddresses = 1024;

/**
 * Chooses the subnets of a new lab. A lab has one network for each role, and gets a block of adjacent /24 subnets for
 * them. The blocks of each range are tried in order, and the first block that overlaps no taken subnet wins.
 * @param ranges CIDRs to choose from, in this order
 * @throws LabError 'engine/subnet-taken', naming up to five conflicting subnets, if no block is free
 */
export function chooseSubnets(
  taken: readonly TakenSubnet[],
  roles: readonly string[],
  ranges: readonly string[] = defaultRanges,
): LabSubnets {
  const takenRanges = taken.map((one) => ({ ...one, range: parseCidrRange(one.subnet) }));
  const labAddressCount = roles.length * addressesPerSubnet;
  const conflicts = new Set<string>();
  for (const { first, last } of ranges.map(parseCidrRange).filter((range) => range !== null)) {
    for (let blockStart = first; blockStart + labAddressCount - 1 <= last; blockStart += labAddressCount) {
      const blockEnd = blockStart + labAddressCount - 1;
      const conflict = takenRanges.find(
        ({ range }) => range !== null && range.first <= blockEnd && range.last >= blockStart,
      );
      if (conflict === undefined)
        return Object.fromEntries(
          roles.map((role, index) => [role, formatPrefix(blockStart + index * addressesPerSubnet)]),
        );
      conflicts.add(`${conflict.subnet} (${conflict.name})`);
    }
  }
  const conflictList = [...conflicts].slice(0, 5).join(', ');
  throw new LabError('engine/subnet-taken', `No subnet is free in ${ranges.join(', ')}. In the way: ${conflictList}.`, {
    fix: `Destroy a lab, or choose another range: \`export ${rangeVariableName}=10.99.0.0/16\``,
  });
}

/** Returns the range set in `QUORATE_SUBNETS`, or null if it is unset. @throws LabError 'input/invalid' */
export function getConfiguredRange(env: Readonly<Record<string, string | undefined>> = process.env): string | null {
  const value = env[rangeVariableName] ?? '';
  if (value === '') return null;
  const range = parseCidrRange(value);
  const isLargeEnough = range !== null && range.last - range.first + 1 >= minRangeAddresses;
  const isWithinIpv4 = range !== null && range.last < 2 ** 32;
  if (isLargeEnough && isWithinIpv4) return value;
  throw new LabError('input/invalid', `${rangeVariableName}=${value} is not a range for labs.`, {
    fix: `Use at least a /22, e.g. \`export ${rangeVariableName}=10.99.0.0/16\``,
  });
}

/** Checks whether a CIDR overlaps any of the others. Malformed CIDRs are ignored. */
export function overlapsAnySubnet(cidr: string, others: readonly string[]): boolean {
  const range = parseCidrRange(cidr);
  if (range === null) return false;
  return others.some((other) => {
    const otherRange = parseCidrRange(other);
    return otherRange !== null && otherRange.first <= range.last && otherRange.last >= range.first;
  });
}

/**
 * Derives the subnets of a lab from its networks. They are adjacent, so one existing network determines all of them.
 * Returns null if the lab has no networks.
 */
export function deriveLabSubnets(found: FoundResources, roles: readonly string[]): LabSubnets | null {
  for (const [index, role] of roles.entries()) {
    const existingNetwork = found.networks.find((network) => network.labels[labelKeys.role] === role);
    if (existingNetwork === undefined) continue;
    const networkAddress = parseAddress(existingNetwork.subnet.replace(/\/\d+$/, ''));
    const blockStart = networkAddress - index * addressesPerSubnet;
    return Object.fromEntries(
      roles.map((eachRole, position) => [eachRole, formatPrefix(blockStart + position * addressesPerSubnet)]),
    );
  }
  return null;
}

/** Lists the subnets that this machine uses: those of its interfaces and, on Linux, of its routes. */
export async function listHostSubnets(): Promise<readonly TakenSubnet[]> {
  const interfaces = Object.entries(networkInterfaces()).flatMap(([name, addresses]) =>
    (addresses ?? []).flatMap(({ family, cidr }) =>
      family === 'IPv4' && cidr !== null ? [{ subnet: cidr, name }] : [],
    ),
  );
  return [...interfaces, ...(await listRouteSubnets())];
}

/** Destinations in `/proc/net/route`; empty on systems without this file. */
async function listRouteSubnets(): Promise<readonly TakenSubnet[]> {
  const text = await readFile('/proc/net/route', 'utf8').catch(() => '');
  return parseProcRoutes(text);
}

/**
 * Parses `/proc/net/route`: a header, then one line per route with the interface, the destination and (8th column) the
 * mask in little-endian hex, e.g. `eth0 0000A8C0 00000000 0001 0 0 0 00FFFFFF …` for 192.168.0.0/24. Skips prefixes
 * shorter than /8: the default route, and the few large routes with which VPNs replace it.
 */
export function parseProcRoutes(text: string): readonly TakenSubnet[] {
  return text
    .split('\n')
    .slice(1)
    .flatMap((line) => {
      const [interfaceName, destination, , , , , , mask] = line.trim().split(/\s+/);
      if (interfaceName === undefined || destination === undefined || mask === undefined) return [];
      const prefixLength = [...parseLittleEndianHex(mask).toString(2)].filter((bit) => bit === '1').length;
      return prefixLength < 8
        ? []
        : [
            {
              subnet: `${formatAddress(parseLittleEndianHex(destination))}/${prefixLength}`,
              name: `route through ${interfaceName}`,
            },
          ];
    });
}

function parseLittleEndianHex(hex: string): number {
  return Number.parseInt((hex.match(/../g) ?? []).toReversed().join(''), 16);
}

/** Converts a CIDR such as `172.28.0.0/16` to its address range. Returns null for IPv6 and malformed values. */
function parseCidrRange(cidr: string): AddressRange | null {
  const match = /^(\d+\.\d+\.\d+\.\d+)\/(\d+)$/.exec(cidr);
  if (match?.[1] === undefined) return null;
  const size = 2 ** (32 - Number(match[2]));
  const first = Math.floor(parseAddress(match[1]) / size) * size;
  return { first, last: first + size - 1 };
}

function parseAddress(address: string): number {
  return address.split('.').reduce((sum, part) => sum * 256 + Number(part), 0);
}

function formatAddress(address: number): string {
  return [24, 16, 8, 0].map((shift) => Math.floor(address / 2 ** shift) % 256).join('.');
}

/** Formats the first three bytes of an address, e.g. `172.28.31`. */
function formatPrefix(address: number): string {
  return formatAddress(address).replace(/\.\d+$/, '');
}
