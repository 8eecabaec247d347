/** Derives the Ethernet address for an IPv4 address, as Docker does. */
export function deriveMacAddress(address: string): string {
  const bytes = address.split('.').map((byte) => Number(byte).toString(16).padStart(2, '0'));
  return ['02', '42', ...bytes].join(':');
}
