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

/** The backends of the databases, each with a table for its health check. */
const checkedBackends = [
  { name: 'nb', database: 'OVN_Northbound', table: 'Logical_Switch' },
  { name: 'sb', database: 'OVN_Southbound', table: 'Chassis' },
] as const;

/**
 * Generates the `haproxy.cfg` (HAProxy 2.6) of a load balancer in front of OVN's databases, with a newline at the end.
 */
export function buildHaproxyConfig(
  servers: readonly BalancedServer[],
  { nbPort, sbPort }: { readonly nbPort: number; readonly sbPort: number },
): string {
  const buildBackendSection = ({ name, database, table }: (typeof checkedBackends)[number]) => [
    `backend ${name}`,
    ...buildTransactCheck(database, table),
    ...servers.map((server) => `    server ${server.name} ${server.address}:${name === 'nb' ? nbPort : sbPort} check`),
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
    ...checkedBackends.flatMap(buildBackendSection),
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

/**
 * Returns a Perl program for `perl -0777 -p` that gives the backends of the members these servers, and keeps everything
 * else. A new server gets the port and the options of the backend's first member.
 */
export const buildServerEdit = (
  servers: readonly BalancedServer[],
): string => String.raw`my %address = qw(${servers.map(({ name, address }) => `${name} ${address}`).join(' ')});
my $member = qr/^([ \t]*server\s+)(node-\d+)\s+[^:\s]+(.*\n)/m;
$_ = join '', map {
  if (my ($keyword, undef, $options) = /$member/) {
    for my $name (sort keys %address) { /^\s*server\s+$name\s/m or s/((?s:.*)$member)/$1$keyword$name $address{$name}$options/ }
    s/$member/$address{$2} ? $& : ''/ge;
  }
  $_
} split /^(?=backend|listen)/m`;

/** Like {@link buildServerEdit}, but replaces the health check of the backends `nb` and `sb`. */
export const buildCheckEdit = (check: ServerCheck): string =>
  checkedBackends
    .map(({ name, database, table }) => {
      const lines = check === 'connect' ? [] : buildTransactCheck(database, table);
      return String.raw`s{^(backend ${name}\n)(.*?)(?=^[a-z]|\z)}{my ($head, $rest) = ($1, $2); $head . q~${lines.map((line) => `${line}\n`).join('')}~ . $rest =~ s/^[ \t]*(option )?tcp-check\b.*\n//gmr}mse;`;
    })
    .join('\n');
