import type { OwnedPort } from '../../../../shared/network/graph.ts';
import { getRowTitle, type SwitchPort } from '../../../../shared/network/network.ts';
import { getNorthboundRow, type IndexedNetwork, type NetworkObject } from '../objects.ts';
import { getChassisLabel, getPortStatus } from '../status.ts';
import { networkWords } from '../words.ts';

const words = networkWords.sidePanel;
const labels = words.facts;

/** A name and a value, in the form that side/facts.svelte displays. */
interface Fact {
  readonly name: string;
  readonly value: string;
  /** True for Quorate's own wording, as opposed to a value from OVN. */
  readonly plain?: boolean;
}

const proseFact = (name: string, value: string): Fact => ({ name, value, plain: true });

/** Lists the single-valued properties of a switch, router or port for the side panel. Empty ones are omitted. */
export function listNetworkObjectFacts(network: IndexedNetwork, object: NetworkObject): readonly Fact[] {
  const specificFacts = object.port === null ? listSwitchOrRouterFacts(object) : listPortFacts(network, object);
  const { id, name, alias } = getNorthboundRow(object);
  // An object with an alias is titled by the alias, so its real name needs a fact.
  const ovnNameFact = { name: labels.nameInOvn, value: alias === undefined ? '' : name };
  return [...specificFacts, ovnNameFact, { name: labels.id, value: id }].filter(({ value }) => value !== '');
}

/** Lists the facts of a switch or router. A router may be pinned to one chassis. */
function listSwitchOrRouterFacts({ kind, owner }: NetworkObject): readonly Fact[] {
  if (kind === 'switch') return [{ name: labels.subnets, value: owner.subnets.join(' ') }];
  const { enabled, pinnedTo } = owner;
  const node = pinnedTo === null ? '' : getChassisLabel(pinnedTo);
  const nodeProblem = pinnedTo?.runs === false ? words.nodeDown(node) : '';
  return [
    proseFact(labels.state, enabled ? nodeProblem : networkWords.states.disabled),
    proseFact(labels.pinnedTo, node),
  ];
}

function listPortFacts(network: IndexedNetwork, ownedPort: OwnedPort): readonly Fact[] {
  const { kind, port } = ownedPort;
  const status = getPortStatus(network, ownedPort);
  if (kind === 'router')
    return [
      proseFact(labels.state, status.text),
      { name: labels.addresses, value: port.networks.join(' ') },
      { name: labels.mac, value: port.mac },
    ];
  const node = port.boundTo === null ? '' : getChassisLabel(port.boundTo);
  let stateText = port.state === null ? '' : networkWords.states[port.state];
  if (port.state === 'node-down') stateText = words.nodeDown(node);
  else if (status.tone === 'fault') stateText = status.text;
  // The IP and MAC addresses get their own facts only if the configured addresses do not already show them.
  const configuredAddresses = port.addresses.join(' ').split(' ');
  const areIpsShown = port.ips.every((ip) => configuredAddresses.includes(ip));
  return [
    proseFact(labels.state, stateText),
    proseFact(labels.boundTo, node),
    proseFact(labels.type, port.type === '' ? labels.workload : port.type),
    { name: labels.addresses, value: port.addresses.join(', ') },
    { name: labels.ips, value: areIpsShown ? '' : port.ips.join(' ') },
    { name: labels.mac, value: port.mac === null || configuredAddresses.includes(port.mac) ? '' : port.mac },
    { name: labels.portSecurity, value: port.portSecurity.join(', ') },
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
      role: labels.trunkParent(port.trunk?.tag ?? 0),
      name: getRowTitle(parent),
    })),
    ...children.map((child) => ({
      id: child.id,
      role: labels.trunkChild(child.trunk?.tag ?? 0),
      name: getRowTitle(child),
    })),
  ];
}
