import type { Warning } from '../../../../shared/model/warning.ts';
import { formatList, plural } from '../../../../shared/text/sentences.ts';
import { formatShellLine } from '../../../../shared/text/shell-line.ts';
import { isInformationalWarning } from '../../../../shared/verdict/health.ts';
import { getQuorum } from '../../../../shared/verdict/quorum.ts';
import { advise } from '../../../../shared/verdict/remedy.ts';
import type { Observations } from '../../../core/observers/observer.ts';
import type { HasPersisted } from '../../../core/observers/problem-debouncer.ts';
import { formatAllRemotes } from '../../ovn/client/remote-settings.ts';
import { splitRemotes } from '../../ovn/observe/routes/endpoints.ts';
import { connectUplinkLine, uplink } from '../uplink.ts';
import { findGatewayPort, type CloudNetwork, type CloudState, type CloudInstance } from './cloud-state.ts';
import type { ExpectedPath } from './traffic.ts';
import { northboundKey } from '../../lxd/observe/cluster-config.ts';

/** What the diagnoses compare. */
export interface CloudFacts {
  readonly lab: string;
  readonly observations: Observations;
  readonly cloud: CloudState;
  /** The running members whose Open vSwitch responds, each with the bridge that has its interface to the uplink. */
  readonly uplinkBridges: ReadonlyMap<string, string | null>;
  readonly isUplinkDown: (node: string) => boolean;
  /** Whether an interface of a node is plugged into the bridge of OVN. */
  readonly isInOvn: (node: string, name: string) => boolean;
  /** The paths whose last ping has failed. */
  readonly failingPaths: readonly ExpectedPath[];
}

/** Incus changes its own database and the Northbound one after the other, and the observer reads them apart. */
const mismatchMs = 6000;

/** Lists the lasting faults between Incus and OVN, which neither product reports. */
export function listCloudDiagnoses(facts: CloudFacts, hasPersisted: HasPersisted): readonly Warning[] {
  const { entities, logical } = facts.observations;
  if (logical?.nb.answers !== true) return [];
  const networks = facts.cloud.networks.filter(({ entity }) => entity.state === 'Created');
  return [
    ...(entities?.answers === true ? [...checkNorthboundList(facts), ...checkObjects(facts, networks)] : []),
    ...(logical.sb.answers ? checkUplinks(facts, networks) : []),
    ...networks.flatMap((network) => [...checkGateway(facts, network), ...checkNat(facts, network)]),
  ].filter(({ code, node, subjects }) => hasPersisted([code, node, subjects?.[0]].join(), mismatchMs));
}

const typing = (lab: string, title: string, command: string, node?: string) =>
  advise(lab, title, { do: 'type', command, ...(node !== undefined && { node }) });

const formatRestart = ({ args }: CloudInstance) => formatShellLine(['incus', 'restart', ...args]);

/** Incus reads the list once, and does not learn of other servers from the cluster. */
function checkNorthboundList({ lab, observations, cloud }: CloudFacts): readonly Warning[] {
  const database = observations.databases.find(({ id }) => id === 'nb');
  const complete = database && getQuorum(database).state === 'quorum' ? formatAllRemotes(database) : null;
  if (database === undefined || complete === null || cloud.networks.length === 0) return [];
  const listed = splitRemotes(observations.config?.[northboundKey]);
  const known = database.replicas.filter(({ node, clientAddress }) =>
    listed.some((remote) => remote === clientAddress || remote.includes(`:${node}:`)),
  );
  const { voters, needed } = getQuorum(database);
  // Any server forwards writes, so the list is long enough if it outlasts as many losses as the quorum does.
  if (known.length > voters - needed) return [];
  const names = formatList(known.map(({ node }) => node));
  const effect =
    known.length === 0
      ? 'names no server of the Northbound. Once a daemon has to connect again, it cannot change networks or start instances'
      : `only names ${names}. Without ${plural(known.length, 'that node', 'those nodes')}, Incus cannot change networks or start instances`;
  return [
    {
      code: 'network/northbound',
      message: `${northboundKey} ${effect}.`,
      ...typing(lab, 'Name all servers', `incus config set ${northboundKey}=${complete}`),
    },
  ];
}

