import { isIPv6 } from 'node:net';

/** The input for all values in `ovn.env`. */
export interface OvnEnvironment {
  /**
   * Addresses (without port) of the OVN database servers: the members with the service `central`, oldest first, or
   * those in the setting `ovn.central-ips`.
   */
  readonly centrals: readonly string[];
  /** The address of this member, without port. */
  readonly localAddress: string;
}

export const NB_PORT = 6641;
export const SB_PORT = 6642;

/** Formats the centrals as `ssl:IP:PORT[,…]`. Empty if there are none. */
export function buildOvsdbRemotes(centrals: readonly string[], port: number): string {
  return centrals.map((address) => `ssl:${bracketIpv6(address)}:${port}`).join(',');
}

/** Puts an IPv6 address in brackets, as needed before a port. */
export function bracketIpv6(address: string): string {
  return isIPv6(address) ? `[${address}]` : address;
}

/** Strips the port and brackets from `ip:port` or `[ip]:port`. */
export function extractIpAddress(address: string): string {
  return address.slice(0, address.lastIndexOf(':')).replace(/^\[|\]$/g, '');
}

/** Returns the contents of `data/env/ovn.env`, which MicroOVN's wrappers for the OVN programs read. */
export function formatOvnEnvironmentFile({ centrals, localAddress }: OvnEnvironment): string {
  // A new database server joins another one if there is any, and otherwise its own address.
  const serverToJoin = centrals.find((address) => address !== localAddress) ?? centrals[0] ?? '';
  const values = {
    OVN_INITIAL_NB: serverToJoin,
    OVN_INITIAL_SB: serverToJoin,
    OVN_NB_CONNECT: buildOvsdbRemotes(centrals, NB_PORT),
    OVN_SB_CONNECT: buildOvsdbRemotes(centrals, SB_PORT),
    OVN_LOCAL_IP: localAddress,
  };
  const lines = Object.entries(values).map(([name, value]) => `${name}="${value}"\n`);
  return `# Written by the MicroOVN daemon; changes are overwritten.\n${lines.join('')}`;
}

/**
 * Checks a value of `ovn.central-ips`. Returns MicroOVN's error message, or `null` if the value is valid.
 * @param isAddress whether a text is an IPv4 or IPv6 address without port
 */
export function findCentralAddressesProblem(value: string, isAddress: (text: string) => boolean): string | null {
  if (value === '') return 'no IPs provided';
  const invalidAddress = value.split(',').find((text) => !isAddress(text));
  return invalidAddress === undefined ? null : `cannot parse IP address '${invalidAddress}'`;
}
