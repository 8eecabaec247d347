import type { Privilege, RecipeInfo, ConnectionTemplate } from '../../../shared/model/recipe.ts';
import type { Parameter } from '../../../shared/model/request.ts';
import { rootPrivilege } from '../../core/recipes/root-privilege.ts';
import type { LxdDialect } from './dialect.ts';
import { preseedPlaceholders } from './preseed.ts';
import { defaultOfflineThresholdSeconds } from './settings.ts';
import { dqliteReplication } from './traits.ts';
import { lxdWarnings } from './warning-codes.ts';
import { apiPort } from './commands.ts';

/** Describes the global dqlite database, which holds the members, instances, pools and networks. */
const describeDatabase = ({ title }: LxdDialect) =>
  ({ id: 'dqlite', title: `${title} database`, short: 'dqlite', ...dqliteReplication }) as const;

/**
 * Builds the description of the LXD or Incus recipe for the Home screen and the command line: its texts, settings,
 * example commands and privileges.
 */
export function buildLxdRecipeInfo(dialect: LxdDialect): Omit<RecipeInfo, 'actions'> {
  const { kind, title, client } = dialect;
  const adminCommand = dialect.adminArgv.join(' ');
  return {
    kind,
    title,
    purpose: purposes[kind],
    summary: summaries[kind],
    defaultNodes: 3,
    databases: [describeDatabase(dialect)],
    warnings: lxdWarnings,
    parameters: buildParameters(dialect),
    console: [
      `${client} cluster list`,
      `${client} cluster show node-1`,
      `${adminCommand} cluster list-database`,
      `${adminCommand} sql local "SELECT * FROM raft_nodes"`,
      `${client} config show`,
      `${client} storage list`,
      `${client} network list`,
      `${client} list`,
      `${adminCommand} init`,
    ],
    connections: [buildConnection(dialect)],
    privileges: listPrivileges(dialect),
    canResize: true,
    documents: {
      title: 'Preseeds',
      help: `The input of \`${adminCommand} init --preseed\` on each node, and a pair of templates that deploys the same lab again.`,
    },
  };
}

const purposes = {
  lxd: 'LXD runs system containers and virtual machines on many hosts.',
  incus: 'Incus runs system containers and virtual machines on many hosts.',
} as const;

const summaries = {
  lxd: 'A cluster set up with preseeds, as in the official documentation.',
  incus: 'The community fork of LXD, set up in the same way: bootstrap, tokens, joins.',
} as const;

function buildParameters({ adminArgv, title, supportsTrustPassword }: LxdDialect): readonly Parameter[] {
  const initCommand = `${adminArgv.join(' ')} init`;
  const placeholderNames = preseedPlaceholders
    .filter((placeholder) => supportsTrustPassword || placeholder !== 'PASSWORD')
    .map((placeholder) => `$${placeholder}`);
  return [
    {
      key: 'form',
      title: 'Form the cluster',
      help: `Joins the nodes to a cluster. Turn this off to run \`${initCommand}\` yourself in a terminal.`,
      type: 'boolean',
      default: true,
    },
    ...(supportsTrustPassword
      ? [
          {
            key: 'join',
            title: 'How nodes join',
            help: 'A token works once and for one node. The trust password works for every node that also has the certificate of the cluster. Ignored if you write your own join preseed.',
            type: 'choice' as const,
            default: 'token',
            choices: [
              { value: 'token', title: 'a token for each' },
              { value: 'password', title: 'the trust password' },
            ],
          },
        ]
      : []),
    {
      key: 'instances',
      title: 'Run instances',
      help: 'Allows instances to start. With Docker or Podman, this needs more privileges: root in a node can take over your machine. Without it you can still create instances, and everything else in the cluster works.',
      type: 'boolean',
      default: false,
    },
    {
      key: 'separate',
      title: 'Separate networks for clients and members',
      help: 'Puts the REST API for clients (core.https_address) and the traffic between members (cluster.https_address) on separate networks. Use it to try such a setup.',
      type: 'boolean',
      default: false,
      rare: true,
    },
    {
      key: 'offlineThreshold',
      title: 'Time until a member is offline',
      help: `After this time without a heartbeat, ${title} calls a member Offline and gives its database role to another (cluster.offline_threshold). Lower it to see that sooner; the minimum is 11 s.`,
      type: 'integer',
      default: defaultOfflineThresholdSeconds,
      min: 11,
      max: 3600,
      unit: 's',
      rare: true,
    },
    {
      key: 'bootstrapPreseed',
      title: 'Bootstrap preseed, for the first node',
      help: `Your own YAML for \`${initCommand} --preseed\` on the first node. Leave it empty to use the one from Quorate. ${placeholderNames.join(', ')} are replaced.`,
      type: 'text',
      default: '',
      max: 20_000,
      lines: true,
      rare: true,
    },
    {
      key: 'joinPreseed',
      title: 'Join preseed, for the other nodes',
      help: `Your own YAML for the other nodes. Leave it empty to use the one from Quorate. It must contain $ADDRESS, which differs for each node.`,
      type: 'text',
      default: '',
      max: 20_000,
      lines: true,
      rare: true,
    },
  ];
}

function listPrivileges({ title }: LxdDialect): readonly Privilege[] {
  return [
    rootPrivilege,
    { text: `NET_ADMIN: bridges of ${title} networks` },
    { text: 'NET_RAW: dnsmasq announces IPv6 prefixes, and `ping` works' },
    {
      text: `writable /proc/sys/net and no AppArmor profile (the default one forbids this): ${title} configures its bridges`,
    },
    { text: 'NET_BIND_SERVICE: dnsmasq listens on the ports of DNS and DHCP' },
    {
      text: 'SYS_ADMIN, loop devices, no seccomp filter, full /proc: anyone who is root in such a node can take over this machine',
      overHost: true,
      // Only granted if this setting is on.
      with: 'instances',
      need: 'containers',
    },
  ];
}

/**
 * Returns the commands that add the lab as a remote to the client on the user's computer. They authenticate with a
 * token. A version that has trust passwords (LXD 5.0) takes this token as `--password`.
 */
function buildConnection({ title, client, supportsTrustPassword }: LxdDialect): ConnectionTemplate {
  const createTokenCommand = `quorate exec -n $lab $node -- ${client} config trust add --quiet ${supportsTrustPassword ? '--name ' : ''}$lab`;
  return {
    title,
    port: apiPort,
    commands: [
      `${client} remote add $lab https://127.0.0.1:$port --accept-certificate ${supportsTrustPassword ? '--password' : '--token'} "$(${createTokenCommand})"`,
      `${client} cluster list $lab:`,
    ],
  };
}
