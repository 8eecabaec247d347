import { ackText } from '../../../../shared/model/capture.ts';
import type { CaptureConversation, ProtocolMessage, PacketRow } from '../../../../shared/model/capture.ts';
import type { KnownPort } from '../../../core/recipes/known-port.ts';
import type { CapturedFrame } from '../../../lib/pcap.ts';
import { parseFrameHeaders, type FrameHeaders, type TcpSegment } from './headers.ts';
import { TcpFlow, type MessageOrigin, type CapturedMessage } from './tcp-flow.ts';

/** What the decoder knows about the captured lab: its addresses, and the ports of its services. */
export interface CaptureLabFacts {
  /** Returns the node with this IP or Ethernet address. */
  readonly findNodeByAddress: (address: string) => string | undefined;
  readonly ports: readonly KnownPort[];
}

/** These limits bound the memory, however long a capture runs and whatever it sees, e.g. a port scan. */
const limits = { flows: 2048, conversations: 1000, messagesPerRow: 3 };

/**
 * Returns the nodes that sent and received a frame, or else their addresses. A virtual IP address that moves between
 * nodes is resolved through the frame's Ethernet address.
 */
export function resolveFrameEndpoints(
  headers: FrameHeaders,
  nodeAt: CaptureLabFacts['findNodeByAddress'],
): Pick<PacketRow, 'from' | 'to'> {
  const { from, to, fromMac, toMac } = headers;
  return { from: nodeAt(from) ?? nodeAt(fromMac) ?? from, to: nodeAt(to) ?? nodeAt(toMac) ?? to };
}

interface DecodedPayload {
  readonly text: string;
  readonly encrypted?: boolean;
  readonly messages?: readonly CapturedMessage[];
}

/**
 * Decodes the packets of one capture into rows of the packet list, protocol messages, and conversations. A conversation
 * is the traffic total of one sender, receiver and service. A known port is a port that the lab's recipe declares, with
 * a service name and possibly a parser. Packets must be pushed in order.
 */
export class PacketDecoder {
  /** The TCP flows (a flow is one direction of a connection), least recently used first. */
  readonly #flows = new Map<string, TcpFlow>();
  readonly #conversations = new Map<string, CaptureConversation>();
  #packetCount = 0;

  constructor(private readonly lab: CaptureLabFacts) {}

  /** The traffic totals by sender, receiver and service, largest first. */
  get conversations(): readonly CaptureConversation[] {
    return [...this.#conversations.values()].toSorted((a, b) => b.bytes - a.bytes);
  }

  /** Decodes a packet. Returns its row, and the protocol messages that it completes. */
  decode(frame: CapturedFrame & { readonly network: string }): {
    row: PacketRow;
    messages: readonly CapturedMessage[];
  } {
    const headers = parseFrameHeaders(frame.bytes);
    const knownPort = this.#findKnownPort(headers);
    const packet = {
      number: ++this.#packetCount,
      micros: frame.epochMicros,
      network: frame.network,
      ...resolveFrameEndpoints(headers, this.lab.findNodeByAddress),
      service: knownPort?.name ?? describeProtocol(headers),
    };
    const content: DecodedPayload =
      headers.type === 'TCP'
        ? this.#readTcp(headers, knownPort, { ...packet, ports: [headers.fromPort, headers.toPort] })
        : { text: headers.type === 'UDP' ? describeUdpPayload(headers.payload, knownPort) : headers.text };
    const row = { ...packet, bytes: frame.wireLength, text: content.text };
    this.#addToConversation(row, content.encrypted === true || knownPort?.hasOwnEncryption === true);
    return { row, messages: content.messages ?? [] };
  }

  #findKnownPort(headers: FrameHeaders): KnownPort | undefined {
    if (headers.type === 'other') return undefined;
    const findPort = (number: number) =>
      this.lab.ports.find(({ transport, port }) => transport === headers.type && port === number);
    return findPort(headers.toPort) ?? findPort(headers.fromPort);
  }

