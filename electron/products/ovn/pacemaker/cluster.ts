import type { Step, StepOf } from '../../../core/steps/step.ts';
import type { OvnNodeAddresses } from '../info.ts';
import type { CurrentLabState, LabContext } from '../../../core/recipes/lab.ts';
import { commandsStep, nodeCommand } from '../../../core/recipes/commands.ts';
import {
  buildHostAuthCommand,
  buildPasswordCommand,
  buildPcsdSetupCommands,
  pcs,
  buildWaitForCibCommand,
  buildCibProbe,
} from './commands.ts';
import type { PacemakerSettings } from './settings.ts';
import { guided, joinOf, onlyByProbe, type GuideStep } from '../../../core/steps/guide.ts';
import { shellProbe } from '../../../core/recipes/by-hand.ts';
import type { LabView } from '../../../../shared/model/lab.ts';
import { formatList } from '../../../../shared/text/sentences.ts';

export const corosyncConfFile = '/etc/corosync/corosync.conf';
/**
 * The file with the token by which pcs on one node authenticates to pcsd on another. pcs sends the token in base64, and
 * pcsd garbles the characters `=`, `+` and `/`. So the token is a UUID of 36 characters, whose base64 has none of
 * those.
 */
const tokenFile = '/var/lib/pcsd/token';
const keyFiles = ['/etc/corosync/authkey', '/var/lib/pcsd/known-hosts', '/var/lib/pcsd/pcs_users.conf'];

/**
 * Plans the steps that create a new cluster's keys on one node, and copy them to the others: Corosync's key, and one
 * token that lets pcs on any node control all nodes. The usual login with a password is too slow: pcs would start pcsd
 * on every node to request a token, at 3 s of processor time each.
 */
function keySteps(executingNode: string, labNodes: readonly OvnNodeAddresses[]): readonly Step[] {
  const hostArgs = labNodes.flatMap((labNode) => [labNode.node, `addr=${labNode.addressByRole.mgmt}`]);
  return [
    commandsStep(
      'keys',
      'Create the keys of the cluster',
      [
        [
          nodeCommand(executingNode, 'corosync-keygen', '-l'),
          nodeCommand(
            executingNode,
            'dd',
            'if=/proc/sys/kernel/random/uuid',
            `of=${tokenFile}`,
            'bs=36',
            'count=1',
            'status=none',
          ),
          pcs(executingNode, 'pcsd accept_token', tokenFile),
          ...guided(describeAuth(executingNode, labNodes, setUpResult), [
            pcs(executingNode, 'host auth', ...hostArgs, '--token', tokenFile),
          ]),
        ],
      ],
      {
        note: 'With `pcs host auth … -u hacluster` and the password of that user, every node would get its own token.',
      },
    ),
    ...copySteps('copy-keys', 'the keys', executingNode, labNodes, keyFiles),
  ];
}

const setUpResult = 'Set up the cluster';

const isConfiguredMember = ({ databases }: LabView, name: string): boolean =>
  databases.some(
    ({ id, replicas }) =>
      id === 'corosync' && replicas.some(({ servers }) => servers.some(({ node }) => node === name)),
  );

const describeAuth = (executingNode: string, labNodes: readonly OvnNodeAddresses[], result: string): GuideStep => ({
  id: `auth:${result}`,
  result,
  subject: labNodes[0]?.node ?? executingNode,
  title: `Let pcs control ${formatList(labNodes.map(({ node }) => node))}`,
  explanation: 'pcs logs in to pcsd on each node as hacluster, and keeps a token for later commands.',
  probe: shellProbe(
    executingNode,
    labNodes.map(({ node }) => `grep -q '"${node}"' /var/lib/pcsd/known-hosts`).join(' && '),
  ),
  isDone: (view) => labNodes.every(({ node }) => isConfiguredMember(view, node)),
});

/** Returns a step that copies files from one node to all other listed nodes, or no step if there are no others. */
function copySteps(
  id: string,
  filesDescription: string,
  sourceNode: string,
  labNodes: readonly Pick<OvnNodeAddresses, 'node'>[],
  paths: readonly string[],
): readonly Step[] {
  const targetNodes = labNodes.map(({ node }) => node).filter((node) => node !== sourceNode);
  if (targetNodes.length === 0) return [];
  return [
    {
      kind: 'copy',
      id,
      title: `Copy ${filesDescription} to ${targetNodes.join(', ')}`,
      timeout: 30_000,
      from: sourceNode,
      to: targetNodes,
      paths,
    },
  ];
}

