import { declareWarnings, type WarningCodes } from '../../../../shared/model/warning-codes.ts';

/** The warnings about what lies between Incus and OVN. */
export const cloudWarnings: WarningCodes = declareWarnings(['cause'], {
  'instance/mtu': 'An instance uses a larger MTU than its port in the network has.',
  'network/missing': 'Incus has a network or a running instance whose objects are not in the Northbound.',
  'network/mtu': "A network's MTU leaves no room for the headers of Geneve.",
  'network/no-dhcp': 'An instance has no address, and its port has no DHCP options.',
  'network/no-gateway': 'No running chassis can be the gateway of a network.',
  'network/no-nat': 'The router of a network does not translate addresses, and the uplink has no route back.',
  'network/northbound': "Incus's list of Northbound servers lacks some of them.",
  'network/wrong-subnet': "The address of a network's router is not in the subnet of the host on the uplink.",
  'traffic/filtered': 'Packets of an instance do not arrive, and an ACL applies to them.',
  'traffic/lost': 'Packets between instances, or to the host on the uplink, do not arrive.',
  'traffic/mtu': "Small packets of an instance arrive, but those of the size of its interface's MTU do not.",
  'traffic/no-address': 'A running instance has a port in an OVN network, but no address.',
  'uplink/mtu': "A node's interface to the uplink has a smaller MTU than the instances.",
  'uplink/unplugged': "A node's interface to the uplink is down or in no bridge, or OVN does not know that bridge.",
});
