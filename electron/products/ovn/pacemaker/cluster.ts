import type { LabRequest } from '../../../../shared/model/request.ts';
import type { NodeCommand, Step, StepOf } from '../../../core/steps/step.ts';
import type { OvnPlace } from '../info.ts';
import type { LabNow } from '../../../core/recipes/lab.ts';
import { commandsStep, on } from '../../../core/recipes/commands.ts';
import { authorise, makePassword, openPcsd, pcs, waitForCib } from './commands.ts';
import type { PacemakerSettings } from './settings.ts';

const conf = '/etc/corosync/corosync.conf';
/**
 * By what it says the pcs of one node is known to the pcsd of another, in base64: 36 letters, for pcsd's Ruby half
 * sends no `=`, `+` or `/` that is understood.
 */
const token = '/var/lib/pcsd/token';
const keys = ['/etc/corosync/authkey', '/var/lib/pcsd/known-hosts', '/var/lib/pcsd/pcs_users.conf'];

/**
 * The keys of a new cluster are created on one node and copied: Corosync's key, and one token that lets pcs on any node
 * control all nodes. With a password, pcs would request a token from pcsd on every node, and starting pcsd takes 3 s of
 * processor time each.
 */
function keySteps(by: string, places: readonly OvnPlace[]): readonly Step[] {
  const hosts = places.flatMap((place) => [place.node, `addr=${place.address.mgmt}`]);
  return [
    commandsStep(
      'keys',
      'Create the keys of the cluster',
      [
        [
          on(by, 'corosync-keygen', '-l'),
          on(by, 'dd', 'if=/proc/sys/kernel/random/uuid', `of=${token}`, 'bs=36', 'count=1', 'status=none'),
          pcs(by, 'pcsd accept_token', token),
          pcs(by, 'host auth', ...hosts, '--token', token),
        ],
      ],
      {
        note: 'With `pcs host auth … -u hacluster` and the password of that user, every node would get its own token.',
      },
    ),
    ...copySteps('copy-keys', 'the keys', by, places, keys),
  ];
}

function copySteps(
  id: string,
  what: string,
  from: string,
  places: readonly Pick<OvnPlace, 'node'>[],
  paths: readonly string[],
): readonly Step[] {
  const to = places.map(({ node }) => node).filter((node) => node !== from);
  if (to.length === 0) return [];
  return [{ kind: 'copy', id, title: `Copy ${what} to ${to.join(', ')}`, timeout: 30_000, from, to, paths }];
}

/**
 * For nodes that join: sets a password on each, then lets pcs on all nodes of the cluster control them
 * (`pcs host auth`).
 */
export function authSteps(by: string, places: readonly OvnPlace[]): readonly Step[] {
  const suffix = places.length === 1 ? `:${places[0]?.node}` : '';
  return [
    commandsStep(`password${suffix}`, 'Generate a password for hacluster, the user of pcs', [[makePassword(by)]], {
      asNodesStart: true,
    }),
    commandsStep(
      `pcsd${suffix}`,
      'Set the password and wait for pcsd',
      places.map(({ node }) => openPcsd(node)),
    ),
    commandsStep(`auth${suffix}`, `Let pcs control ${places.map(({ node }) => node).join(', ')}`, [
      [authorise(by, places)],
    ]),
  ];
}

/**
 * Corosync's configuration is created on one node and copied ("Local only mode" in pcs(8)). Without `--corosync_conf`,
 * pcsd on every node would run pcs four times, which takes 13 s of processor time for three nodes. The configuration
 * comes last, because a node that has it is a member.
 * @param ran whether the nodes ran before, so that an incomplete configuration may exist
 */
export function setupSteps(
  { name }: LabRequest,
  by: string,
  places: readonly OvnPlace[],
  settings: PacemakerSettings,
  ran: boolean,
): readonly Step[] {
  const nodes = places.map(({ node }) => node);
  const local = ['--corosync_conf', conf, ...(ran ? ['--overwrite'] : [])];
  return [
    ...keySteps(by, places),
    commandsStep(
      'setup',
      'Set up the cluster',
      [[pcs(by, 'cluster setup', name, ...nodes, 'totem', `token=${settings.token}`, ...local)]],
      { ...(nodes.length > 2 ? {} : { note: 'With two nodes, pcs sets two_node: one node alone has quorum.' }) },
    ),
    ...shareSteps(by, nodes),
  ];
}

/**
 * Nodes in the configuration of the others that have no configuration themselves, because copying it was interrupted.
 */
export function withoutFile({ view }: LabNow, configured: ReadonlySet<string>): readonly string[] {
  const replicas = view?.databases.find(({ id }) => id === 'corosync')?.replicas ?? [];
  return replicas
    .filter(({ node, servers }) => configured.has(node) && servers.length === 0)
    .filter(({ node }) => view?.nodes.find(({ name }) => name === node)?.answers.answers === true)
    .map(({ node }) => node);
}

/** Copies Corosync's configuration to nodes that already have the keys. */
export const shareSteps = (by: string, to: readonly string[]): readonly Step[] =>
  copySteps(
    'share',
    "Corosync's configuration",
    by,
    to.map((node) => ({ node })),
    [conf],
  );

/** Starts Corosync and Pacemaker, now and whenever the node starts. Does nothing if they are running. */
export function startStep(nodes: readonly string[]): StepOf<'commands'> {
  const suffix = nodes.length === 1 ? `:${nodes[0]}` : '';
  const systemctl = (node: string, verb: string) => on(node, 'systemctl', verb, 'corosync', 'pacemaker');
  return commandsStep(
    `start${suffix}`,
    nodes.length === 1 ? `Start the cluster on ${nodes[0]}` : 'Start the cluster',
    nodes.map((node): readonly NodeCommand[] => [systemctl(node, 'enable'), systemctl(node, 'start')]),
    { note: '`pcs cluster enable` and `pcs cluster start` do the same on each node.' },
  );
}

/** Set as soon as Pacemaker accepts them. On its first start it otherwise waits 20 s for the DC of another node. */
export function propertiesStep(by: string, { noQuorumPolicy }: PacemakerSettings): Step {
  const properties = { 'dc-deadtime': '2s', 'stonith-enabled': 'false', 'no-quorum-policy': noQuorumPolicy };
  const set = ([name, value]: readonly [string, string]) =>
    on(by, 'crm_attribute', '--type', 'crm_config', '--name', name, '--update', value);
  return commandsStep(
    'properties',
    'Set the properties of the cluster',
    [[waitForCib(by), ...Object.entries(properties).map(set)]],
    {
      note: 'The nodes wait 2 s for a DC instead of 20 s. Fencing is off, because a lab has no fence device and nothing would start. `pcs property set` does the same.',
    },
  );
}

/** Adds a node to Corosync's configuration on all nodes, copies the keys to it, and starts it. */
export function joinStep(by: string, { node }: OvnPlace): StepOf<'commands'> {
  return commandsStep(
    `join:${node}`,
    `Add ${node} to the cluster`,
    [[pcs(by, 'cluster node add', node, '--start', '--enable')]],
    { timeout: 180_000 },
  );
}
