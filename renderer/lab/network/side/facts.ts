import type { OwnedPort } from '../../../../shared/network/graph.ts';
import { getRowTitle, type SwitchPort } from '../../../../shared/network/network.ts';
import { getNorthboundRow, type IndexedNetwork, type NetworkObject } from '../objects.ts';
import { getChassisLabel, getPortStatus } from '../status.ts';
import { networkWords } from '../words.ts';

const words = networkWords.side;
const labels = words.facts;

/**
 * A name and a value, in the form that side/facts.svelte displays. `plain` marks prose, as opposed to a value from OVN.
 */
interface Fact {
  readonly name: string;
  readonly value: string;
  readonly plain?: boolean;
}

const proseFact = (name: string, value: string): Fact => ({ name, value, plain: true });

/** Lists the single-valued properties of a switch, router or port for the side panel. Empty ones are omitted. */
export function listNetworkObjectFacts(network: IndexedNetwork, object: NetworkObject): readonly Fact[] {
  const specificFacts = object.port === null ? listOwnerFacts(object) : listPortFacts(network, object);
  const { id, name, alias } = getNorthboundRow(object);
  // An object with an alias is titled by the alias, so its real name needs a fact.
  const ovnNameFact = { name: labels.inOvn, value: alias === undefined ? '' : name };
  return [...specificFacts, ovnNameFact, { name: labels.id, value: id }].filter(({ value }) => value !== '');
}

/**
 * Lists the facts of a switch or router, called the owner of its ports. `pinnedTo` is a router's only chassis, if any.
 */
function listOwnerFacts({ kind, owner }: NetworkObject): readonly Fact[] {
  if (kind === 'switch') return [{ name: labels.subnets, value: owner.subnets.join(' ') }];
  const { enabled, pinnedTo } = owner;
  const node = pinnedTo === null ? '' : getChassisLabel(pinnedTo);
  const nodeProblem = pinnedTo?.runs === false ? words.nodeDown(node) : '';
  return [
    proseFact(labels.state, enabled ? nodeProblem : networkWords.states.disabled),
    proseFact(labels.pinnedTo, node),
  ];
}

function listPortFacts(network: IndexedNetwork, owned: OwnedPort): readonly Fact[] {
  const { kind, port } = owned;
  const status = getPortStatus(network, owned);
  if (kind === 'router')
    return [
      proseFact(labels.state, status.text),
      { name: labels.addresses, value: port.networks.join(' ') },
      { name: labels.mac, value: port.mac },
    ];
  const node = port.boundTo === null ? '' : getChassisLabel(port.boundTo);
  const stateLabel = port.state === null ? '' : networkWords.states[port.state];
  const statusText = status.tone === 'fault' ? status.text : stateLabel;
  const state = port.state === 'node-down' ? words.nodeDown(node) : statusText;
  // The IP and MAC addresses get their own facts only if the configured addresses do not already show them.
  const configuredAddresses = port.addresses.join(' ').split(' ');
  return [
    proseFact(labels.state, state),
    proseFact(labels.boundTo, node),
    proseFact(labels.type, port.type === '' ? labels.workload : port.type),
    { name: labels.addresses, value: port.addresses.join(', ') },
    { name: labels.ips, value: port.ips.every((ip) => configuredAddresses.includes(ip)) ? '' : port.ips.join(' ') },
    { name: labels.mac, value: port.mac === null || configuredAddresses.includes(port.mac) ? '' : port.mac },
    { name: labels.security, value: port.portSecurity.join(', ') },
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
    { id: owner.id, role: labels[kind], name: getRowTitle(owner) },
    ...(peer === undefined ? [] : [{ id: peer.port.id, role: labels.peer, name: getRowTitle(peer.port) }]),
    ...(kind === 'switch' ? listTrunkRelatives(network, port) : []),
  ];
}

/** Lists a port's relatives in a VLAN trunk: its parent port, and its child ports in the order of their VLAN tags. */
function listTrunkRelatives({ switches }: IndexedNetwork, port: SwitchPort) {
  const allPorts = switches.flatMap(({ ports }) => ports);
  const parents = allPorts.filter(({ name }) => name === port.trunk?.parent);
  const children = allPorts
    .filter(({ trunk }) => trunk?.parent === port.name)
    .toSorted((a, b) => (a.trunk?.tag ?? 0) - (b.trunk?.tag ?? 0));
  return [
    ...parents.map((parent) => ({
      id: parent.id,
      role: labels.childOf(port.trunk?.tag ?? 0),
      name: getRowTitle(parent),
    })),
    ...children.map((child) => ({ id: child.id, role: labels.child(child.trunk?.tag ?? 0), name: getRowTitle(child) })),
  ];
}
