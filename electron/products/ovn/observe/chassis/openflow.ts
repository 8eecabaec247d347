// Encodes and decodes the few OpenFlow messages that are needed to test a tunnel: one sends a packet out of a port, and
// one reads a port's counters. See the OpenFlow Switch Specification 1.5.1, chapter 7.

/** The version number of OpenFlow 1.5. ovn-controller needs this version too. */
const openFlow15Version = 6;
const headerBytes = 8;

/** The message types of `enum ofp_type`. */
export const openFlowMessageType = {
  hello: 0,
  error: 1,
  echoRequest: 2,
  echoReply: 3,
  packetOut: 13,
  multipartRequest: 18,
  multipartReply: 19,
  barrierRequest: 20,
  barrierReply: 21,
} as const;

/** `OFPMP_PORT_STATS`, the type of the multipart request for a port's counters. */
const portStatsMultipartType = 4;
/** `OFPP_CONTROLLER`, the input port of a packet that an OpenFlow client injects. */
const controllerPort = 0xfffffffd;

export interface OpenFlowMessage {
  readonly type: number;
  /** The transaction id. A reply has the id of its request. */
  readonly id: number;
  readonly body: Buffer;
}

/** Encodes a message. Its header has the version (1 byte), the type (1), the total length (2) and the id (4). */
export function encodeOpenFlow({ type, id, body }: OpenFlowMessage): Buffer {
  const header = Buffer.from([openFlow15Version, type, 0, 0, 0, 0, 0, 0]);
  header.writeUInt16BE(headerBytes + body.length, 2);
  header.writeUInt32BE(id, 4);
  return Buffer.concat([header, body]);
}

/** Whether a bridge's first bytes show that it does not allow OpenFlow 1.5. Its greeting has its highest version. */
export const isOlderOpenFlow = (greeting: Buffer): boolean => (greeting[0] ?? openFlow15Version) < openFlow15Version;

/** Decodes the complete messages at the start of these bytes, and returns the remaining bytes in `rest`. */
export function decodeOpenFlow(bytes: Buffer): {
  readonly messages: readonly OpenFlowMessage[];
  readonly rest: Buffer;
} {
  const messages: OpenFlowMessage[] = [];
  let rest = bytes;
  while (rest.length >= headerBytes) {
    // A length below that of the header is invalid, and would make the loop run forever.
    const length = Math.max(headerBytes, rest.readUInt16BE(2));
    if (rest.length < length) break;
    messages.push({ type: rest.readUInt8(1), id: rest.readUInt32BE(4), body: rest.subarray(headerBytes, length) });
    rest = rest.subarray(length);
  }
  return { messages, rest };
}

/**
 * Builds the body of an `ofp_packet_out` that sends an Ethernet frame of zeros out of these ports. The body has
 * three parts: a header, one output action for each port, and the frame.
 */
export function buildPacketOut(ports: readonly number[], etherType: number, payloadBytes: number): Buffer {
  return Buffer.concat([
    buildPacketOutHeader(ports.length),
    ...ports.map(buildOutputAction),
    buildEmptyFrame(etherType),
    Buffer.alloc(payloadBytes),
  ]);
}

const outputActionBytes = 16;

/**
 * Builds the header of an `ofp_packet_out`. Its fields, by offset:
 * - 0: the id of a packet in the switch's buffer. There is none, since the frame is in this message.
 * - 4: the length of the actions in bytes.
 * - 8: a match, whose only field is the input port.
 * - 16: the value of that field.
 */
function buildPacketOutHeader(actionCount: number): Buffer {
  const noBufferId = 'ffffffff';
  const actionsLengthPlaceholder = '00000000';
  const matchTypeAndLength = '0001000c';
  const inputPortFieldHeader = '80000004';
  const inputPortPlaceholder = '00000000';
  const padding = '00000000';
  const header = Buffer.from(
    noBufferId + actionsLengthPlaceholder + matchTypeAndLength + inputPortFieldHeader + inputPortPlaceholder + padding,
    'hex',
  );
  header.writeUInt16BE(outputActionBytes * actionCount, 4);
  header.writeUInt32BE(controllerPort, 16);
  return header;
}

/** Builds an `ofp_action_output`: the type 0 (2 bytes), its length (2), the port (4), and zeros. */
function buildOutputAction(port: number): Buffer {
  const action = Buffer.alloc(outputActionBytes);
  action.writeUInt16BE(action.length, 2);
  action.writeUInt32BE(port, 4);
  return action;
}

/** Builds a broadcast Ethernet frame without payload: the destination, an arbitrary source, and the EtherType. */
function buildEmptyFrame(etherType: number): Buffer {
  const frame = Buffer.from('ffffffffffff' + '020000000000' + '0000', 'hex');
  frame.writeUInt16BE(etherType, 12);
  return frame;
}

/** Builds the body of the request for the counters of one port. */
export function buildPortStatsRequest(port: number): Buffer {
  const body = Buffer.alloc(16);
  body.writeUInt16BE(portStatsMultipartType, 0);
  body.writeUInt32BE(port, 8);
  return body;
}

/** What a port has received since it was created. */
export interface ReceivedCounts {
  readonly packets: number;
  readonly bytes: number;
}

/**
 * Parses the port and its counters from the reply to {@link buildPortStatsRequest}. Returns null if
 * the bridge has no such port.
 */
export function parsePortStatsReply(body: Buffer): readonly [port: number, received: ReceivedCounts] | null {
  // Offsets in the body: 0 multipart type, 12 port, 24 `rx_packets`, 40 `rx_bytes`.
  if (body.length < 48 || body.readUInt16BE(0) !== portStatsMultipartType) return null;
  const readCounter = (offset: number) => Number(body.readBigUInt64BE(offset));
  return [body.readUInt32BE(12), { packets: readCounter(24), bytes: readCounter(40) }];
}