function checkObjects(
  { lab, cloud, failingPaths, isInOvn }: CloudFacts,
  networks: readonly CloudNetwork[],
): readonly Warning[] {
  const incomplete = networks.filter(
    ({ innerSwitch, outerSwitch, router }) => !innerSwitch || (outerSwitch && !router),
  );
  const warnings = incomplete.map(({ entity: { name }, innerSwitch }): Warning => {
    // A change of one of its own keys makes Incus 6.0 set a network up again. Keys of the user do not count.
    const set = `incus network set ${name} dns.search=`;
    const touch = `old=$(incus network get ${name} dns.search) && ${set}repair && ${set}"$old"`;
    return {
      code: 'network/missing',
      message: `Incus calls the network ${name} Created, but its ${innerSwitch ? 'router' : 'switch'} is not in the Northbound.`,
      subjects: [name],
      ...typing(lab, 'Let Incus create it again', touch),
    };
  });
  if (warnings.length > 0) return warnings;
  const running = cloud.instances.filter(({ view }) => view.state === 'running');
  const withoutRow = running.filter(
    ({ port, interfaces, node }) => port === undefined && interfaces.some((one) => isInOvn(node, one)),
  );
  const unplugged = running.filter(
    (instance) => instance.port?.state === 'unbound' && failingPaths.some(({ source }) => source === instance),
  );
  const describe = (instances: readonly CloudInstance[], place: string): readonly Warning[] => {
    if (instances.length === 0) return [];
    const names = instances.map(({ view }) => view.name);
    const restarts = instances.map(formatRestart);
    return [
      {
        code: 'network/missing',
        message: `${formatList(names)} ${plural(names.length, 'runs, but its port is', 'run, but their ports are')} not in ${place}.`,
        subjects: [...names, ...instances.map(({ node }) => node)],
        ...typing(lab, 'Incus creates a port with each start', restarts.join(' && ')),
      },
    ];
  };
  return [...describe(withoutRow, 'the Northbound'), ...describe(unplugged, 'Open vSwitch')];
}

/** OVN moves a gateway when the tunnels of its node fail, but not when its uplink does. */
function checkUplinks(
  { lab, cloud, uplinkBridges, isUplinkDown }: CloudFacts,
  networks: readonly CloudNetwork[],
): readonly Warning[] {
  const localnet = networks
    .flatMap(({ outerSwitch }) => outerSwitch?.ports ?? [])
    .find(({ type }) => type === 'localnet');
  const candidates = networks.flatMap((network) => findGatewayPort(network)?.gateways ?? []).map(({ node }) => node);
  if (localnet === undefined) return [];
  const physicalName = localnet.options['network_name'] ?? uplink.name;
  return [...uplinkBridges].flatMap(([node, bridge]): readonly Warning[] => {
    const map = `ovs-vsctl set open_vswitch . external_ids:ovn-bridge-mappings=${physicalName}:${bridge ?? uplink.bridge}`;
    const faults = [
      { isPresent: isUplinkDown(node), text: 'The interface provider is down', repair: 'ip link set provider up' },
      { isPresent: bridge === null, text: 'The interface provider is in no bridge', repair: connectUplinkLine },
      {
        isPresent: localnet.mappedOn?.includes(node) !== true,
        text: `ovn-bridge-mappings lacks ${physicalName}`,
        repair: map,
      },
    ].filter(({ isPresent }) => isPresent);
    const [first] = faults;
    if (!candidates.includes(node) || first === undefined) return [];
    const isActive = cloud.uplink?.gateways.some((gateway) => gateway.node === node) === true;
    return [
      {
        code: 'uplink/unplugged',
        message: `${first.text} on ${node}, ${isActive ? 'which is the gateway' : 'so it could not work as the gateway'}.`,
        node,
        ...typing(lab, 'Connect it', faults.map(({ repair }) => repair).join(' && '), node),
      },
    ];
  });
}

