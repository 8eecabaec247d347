import { createHash, X509Certificate } from 'node:crypto';
import { DEFAULT_TOKEN_SECONDS, type ClusterMember } from '../../api.ts';
import { exactArgs, noSubcommand, type MicroOvnCommand, type MicroOvnInvocation } from '../command.ts';
import { CommandError, prefixCommandError } from '../command-error.ts';
import { goQuote, formatRfc3339 } from '../go-text.ts';
import { appendDaemonPort } from '../host-address.ts';
import { compareNatural } from '../natural-order.ts';
import { formatCompactTable, formatCsvTable, formatFramedTable, type TextTable } from '../table.ts';
import { toYaml } from '../yaml.ts';

/** The timeout for a bootstrap or join, which starts all services. It is long enough for a slow machine. */
export const CONTROL_TIMEOUT_SECONDS = 300;

/** The command `microovn cluster`, which forms a cluster and adds, lists and removes its members. */
export const clusterCommand: MicroOvnCommand = {
  name: 'cluster',
  summary: 'Form, show and change the cluster',
  argumentRule: noSubcommand,
  run: 'usage',
  subcommands: [
    {
      name: 'add',
      argumentNames: 'NAME',
      summary: 'Generate a join token for a new member',
      argumentRule: exactArgs(1),
      flags: [
        {
          name: 'timeout',
          kind: 'decimal',
          usage: 'Lifetime of the token in `SECONDS`; 0 for no limit',
          defaultValue: String(DEFAULT_TOKEN_SECONDS),
        },
      ],
      run: runAdd,
    },
    {
      name: 'bootstrap',
      summary: 'Form a new cluster with this node as its first member',
      argumentRule: exactArgs(0),
      run: runBootstrap,
    },
    {
      name: 'join',
      argumentNames: 'TOKEN',
      summary: 'Join a cluster with a token from one of its members',
      argumentRule: exactArgs(1),
      run: runJoin,
    },
    {
      name: 'list',
      summary: 'List the members of the cluster',
      flags: [
        {
          name: 'format',
          shorthand: 'f',
          kind: 'text',
          usage: 'Output `FORMAT`: table, json, yaml, csv or compact',
          defaultValue: 'table',
        },
      ],
      run: runList,
    },
    {
      name: 'remove',
      argumentNames: 'NAME',
      summary: 'Remove a member from the cluster',
      argumentRule: exactArgs(1),
      flags: [
        { name: 'force', shorthand: 'f', kind: 'bool', usage: 'Remove the records of a member that does not answer' },
      ],
      run: runRemove,
    },
    {
      name: 'sql',
      argumentNames: 'QUERY',
      summary: 'Not available: this cluster database does not support SQL',
      skipsFlagParsing: true,
      run: runSql,
    },
  ],
};

async function runBootstrap({ daemon, ...environment }: MicroOvnInvocation): Promise<void> {
  const body = { action: 'bootstrap', name: environment.hostName(), address: getOwnAddress(environment) } as const;
  await daemon.call('POST /core/control', { body, timeoutSeconds: CONTROL_TIMEOUT_SECONDS });
}

async function runJoin({ daemon, args: [token = ''], ...environment }: MicroOvnInvocation): Promise<void> {
  const body = { action: 'join', name: environment.hostName(), address: getOwnAddress(environment), token } as const;
  await daemon.call('POST /core/control', { body, timeoutSeconds: CONTROL_TIMEOUT_SECONDS });
}

async function runAdd({ daemon, args: [name = ''], flags, print }: MicroOvnInvocation): Promise<void> {
  print(`${await issueToken(daemon, name, flags.number('timeout'))}\n`);
}

/**
 * Requests a join token for a name.
 * @throws CommandError with two lines. As in MicroOVN, the first line always claims that the name is taken, and the
 *   second has the real cause.
 */
