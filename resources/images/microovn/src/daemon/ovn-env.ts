import { isIPv6 } from 'node:net';

/** The input for all values in `ovn.env`. */
export interface OvnEnvironment {
  /**
   * Addresses (without port) of the OVN database servers: the members with the service `central`, oldest first, or
   * those in the setting `ovn.central-ips`.
   */
  readonly centrals: readonly string[];
  /** Address of this member, without port. */
  readonly local: string;
}

export const NB_PORT = 6641;
export const SB_PORT = 6642;

/** `ssl:IP:PORT[,…]` with every member that has `central`. Empty if there is none. */
export function buildOvsdbRemotes(centrals: readonly string[], port: number): string {
  return centrals.map((address) => `ssl:${bracketIpv6(address)}:${port}`).join(',');
}

/** Puts an IPv6 address in brackets, as needed before a port. */
export function bracketIpv6(address: string): string {
  return isIPv6(address) ? `[${address}]` : address;
}

/** Strips the port and brackets from `ip:port` or `[ip]:port`. */
export function bareAddress(address: string): string {
  return address.slice(0, address.lastIndexOf(':')).replace(/^\[|\]$/g, '');
}

/**
 * Contents of `data/env/ovn.env`: a comment, then `OVN_INITIAL_NB`, `OVN_INITIAL_SB`, `OVN_NB_CONNECT`,
 * `OVN_SB_CONNECT` and `OVN_LOCAL_IP`. MicroOVN's wrappers for the OVN programs read it.
 */
export function ovnEnvironmentFile({ centrals, local }: OvnEnvironment): string {
  // The existing server that a new database server joins. This is the member's own address only if there is no other
  // server.
  const initial = centrals.find((address) => address !== local) ?? centrals[0] ?? '';
  const values = {
    OVN_INITIAL_NB: initial,
    OVN_INITIAL_SB: initial,
    OVN_NB_CONNECT: buildOvsdbRemotes(centrals, NB_PORT),
    OVN_SB_CONNECT: buildOvsdbRemotes(centrals, SB_PORT),
    OVN_LOCAL_IP: local,
  };
  const lines = Object.entries(values).map(([name, value]) => `${name}="${value}"\n`);
  return `# Written by the MicroOVN daemon; changes are overwritten.\n${lines.join('')}`;
}

/**
 * Checks a value of `ovn.central-ips`. Returns MicroOVN's error message, or `null`.
 * @param isAddress whether a text is an IPv4 or IPv6 address without port
 */
export function findCentralAddressesProblem(value: string, isAddress: (text: string) => boolean): string | null {
  if (value === '') return 'no IPs provided';
  const invalidAddress = value.split(',').find((text) => !isAddress(text));
  return invalidAddress === undefined ? null : `cannot parse IP address '${invalidAddress}'`;
}
