import { ackText } from '../../../../shared/model/capture.ts';
import type { Conversation, Message, PacketRow } from '../../../../shared/model/capture.ts';
import type { KnownPort } from '../../../core/recipes/known-port.ts';
import type { Frame } from '../../../lib/pcap.ts';
import { readHeaders, type Headers, type Tcp } from './headers.ts';
import { TcpFlow, type Origin, type SeenMessage } from './tcp-flow.ts';

/** What is known about the lab of a capture. */
export interface LabFacts {
  /** The node with this IP or Ethernet address. */
  readonly nodeAt: (address: string) => string | undefined;
  readonly ports: readonly KnownPort[];
}

/** Memory stays the same however long a capture runs, and whatever it sees, e.g. a scan of all ports. */
const most = { flows: 2048, conversations: 1000, messagesInRow: 3 };

/**
 * The nodes that sent and received a frame, or else their addresses. An address that moves between nodes is known by
 * its Ethernet address.
 */
export function endsOf(headers: Headers, nodeAt: LabFacts['nodeAt']): Pick<PacketRow, 'from' | 'to'> {
  const { from, to, fromMac, toMac } = headers;
  return { from: nodeAt(from) ?? nodeAt(fromMac) ?? from, to: nodeAt(to) ?? nodeAt(toMac) ?? to };
}

interface Content {
  readonly text: string;
  readonly encrypted?: boolean;
  readonly messages?: readonly SeenMessage[];
}

/** Describes the packets of one capture. They must come in their order. */
export class Decoder {
  /** The one that was used last comes last. */
  readonly #flows = new Map<string, TcpFlow>();
  readonly #conversations = new Map<string, Conversation>();
  #count = 0;

  constructor(private readonly lab: LabFacts) {}

  /** Most bytes first. */
  get conversations(): readonly Conversation[] {
    return [...this.#conversations.values()].toSorted((a, b) => b.bytes - a.bytes);
  }

  /** The row of a packet, and the messages that are complete with it. */
  push(frame: Frame & { readonly network: string }): { row: PacketRow; messages: readonly SeenMessage[] } {
    const headers = readHeaders(frame.bytes);
    const known = this.#portOf(headers);
    const packet = {
      number: ++this.#count,
      micros: frame.micros,
      network: frame.network,
      ...endsOf(headers, this.lab.nodeAt),
      service: known?.name ?? protocolOf(headers),
    };
    const content: Content =
      headers.type === 'TCP'
        ? this.#readTcp(headers, known, { ...packet, ports: [headers.fromPort, headers.toPort] })
        : { text: headers.type === 'UDP' ? udpText(headers.payload, known) : headers.text };
    const row = { ...packet, bytes: frame.length, text: content.text };
    this.#add(row, content.encrypted === true || known?.encrypted === true);
    return { row, messages: content.messages ?? [] };
  }

  #portOf(headers: Headers): KnownPort | undefined {
    if (headers.type === 'other') return undefined;
    const at = (number: number) =>
      this.lab.ports.find(({ transport, port }) => transport === headers.type && port === number);
    return at(headers.toPort) ?? at(headers.fromPort);
  }

  #readTcp(tcp: Headers & Tcp, known: KnownPort | undefined, origin: Origin): Content {
    const [from, to] = [`${tcp.from} ${tcp.fromPort}`, `${tcp.to} ${tcp.toPort}`];
    const flow = this.#flowOf(`${from} ${to}`, tcp, known);
    const waited =
      tcp.ack === null ? [] : (this.#flows.get(`${to} ${from}`)?.acknowledge(tcp.ack, origin.micros) ?? []);
    const { isRepeat, messages } = flow.send(tcp, origin);
    const own = messages.filter((seen) => seen.origin === origin).map(({ message }) => message);
    const data = own.length > 0 ? messagesText(own) : sizeText(tcp.payload, flow.isTls ? 'TLS' : null);
    const parts = [tcp.flag, isRepeat ? 'retransmission' : null, tcp.payload.length > 0 ? data : null];
    const isAck = tcp.payload.length === 0 && tcp.ack !== null && (tcp.flag ?? 'SYN') === 'SYN';
    const text = [...parts, isAck ? ackText : null].filter((part) => part !== null).join(', ');
    return { text, encrypted: flow.isTls, messages: [...waited, ...messages] };
  }

  #flowOf(key: string, tcp: Tcp, known: KnownPort | undefined): TcpFlow {
    const last = this.#flows.get(key);
    const flow = last?.owns(tcp) === true ? last : new TcpFlow(tcp, known);
    this.#flows.delete(key);
    this.#flows.set(key, flow);
    if (this.#flows.size > most.flows) this.#flows.delete(this.#flows.keys().next().value ?? '');
    return flow;
  }

  #add(row: PacketRow, encrypted: boolean): void {
    const keyOf = ({ from, to, service }: Pick<PacketRow, 'from' | 'to' | 'service'>) => `${from} ${to} ${service}`;
    const hasRoom = this.#conversations.size < most.conversations || this.#conversations.has(keyOf(row));
    const { from, to, service } = hasRoom ? row : { from: 'others', to: 'others', service: 'others' };
    const key = keyOf({ from, to, service });
    const before = this.#conversations.get(key) ?? { encrypted: false, packets: 0, bytes: 0 };
    this.#conversations.set(key, {
      from,
      to,
      service,
      encrypted: hasRoom && (before.encrypted || encrypted),
      packets: before.packets + 1,
      bytes: before.bytes + row.bytes,
    });
  }
}

/** Clients get high ports, so the lower one is that of the service. */
function protocolOf(headers: Headers): string {
  return headers.type === 'other' ? headers.protocol : `${headers.type} ${Math.min(headers.fromPort, headers.toPort)}`;
}

function sizeText({ length }: Buffer, kind: string | null): string {
  return `${kind === null ? '' : `${kind}, `}${length} ${length === 1 ? 'byte' : 'bytes'}`;
}

function messagesText(messages: readonly Message[]): string {
  const texts = messages
    .slice(0, most.messagesInRow)
    .map(({ name, text }) => (text === '' ? name : `${name}: ${text}`));
  const more = messages.length - texts.length;
  return [...texts, ...(more > 0 ? [`${more} more`] : [])].join('; ');
}

function udpText(payload: Buffer, known: KnownPort | undefined): string {
  const tunnel = known?.unwrap?.(payload) ?? null;
  if (tunnel === null) return sizeText(payload, known?.encrypted === true ? 'encrypted' : null);
  const inner = readHeaders(tunnel.frame);
  const content =
    inner.type === 'other' ? inner.text : sizeText(inner.payload, inner.type === 'TCP' ? inner.flag : null);
  return `${tunnel.text}: ${inner.from} → ${inner.to} ${protocolOf(inner)} ${content}`;
}
