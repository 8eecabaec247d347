import type { ProtocolMessage } from '../../../../shared/model/capture.ts';
import type { KnownPort } from '../../../core/recipes/known-port.ts';
import { JsonRpcReader, formatMessageField, type CapturedRpcRequest } from './json-rpc.ts';
import { describeRaftMessage } from './raft-messages.ts';

/**
 * The class and type of the Geneve option in which OVN sends the tunnel keys of the logical ingress and egress ports
 * (ovn-architecture(7), Tunnel Encapsulations).
 */
const logicalPortsOptionId = 0x010280;
/** The protocol type (bytes 2 and 3) of a Geneve header whose payload is an Ethernet frame. */
const ethernetProtocolType = 0x6558;

/**
 * Decodes the Geneve header (RFC 8926) of a captured packet. In OVN, the VNI is the tunnel key of a logical switch or
 * router.
 */
const unwrapGeneve: NonNullable<KnownPort['decapsulate']> = (payload) => {
  // The fixed header has 8 bytes. The low 6 bits of its first byte give the length of the options, in units of 4 bytes.
  const headerLength = 8 + ((payload[0] ?? 0) & 0x3f) * 4;
  if (payload.length < headerLength || payload.readUInt16BE(2) !== ethernetProtocolType) return null;
  const vni = payload.readUIntBE(4, 3);
  const labels = [`VNI ${vni}`];
  // An option has 3 bytes of class and type, a byte whose low 5 bits give the data's length in units of 4 bytes, and
  // the data. OVN's data is a 15-bit ingress port and a 16-bit egress port.
  const getOptionLength = (offset: number) => 4 + (payload.readUInt8(offset + 3) & 0x1f) * 4;
  for (let offset = 8; offset + 8 <= headerLength; offset += getOptionLength(offset)) {
    if (payload.readUIntBE(offset, 3) !== logicalPortsOptionId) continue;
    const ingressPort = payload.readUInt16BE(offset + 4) & 0x7fff;
    const egressPort = payload.readUInt16BE(offset + 6);
    labels.push(`port ${ingressPort} to ${egressPort}`);
  }
  return { headerDescription: labels.join(', '), frame: payload.subarray(headerLength) };
};

/** Describes a message between a database and its client (RFC 7047). A transaction is shown with its operations. */
function describeClientMessage({ method, params }: CapturedRpcRequest): ProtocolMessage {
  const operations =
    method === 'transact'
      ? params.map((operation) => formatMessageField((operation as { op?: unknown } | null)?.op))
      : [];
  const distinctOperations = [...new Set(operations)].filter((name) => name !== '').slice(0, 8);
  return { name: formatMessageField(method), text: distinctOperations.join(', '), kind: 'other' };
}

const jsonRpcPort = (
  port: number,
  name: string,
  describe: (request: CapturedRpcRequest) => ProtocolMessage,
): KnownPort => ({
  transport: 'TCP',
  port,
  name,
  createMessageReader: () => new JsonRpcReader(describe),
});

/**
 * The network ports whose captured traffic Quorate can decode in an OVN lab: those of the databases for their clients
 * and backups, and that of the tunnels.
 */
export const ovnPorts = (nbPort = 6641, sbPort = 6642): readonly KnownPort[] => [
  jsonRpcPort(nbPort, 'OVN NB', describeClientMessage),
  jsonRpcPort(sbPort, 'OVN SB', describeClientMessage),
  { transport: 'UDP', port: 6081, name: 'Geneve', decapsulate: unwrapGeneve },
];

/** The ports of {@link ovnPorts}, and those over which clustered databases run Raft. */
export const ovnRaftPorts: readonly KnownPort[] = [
  jsonRpcPort(6643, 'NB Raft', describeRaftMessage),
  jsonRpcPort(6644, 'SB Raft', describeRaftMessage),
  ...ovnPorts(),
];