export async function issueToken(
  daemon: MicroOvnInvocation['daemon'],
  name: string,
  lifetimeSeconds: number,
): Promise<string> {
  try {
    const { token } = await daemon.call('POST /core/1.0/tokens', {
      body: { name, expireAfterSeconds: lifetimeSeconds },
    });
    return token;
  } catch (error) {
    throw prefixCommandError(error, `unable to add server to microcluster, name ${goQuote(name)} is taken:\n`);
  }
}

async function runRemove({ daemon, args: [name = ''], flags }: MicroOvnInvocation): Promise<void> {
  const query = flags.bool('force') ? { force: 'true' as const } : {};
  // A leaving member first leaves its databases, which takes up to 30 s for each.
  await daemon.call('DELETE /core/1.0/cluster/:name', { params: { name }, query, timeoutSeconds: 120 });
}

async function runList({ daemon, flags, print }: MicroOvnInvocation): Promise<void> {
  const format = flags.text('format');
  const formatMembers = FORMATTERS.get(format);
  if (formatMembers === undefined) throw new CommandError(`Invalid format ${goQuote(format)}`);
  // The daemon waits for each member that does not respond.
  print(formatMembers(await daemon.call('GET /core/1.0/cluster', { timeoutSeconds: 300 })));
}

const FORMATTERS: ReadonlyMap<string, (members: readonly ClusterMember[]) => string> = new Map([
  ['table', (members) => formatFramedTable(toTable(members))],
  ['compact', (members) => formatCompactTable(toTable(members))],
  ['csv', (members) => formatCsvTable(toTable(members))],
  [
    'json',
    (members) =>
      `${JSON.stringify(members.map((member) => ({ ...toLocalFields(member), ...toDetailFields(member) })))}\n`,
  ],
  [
    'yaml',
    (members) =>
      toYaml(members.map((member) => ({ clustermemberlocal: toLocalFields(member), ...toDetailFields(member) }))),
  ],
]);

function toTable(members: readonly ClusterMember[]): TextTable {
  const rows = members.map(({ name, address, role, certificate, status }) => [
    name,
    address,
    role,
    computeFingerprint(certificate),
    status,
  ]);
  return {
    header: ['NAME', 'ADDRESS', 'ROLE', 'FINGERPRINT', 'STATUS'],
    rows: rows.sort(([left = ''], [right = '']) => compareNatural(left, right)),
  };
}

/**
 * Returns the fields that MicroOVN's YAML output nests under `clustermemberlocal`. The JSON output has them at the top
 * level.
 */
function toLocalFields({ name, address, certificate }: ClusterMember) {
  return { name, address, certificate };
}

/** Returns the other fields of the JSON and YAML output. A `lastHeartbeat` of 0 means that there was none. */
function toDetailFields(member: ClusterMember) {
  return {
    role: member.role,
    schema_internal_version: member.schemaInternalVersion,
    schema_external_version: member.schemaExternalVersion,
    last_heartbeat: formatRfc3339(member.lastHeartbeat === 0 ? null : member.lastHeartbeat),
    status: member.status,
    extensions: member.extensions,
    secret: '',
  };
}

/** Returns the SHA-256 of a PEM certificate in lower-case hex. */
function computeFingerprint(certificate: string): string {
  return createHash('sha256').update(new X509Certificate(certificate).raw).digest('hex');
}

/**
 * Returns the address `ip:port` of this node.
 * @throws CommandError if no interface has a usable address
 */
function getOwnAddress(environment: Pick<MicroOvnInvocation, 'hostAddress'>): string {
  const address = environment.hostAddress();
  if (address === null) throw new CommandError('no interface of this host has an address to listen on');
  return appendDaemonPort(address);
}

async function runSql(): Promise<void> {
  throw new CommandError(
    'cluster sql is not available: the cluster database of this microovn is an OVSDB database, which does not support SQL. ' +
      'To read it: ovsdb-client dump unix:/var/snap/microovn/common/run/cluster/db.sock MicroOVN',
  );
}
