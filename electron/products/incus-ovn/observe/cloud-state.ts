import type { InstanceView, UplinkView } from '../../../../shared/model/workloads.ts';
import {
  stripPrefixLength,
  type LogicalRouter,
  type LogicalSwitch,
  type SwitchPort,
} from '../../../../shared/network/network.ts';
import type { LabNodes } from '../../../core/observers/lab-nodes.ts';
import type { Observations } from '../../../core/observers/observer.ts';
import { isIpv6 } from '../../../lib/ip.ts';
import { uplink } from '../uplink.ts';
import { listInstances, listNetworks, parseInstancePort, type IncusInstance, type IncusNetwork } from './objects.ts';
import { compareNames } from '../../../../shared/text/name-order.ts';

/** An OVN network of Incus, with what the Northbound has of it. */
export interface CloudNetwork extends IncusNetwork {
  readonly innerSwitch: LogicalSwitch | undefined;
  /** Missing for an isolated network. */
  readonly outerSwitch: LogicalSwitch | undefined;
  readonly router: LogicalRouter | undefined;
}

/** An instance, with its first port in an OVN network. */
export interface CloudInstance extends IncusInstance {
  readonly view: InstanceView;
  readonly port: SwitchPort | undefined;
  readonly network: CloudNetwork | undefined;
  /** Whether an ACL of the user applies to that port. */
  readonly isFiltered: boolean;
}

/** Incus's objects, joined with OVN's. */
export interface CloudState {
  readonly networks: readonly CloudNetwork[];
  readonly instances: readonly CloudInstance[];
  readonly uplink: UplinkView | null;
}

/**
 * Joins the objects of the two products.
 * @param isSeenRunning whether an instance's own node has just found its network namespace
 */
export function readCloudState(
  { entities, network: logicalNetwork }: Observations,
  nodes: LabNodes,
  isSeenRunning: (instance: IncusInstance) => boolean,
): CloudState {
  const { switches = [], routers = [], portGroups = [] } = logicalNetwork ?? {};
  const allNetworks = listNetworks(entities);
  const networks = allNetworks
    .filter(({ type }) => type === 'ovn')
    .map((network) => ({
      ...network,
      innerSwitch: switches.find(({ name }) => name === `${network.prefix}-ls-int`),
      outerSwitch: switches.find(({ name }) => name === `${network.prefix}-ls-ext`),
      router: routers.find(({ name }) => name === `${network.prefix}-lr`),
    }));
  const ports = switches
    .flatMap((one) => one.ports.map((port) => ({ port, ...parseInstancePort(port.name) })))
    .toSorted((a, b) => compareNames(a.device ?? '', b.device ?? ''));
  const filteredPorts = new Set(
    portGroups.flatMap(({ name, ports: names }) => (/^incus_acl\d+$/.test(name) ? names : [])),
  );
  const instances = listInstances(entities).map((instance): CloudInstance => {
    const { port, prefix } = ports.find(({ uuid }) => uuid === instance.uuid) ?? {};
    const network = networks.find((one) => one.prefix === prefix);
    const view = {
      name: instance.entity.name,
      node: instance.node,
      state: getState(instance, nodes, entities?.answers === true, isSeenRunning(instance)),
      address: port?.ips.find((ip) => !isIpv6(ip)) ?? null,
      network: network?.entity.name ?? null,
    };
    return { ...instance, view, port, network, isFiltered: filteredPorts.has(port?.name ?? '') };
  });
  const physical = allNetworks.find(({ type, entity }) => type === 'physical' && entity.state === 'Created');
  const { subnet, host } = uplink;
  return {
    networks,
    instances,
    uplink:
      physical === undefined
        ? null
        : { name: physical.entity.name, subnet, host, gateways: networks.flatMap(readGateway) },
  };
}

/** Incus says `Error` for the instances of a member that it cannot ask, which go on running without their daemon. */
function getState(
  { entity, node }: IncusInstance,
  nodes: LabNodes,
  isListCurrent: boolean,
  isSeenRunning: boolean,
): InstanceView['state'] {
  const nodeState = nodes.getState(node);
  if (nodeState !== 'running') return nodeState === 'stopped' ? 'stopped' : 'unknown';
  if (isListCurrent && entity.state === 'Stopped') return 'stopped';
  return isSeenRunning || (isListCurrent && entity.state === 'Running') ? 'running' : 'unknown';
}

/** Returns the port by which a network's router reaches the uplink. */
export const findGatewayPort = ({ router, prefix }: CloudNetwork): LogicalRouter['ports'][number] | undefined =>
  router?.ports.find(({ name }) => name === `${prefix}-lr-lrp-ext`);

function readGateway(network: CloudNetwork): UplinkView['gateways'] {
  const port = findGatewayPort(network);
  if (port === undefined) return [];
  const node = port.activeOn?.runs === true ? port.activeOn.node : null;
  return [
    {
      network: network.entity.name,
      address: port.networks.map(stripPrefixLength).find((ip) => !isIpv6(ip)) ?? null,
      node,
      standby: port.gateways.flatMap((one) => (one.runs && one.node !== node ? (one.node ?? []) : [])),
    },
  ];
}