/**
 * Plans the authentication of nodes that join: sets a password on each, then lets pcs on all nodes of the cluster
 * control them (`pcs host auth`).
 */
export function pcsAuthSteps(
  executingNode: string,
  labNodes: readonly OvnNodeAddresses[],
  { isByHand = false, result = `Add ${formatList(labNodes.map(({ node }) => node))}` } = {},
): readonly Step[] {
  const stepIdSuffix = labNodes.length === 1 ? `:${labNodes[0]?.node}` : '';
  const authGuide = describeAuth(executingNode, labNodes, result);
  const comparePassword =
    'chomp(my $typed = <STDIN>); my $hash = (getpwnam "hacluster")[1]; exit(crypt($typed, $hash) ne $hash)';
  const passwordGuide = (node: string): GuideStep => ({
    id: `password:${node}`,
    result,
    subject: node,
    title: `Set a password on ${node}`,
    explanation: 'pcs logs in as the user hacluster, who has no password at first.',
    probe: { ...nodeCommand(node, 'perl', '-e', comparePassword), stdin: [{ captured: 'hacluster' }] },
    isDone: (view, hasPassedProbe) => hasPassedProbe(authGuide.id) || isConfiguredMember(view, node),
  });
  return [
    commandsStep(
      `password${stepIdSuffix}`,
      'Generate a password for hacluster, the user of pcs',
      [[buildPasswordCommand(executingNode, isByHand)]],
      { runsAsEachNodeStarts: true },
    ),
    commandsStep(
      `pcsd${stepIdSuffix}`,
      'Set the password and wait for pcsd',
      labNodes.map(({ node }) => guided(passwordGuide(node), buildPcsdSetupCommands(node), 0)),
    ),
    commandsStep(`auth${stepIdSuffix}`, authGuide.title, [
      guided(authGuide, [buildHostAuthCommand(executingNode, labNodes)]),
    ]),
  ];
}

/**
 * Plans the setup of a new Corosync cluster. Its configuration is created on one node with `--corosync_conf` ("Local
 * only mode" in pcs(8)), and then copied. Without that option, pcs would run four times on every node, which takes 13 s
 * of processor time for three nodes. The configuration is copied after the keys, because a node that has it counts as a
 * member.
 * A user cannot copy files between nodes, and so lets pcs do it.
 * @param hasRunBefore whether the nodes have run before, so that an incomplete configuration may exist
 */
export function corosyncSetupSteps(
  { request: { name }, byHand }: Pick<LabContext, 'request' | 'byHand'>,
  executingNode: string,
  labNodes: readonly OvnNodeAddresses[],
  settings: PacemakerSettings,
  hasRunBefore: boolean,
): readonly Step[] {
  const nodes = labNodes.map(({ node }) => node);
  const { tokenTimeoutMs: totemTimeoutMs } = settings;
  const isByHand = byHand !== undefined;
  const localModeOptions = isByHand
    ? []
    : ['--corosync_conf', corosyncConfFile, ...(hasRunBefore ? ['--overwrite'] : [])];
  const guide: GuideStep = {
    id: 'setup',
    result: setUpResult,
    subject: executingNode,
    title: 'Create the cluster',
    explanation: "Writes Corosync's configuration, which lists all members from the start, and its key.",
    probe: nodeCommand(executingNode, 'grep', '-q', 'ring0_addr', corosyncConfFile),
    isDone: (view) => isConfiguredMember(view, executingNode),
  };
  return [
    ...(isByHand
      ? pcsAuthSteps(executingNode, labNodes, { isByHand, result: setUpResult })
      : keySteps(executingNode, labNodes)),
    commandsStep(
      'setup',
      'Set up the cluster',
      [
        guided(guide, [
          pcs(executingNode, 'cluster setup', name, ...nodes, 'totem', `token=${totemTimeoutMs}`, ...localModeOptions),
        ]),
      ],
      { ...(nodes.length > 2 ? {} : { note: 'With two nodes, pcs sets two_node: one node alone has quorum.' }) },
    ),
    ...(isByHand ? [] : copyCorosyncConfSteps(executingNode, nodes)),
  ];
}

/**
 * Lists the responding nodes that are in the other nodes' Corosync configuration but have none themselves, because
 * copying it was interrupted.
 */
