import type { OwnedPort } from '../../../../shared/network/graph.ts';
import { getRowTitle, type SwitchPort } from '../../../../shared/network/network.ts';
import { getNorthboundRow, type IndexedNetwork, type NetworkObject } from '../objects.ts';
import { getChassisLabel, getPortStatus } from '../status.ts';
import { networkWords } from '../words.ts';

const words = networkWords.side;
const names = words.facts;

/**
 * A name and a value, in the form that side/facts.svelte displays. `plain` marks prose, as opposed to a value from OVN.
 */
interface Fact {
  readonly name: string;
  readonly value: string;
  readonly plain?: boolean;
}

const plain = (name: string, value: string): Fact => ({ name, value, plain: true });

/** Lists the single-valued properties of a switch, router or port for the side panel. Empty ones are omitted. */
export function listNetworkObjectFacts(network: IndexedNetwork, object: NetworkObject): readonly Fact[] {
  const specificFacts = object.port === null ? listOwnerFacts(object) : listPortFacts(network, object);
  const { id, name, alias } = getNorthboundRow(object);
  const inOvn = { name: names.inOvn, value: alias === undefined ? '' : name };
  return [...specificFacts, inOvn, { name: names.id, value: id }].filter(({ value }) => value !== '');
}

function listOwnerFacts({ kind, owner }: NetworkObject): readonly Fact[] {
  if (kind === 'switch') return [{ name: names.subnets, value: owner.subnets.join(' ') }];
  const { enabled, pinnedTo } = owner;
  const node = pinnedTo === null ? '' : getChassisLabel(pinnedTo);
  return [
    plain(names.state, !enabled ? networkWords.states.disabled : pinnedTo?.runs === false ? words.nodeDown(node) : ''),
    plain(names.pinnedTo, node),
  ];
}

function listPortFacts(network: IndexedNetwork, owned: OwnedPort): readonly Fact[] {
  const { kind, port } = owned;
  const status = getPortStatus(network, owned);
  if (kind === 'router')
    return [
      plain(names.state, status.text),
      { name: names.addresses, value: port.networks.join(' ') },
      { name: names.mac, value: port.mac },
    ];
  const node = port.boundTo === null ? '' : getChassisLabel(port.boundTo);
  const stateLabel = port.state === null ? '' : networkWords.states[port.state];
  const state = port.state === 'node-down' ? words.nodeDown(node) : status.tone === 'fault' ? status.text : stateLabel;
  const configuredAddresses = port.addresses.join(' ').split(' ');
  return [
    plain(names.state, state),
    plain(names.boundTo, node),
    plain(names.type, port.type === '' ? names.workload : port.type),
    { name: names.addresses, value: port.addresses.join(', ') },
    { name: names.ips, value: port.ips.every((ip) => configuredAddresses.includes(ip)) ? '' : port.ips.join(' ') },
    { name: names.mac, value: port.mac === null || configuredAddresses.includes(port.mac) ? '' : port.mac },
    { name: names.security, value: port.portSecurity.join(', ') },
  ];
}

/**
 * Lists the objects that the side panel links to from a port: its switch or router, the port that it is connected to,
 * and its parent or children in a VLAN trunk.
 */
export function listRelatedObjects(network: IndexedNetwork, { kind, owner, port }: NetworkObject) {
  if (port === null) return [];
  const peer = network.peers.get(port.id);
  return [
    { id: owner.id, role: names[kind], name: getRowTitle(owner) },
    ...(peer === undefined ? [] : [{ id: peer.port.id, role: names.peer, name: getRowTitle(peer.port) }]),
    ...(kind === 'switch' ? listTrunkRelatives(network, port) : []),
  ];
}

function listTrunkRelatives({ switches }: IndexedNetwork, port: SwitchPort) {
  const ports = switches.flatMap((one) => one.ports);
  const parent = ports.filter(({ name }) => name === port.trunk?.parent);
  const children = ports
    .filter(({ trunk }) => trunk?.parent === port.name)
    .toSorted((a, b) => (a.trunk?.tag ?? 0) - (b.trunk?.tag ?? 0));
  return [
    ...parent.map((one) => ({ id: one.id, role: names.childOf(port.trunk?.tag ?? 0), name: getRowTitle(one) })),
    ...children.map((one) => ({ id: one.id, role: names.child(one.trunk?.tag ?? 0), name: getRowTitle(one) })),
  ];
}