  /**
   * Feeds a segment to its flow and its acknowledgement to the opposite flow. Returns the row's text and new messages.
   */
  #readTcp(tcp: FrameHeaders & TcpSegment, knownPort: KnownPort | undefined, origin: MessageOrigin): DecodedPayload {
    const senderSocket = `${tcp.from} ${tcp.fromPort}`;
    const receiverSocket = `${tcp.to} ${tcp.toPort}`;
    const flow = this.#getFlow(`${senderSocket} ${receiverSocket}`, tcp, knownPort);
    // An acknowledgement can release messages of the opposite direction that waited behind a gap in its stream.
    const oppositeFlow = this.#flows.get(`${receiverSocket} ${senderSocket}`);
    const releasedMessages = tcp.ack === null ? [] : (oppositeFlow?.acknowledge(tcp.ack, origin.micros) ?? []);
    const { isRetransmission, messages } = flow.pushSegment(tcp, origin);
    // A segment that fills a gap also completes the messages of other packets. The row only shows its own.
    const packetMessages = messages.filter((captured) => captured.origin === origin).map(({ message }) => message);
    const payloadText =
      packetMessages.length > 0
        ? formatMessages(packetMessages)
        : formatPayloadSize(tcp.payload, flow.isTls ? 'TLS' : null);
    const parts = [tcp.flag, isRetransmission ? 'retransmission' : null, tcp.payload.length > 0 ? payloadText : null];
    // Nearly every segment has the ACK flag, so the text only mentions it for a bare ACK and a SYN-ACK.
    const showsAck = tcp.payload.length === 0 && tcp.ack !== null && (tcp.flag === null || tcp.flag === 'SYN');
    const text = [...parts, showsAck ? ackText : null].filter((part) => part !== null).join(', ');
    return { text, encrypted: flow.isTls, messages: [...releasedMessages, ...messages] };
  }

  #getFlow(key: string, tcp: TcpSegment, knownPort: KnownPort | undefined): TcpFlow {
    const existingFlow = this.#flows.get(key);
    const flow = existingFlow?.isSameConnection(tcp) === true ? existingFlow : new TcpFlow(tcp, knownPort);
    // Move the flow to the end of the map, and evict the least recently used flow if there are too many.
    this.#flows.delete(key);
    this.#flows.set(key, flow);
    const [oldestKey = ''] = this.#flows.keys();
    if (this.#flows.size > limits.flows) this.#flows.delete(oldestKey);
    return flow;
  }

  /** Adds a packet to its conversation. Once the limit is reached, new conversations share one entry, `others`. */
  #addToConversation(row: PacketRow, encrypted: boolean): void {
    const getKey = ({ from, to, service }: Pick<PacketRow, 'from' | 'to' | 'service'>) => `${from} ${to} ${service}`;
    const hasOwnEntry = this.#conversations.size < limits.conversations || this.#conversations.has(getKey(row));
    const { from, to, service } = hasOwnEntry ? row : { from: 'others', to: 'others', service: 'others' };
    const key = getKey({ from, to, service });
    const totals = this.#conversations.get(key) ?? { encrypted: false, packets: 0, bytes: 0 };
    this.#conversations.set(key, {
      from,
      to,
      service,
      encrypted: hasOwnEntry && (totals.encrypted || encrypted),
      packets: totals.packets + 1,
      bytes: totals.bytes + row.bytes,
    });
  }
}

/** Names a packet's protocol and port, e.g. `TCP 22`. The lower port is the service's, since clients get high ports. */
function describeProtocol(headers: FrameHeaders): string {
  return headers.type === 'other' ? headers.protocol : `${headers.type} ${Math.min(headers.fromPort, headers.toPort)}`;
}

function formatPayloadSize({ length }: Buffer, prefix: string | null): string {
  return `${prefix === null ? '' : `${prefix}, `}${length} ${length === 1 ? 'byte' : 'bytes'}`;
}

function formatMessages(messages: readonly ProtocolMessage[]): string {
  const texts = messages
    .slice(0, limits.messagesPerRow)
    .map(({ name, text }) => (text === '' ? name : `${name}: ${text}`));
  const omittedCount = messages.length - texts.length;
  return [...texts, ...(omittedCount > 0 ? [`${omittedCount} more`] : [])].join('; ');
}

/** Describes a UDP payload by its size, or for a tunnel such as Geneve by the frame inside. */
function describeUdpPayload(payload: Buffer, knownPort: KnownPort | undefined): string {
  const tunnel = knownPort?.decapsulate?.(payload) ?? null;
  if (tunnel === null) return formatPayloadSize(payload, knownPort?.hasOwnEncryption === true ? 'encrypted' : null);
  const inner = parseFrameHeaders(tunnel.frame);
  const innerFlag = inner.type === 'TCP' ? inner.flag : null;
  const content = inner.type === 'other' ? inner.text : formatPayloadSize(inner.payload, innerFlag);
  return `${tunnel.headerDescription}: ${inner.from} → ${inner.to} ${describeProtocol(inner)} ${content}`;
}