export function listNodesWithoutCorosyncConf(
  { view }: CurrentLabState,
  configuredMembers: ReadonlySet<string>,
): readonly string[] {
  // A node's `servers` are the members in its own Corosync configuration.
  const replicas = view?.databases.find(({ id }) => id === 'corosync')?.replicas ?? [];
  const isResponding = (node: string) => view?.nodes.find(({ name }) => name === node)?.answers.answers === true;
  return replicas
    .filter(({ node, servers }) => configuredMembers.has(node) && servers.length === 0)
    .map(({ node }) => node)
    .filter(isResponding);
}

/** Plans the copying of Corosync's configuration to nodes that already have the keys. */
export const copyCorosyncConfSteps = (executingNode: string, targetNodes: readonly string[]): readonly Step[] =>
  copySteps(
    'share',
    "Corosync's configuration",
    executingNode,
    targetNodes.map((node) => ({ node })),
    [corosyncConfFile],
  );

/**
 * A step that starts Corosync and Pacemaker, and enables them for every later start of the node. It does nothing if
 * they are running.
 */
export function startPacemakerStep(nodes: readonly string[]): StepOf<'commands'> {
  const stepIdSuffix = nodes.length === 1 ? `:${nodes[0]}` : '';
  const systemctl = (node: string, verb: string) => nodeCommand(node, 'systemctl', verb, 'corosync', 'pacemaker');
  return commandsStep(
    `start${stepIdSuffix}`,
    nodes.length === 1 ? `Start the cluster on ${nodes[0]}` : 'Start the cluster',
    nodes.map((node) =>
      guided(
        {
          id: `start:${node}`,
          result: 'Start the cluster',
          subject: node,
          title: `Enable and start the cluster on ${node}`,
          explanation: 'Corosync looks for the other members, and Pacemaker runs resources once they have a quorum.',
          probe: shellProbe(node, 'systemctl -q is-active pacemaker && systemctl -q is-enabled pacemaker'),
          isDone: onlyByProbe,
        },
        [systemctl(node, 'enable'), systemctl(node, 'start')],
      ),
    ),
    { note: '`pcs cluster enable` and `pcs cluster start` do the same on each node.' },
  );
}

/**
 * A step that sets the cluster properties as soon as Pacemaker accepts them. On its first start, Pacemaker would
 * otherwise wait 20 s for the Designated Controller (DC) of another node.
 */
export function clusterPropertiesStep(executingNode: string, { noQuorumPolicy, hasFencing }: PacemakerSettings): Step {
  const properties = {
    'dc-deadtime': '2s',
    'stonith-enabled': 'false',
    'no-quorum-policy': noQuorumPolicy,
    'load-threshold': '0%',
  };
  const buildSetCommand = ([name, value]: readonly [string, string]) =>
    nodeCommand(executingNode, 'crm_attribute', '--type', 'crm_config', '--name', name, '--update', value);
  return commandsStep(
    'properties',
    'Set the properties of the cluster',
    [
      guided(
        {
          id: 'properties',
          result: 'Start the cluster',
          subject: executingNode,
          title: 'Set the properties of the cluster',
          explanation: 'Pacemaker starts no resource while fencing is on and there is no fence device.',
          probe: buildCibProbe(executingNode, "//nvpair[@name='stonith-enabled'] | //primitive[@class='stonith']"),
          isDone: onlyByProbe,
        },
        [buildWaitForCibCommand(executingNode), ...Object.entries(properties).map(buildSetCommand)],
        /* mainIndex */ 2,
      ),
    ],
    {
      note: `The nodes wait 2 s for a DC instead of 20 s. Fencing is off${hasFencing ? ' until all nodes have joined' : ', because this lab has no fence device and nothing would start'}. Pacemaker does not slow down under load, because a node sees the load of the whole machine. \`pcs property set\` does the same.`,
    },
  );
}

/** A step that adds a node to Corosync's configuration on all nodes, copies the keys to it, and starts it. */
export function pacemakerJoinStep(executingNode: string, { node }: OvnNodeAddresses): StepOf<'commands'> {
  return commandsStep(
    `join:${node}`,
    `Add ${node} to the cluster`,
    [
      guided(
        {
          ...joinOf(node, 'join'),
          title: `Add ${node} to the cluster`,
          explanation: `Adds ${node} to Corosync's configuration on every member, copies the keys to it, and starts it.`,
          isDone: (view) => isConfiguredMember(view, node),
        },
        [pcs(executingNode, 'cluster node add', node, '--start', '--enable')],
      ),
    ],
    { timeout: 180_000 },
  );
}