/** Each member adds its chassis to a network's group when its daemon starts that network. */
function checkGateway({ lab, uplinkBridges }: CloudFacts, network: CloudNetwork): readonly Warning[] {
  const port = findGatewayPort(network);
  const [node] = uplinkBridges.keys();
  if (port === undefined || node === undefined || port.gateways.some((one) => one.node !== null)) return [];
  const { name } = network.entity;
  const additions = [...uplinkBridges.keys()].map(
    (chassis, index) => `ha-chassis-group-add-chassis ${network.prefix} ${chassis} ${1000 * (index + 1)}`,
  );
  return [
    {
      code: 'network/no-gateway',
      message: `The network ${name} has no gateway, because its group ${network.prefix} has no chassis of this lab.`,
      subjects: [name],
      ...typing(lab, 'Add the chassis', `ovn-nbctl ${additions.join(' -- ')}`),
    },
  ];
}

function checkNat({ lab, failingPaths }: CloudFacts, { router, entity: { name } }: CloudNetwork): readonly Warning[] {
  const cutOff = failingPaths.filter(({ source, target }) => target === null && source.view.network === name);
  if (cutOff.length === 0 || router === undefined) return [];
  const { node: host } = uplink.host;
  // An instance that starts while NAT is off gets a rule that keeps its address. It stays until the instance stops.
  const exempt = cutOff
    .map(({ source }) => source)
    .filter(({ view }) =>
      router.nat.some((rule) => rule.logicalIp === view.address && rule.externalIp === view.address),
    );
  const names = formatList(exempt.map(({ view }) => view.name));
  const restarts = exempt.map(formatRestart);
  const warn = (message: string, title: string, lines: readonly string[]): readonly Warning[] => [
    { code: 'network/no-nat', message, subjects: [name], ...typing(lab, title, lines.join(' && ')) },
  ];
  if (!router.nat.some(({ type }) => type === 'snat'))
    return warn(
      `The router of ${name} does not translate addresses, and ${host} has no route back to that network.`,
      `Add that route on ${host}, or turn NAT on`,
      [`incus network set ${name} ipv4.nat=true`, ...restarts],
    );
  if (exempt.length === 0) return [];
  return warn(
    `${names} started while ${name} had no NAT, and ${host} has no route back to that network.`,
    `Restart ${names}`,
    restarts,
  );
}

/** Finds the warning that explains why a ping fails, among those of OVN and the diagnoses above. */
export function findTrafficCause(path: ExpectedPath, warnings: readonly Warning[]): Warning | undefined {
  const { source, target, nodes } = path;
  const isOnPath = ({ node }: Warning) => nodes.includes(node ?? '');
  const isAbout = ({ subjects = [] }: Warning, ...names: readonly (string | null | undefined)[]) =>
    subjects.some((subject) => names.includes(subject));
  // Packets keep flowing without OVN's control plane, but a new port gets no flows.
  const isNew = [source, target].some((one) => one !== null && one.port?.state !== 'up');
  const rules: readonly ((warning: Warning) => boolean)[] = [
    (one) => one.code === 'chassis/not-working' && isOnPath(one),
    (one) =>
      isNew && (one.code.startsWith('northd/') || (one.code === 'database/no-quorum' && one.database !== 'dqlite')),
    (one) => one.code.startsWith('tunnel/') && one.path?.nodes.every((node) => nodes.includes(node)) === true,
    (one) => one.code === 'network/missing' && isAbout(one, source.view.name, target?.view.name, source.view.network),
    (one) => target === null && one.code === 'uplink/unplugged' && one.node === nodes[1],
    (one) => target === null && one.code.startsWith('network/no-') && isAbout(one, source.view.network),
  ];
  const faults = warnings.filter((warning) => !isInformationalWarning(warning));
  return rules.map((isCause) => faults.find(isCause)).find((cause) => cause !== undefined);
}
