import { isIP } from 'node:net';

/**
 * Finds the IP address at which a backup is connected to its upstream, e.g. `tcp:172.28.31.11:6641`. Only the server
 * knows what it has resolved a host name to, so the port alone identifies that connection.
 * @param connections the remote ends of the server's established connections
 */
export function findUpstreamIp(
  upstream: string,
  connections: readonly { readonly address: string; readonly port: number }[],
): string | undefined {
  const [, host = '', port] = /^(?:tcp|ssl):\[?([^\]]+?)\]?:(\d+)$/.exec(upstream) ?? [];
  return connections.find((one) => one.port === Number(port) && (isIP(host) === 0 || one.address === host))?.address;
}
