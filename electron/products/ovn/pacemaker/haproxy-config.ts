/**
 * The health check by which HAProxy finds the active server. `transact` sends a delete that matches nothing: the active
 * server returns `{"count":0}`, a backup returns `not allowed`. `connect`, HAProxy's default, only tests whether the
 * port accepts a connection.
 */
export type ServerCheck = 'transact' | 'connect';

/** A server with its address, without a port. */
export interface BalancedServer {
  readonly name: string;
  readonly address: string;
}

/**
 * Generates the `haproxy.cfg` (HAProxy 2.6) of a load balancer in front of OVN's databases, with a newline at the end.
 */
export function buildHaproxyConfig(
  servers: readonly BalancedServer[],
  { nbPort, sbPort }: { readonly nbPort: number; readonly sbPort: number },
  check: ServerCheck,
): string {
  const buildBackendSection = (name: string, port: number, database: string, table: string) => [
    `backend ${name}`,
    ...(check === 'connect' ? [] : buildTransactCheck(database, table)),
    ...servers.map((server) => `    server ${server.name} ${server.address}:${port} check`),
    '',
  ];
  return [
    'global',
    '    log stdout format raw local0 info',
    '    stats socket /var/lib/haproxy/stats.sock mode 660 level admin',
    '    maxconn 512',
    '    # After a reload the old worker no longer checks servers, so it must not keep its connections for long.',
    '    hard-stop-after 5s',
    '    # The new worker considers every server active until its first check, unless it knows the earlier state.',
    '    server-state-file /var/lib/haproxy/server-state',
    '',
    'defaults',
    '    mode tcp',
    '    log global',
    '    load-server-state-from-file global',
    '    timeout connect 2s',
    '    timeout client 1h',
    '    timeout server 1h',
    '    timeout check 2s',
    '    option clitcpka',
    '    option srvtcpka',
    // A backup counts as down, and each check of it takes 2 s. The short `downinter` between these checks lets HAProxy
    // notice sooner that a backup was promoted.
    '    default-server inter 1s fastinter 300ms downinter 300ms fall 2 rise 1 on-marked-down shutdown-sessions',
    '',
    'frontend ovn_nb',
    `    bind :${nbPort}`,
    '    default_backend nb',
    'frontend ovn_sb',
    `    bind :${sbPort}`,
    '    default_backend sb',
    '',
    ...buildBackendSection('nb', nbPort, 'OVN_Northbound', 'Logical_Switch'),
    ...buildBackendSection('sb', sbPort, 'OVN_Southbound', 'Chassis'),
    'frontend stats',
    '    mode http',
    `    bind :${statsPort}`,
    '    stats enable',
    '    stats uri /stats',
    '    stats refresh 2s',
    '',
  ].join('\n');
}

/** The port of HAProxy's statistics page. */
export const statsPort = 8404;

/**
 * Returns the lines of the `transact` check. The `connect` check cannot tell a backup from the active server if the
 * backup accepts connections, as one does that started before any server was promoted.
 */
function buildTransactCheck(database: string, table: string): readonly string[] {
  const matchesNothing = [['name', '==', '__lb_probe__']];
  const request = { id: 0, method: 'transact', params: [database, { op: 'delete', table, where: matchesNothing }] };
  return [
    '    option tcp-check',
    '    tcp-check connect',
    `    tcp-check send '${JSON.stringify(request)}'`,
    '    tcp-check expect string "count"',
  ];
}
