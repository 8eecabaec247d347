import { randomUUID } from 'node:crypto';
import { toWireError } from '../../../shared/errors.ts';
import type {
  CaptureEnd,
  CaptureRequest,
  CaptureView,
  PcapChunk,
  PacketRow,
  SequenceDiagram,
} from '../../../shared/model/capture.ts';
import { buildPcapHeader, buildPcapRecords } from '../../lib/pcap.ts';
import type { Capture } from './capture.ts';
import { PacketDecoder } from './decode/decoder.ts';
import type { CapturedMessage } from './decode/tcp-flow.ts';
import { buildSequenceDiagram } from './sequence.ts';

/** The approximate size of a chunk: the piece of the pcap file that one response carries. */
const chunkBytes = 2 ** 20;
/** Further messages of a service are dropped. They need a limit of their own, because one packet can contain many. */
const maxMessagesPerService = 400_000;

/**
 * Holds a running or finished packet capture in memory: as a pcap file, as decoded rows, and as protocol messages. The
 * user interface fetches only the rows that it shows.
 */
export class CaptureStore {
  readonly id = randomUUID();
  readonly startedAt = Date.now();
  /** Resolves when the capture has ended and all its packets have been read. */
  readonly ended: Promise<void>;
  /** The pcap file: its header, and then one buffer for each batch of packets. */
  readonly #fileBuffers: Buffer[] = [buildPcapHeader()];
  readonly #rows: PacketRow[] = [];
  /** The protocol messages by service name, oldest first. */
  readonly #messagesByService = new Map<string, CapturedMessage[]>();
  readonly #decoder: PacketDecoder;
  #end: CaptureEnd | null = null;
  #revision = 0;

  /** @param description its `notes` grow while the capture runs */
  constructor(
    private readonly capture: Capture,
    private readonly description: { readonly request: CaptureRequest; readonly notes: readonly string[] },
    private readonly onChange: () => void,
  ) {
    this.#decoder = new PacketDecoder(capture.labFacts);
    this.ended = this.#readUntilEnd()
      .catch((thrown: unknown): CaptureEnd => ({ reason: 'failed', text: toWireError(thrown).message, dropped: null }))
      .then((end) => {
        this.#end = end;
        this.#notifyChange();
      });
  }

  /** Stores and decodes the packets until the capture ends, and returns why it ended. */
  async #readUntilEnd(): Promise<CaptureEnd> {
    for await (const batch of this.capture.batches()) {
      this.#fileBuffers.push(buildPcapRecords(batch));
      for (const packet of batch) {
        const { row, messages } = this.#decoder.decode(packet);
        this.#rows.push(row);
        for (const message of messages) this.#addMessage(message);
      }
      this.#notifyChange();
    }
    // The capture has already ended here. `stop` is called for its result, which is the reason.
    return this.capture.stop();
  }

  #addMessage(message: CapturedMessage): void {
    const { service, micros } = message.origin;
    const serviceMessages = this.#messagesByService.get(service) ?? [];
    this.#messagesByService.set(service, serviceMessages);
    if (serviceMessages.length >= maxMessagesPerService) return;
    // Insert in order of time: a message that had to wait for a missing TCP segment can be older than the last one.
    const previousIndex = serviceMessages.findLastIndex(({ origin }) => origin.micros <= micros);
    serviceMessages.splice(previousIndex + 1, 0, message);
  }

  #notifyChange(): void {
    this.#revision++;
    this.onChange();
  }

  get view(): CaptureView {
    const serviceNames = this.capture.labFacts.ports.map(({ name }) => name);
    return {
      id: this.id,
      request: this.description.request,
      end: this.#end,
      packets: this.#rows.length,
      bytes: this.capture.pcapFileBytes,
      firstMicros: this.#rows[0]?.micros ?? null,
      notes: [...this.description.notes],
      conversations: this.#decoder.conversations,
      // The services that have messages, and so a sequence diagram.
      decoded: serviceNames.filter((service) => this.#messagesByService.has(service)),
      revision: this.#revision,
    };
  }

  /** Returns up to `count` rows of the packet list. */
  getRows(startIndex: number, count: number): readonly PacketRow[] {
    return this.#rows.slice(startIndex, startIndex + count);
  }

  /** Builds the sequence diagram of one service's protocol messages. */
  getSequenceDiagram(service: string, options: Parameters<typeof buildSequenceDiagram>[2]): SequenceDiagram {
    return buildSequenceDiagram(this.#messagesByService.get(service) ?? [], this.capture.cuts, options);
  }

  /**
   * Returns one chunk of the pcap file. It consists of whole buffers, so it ends at a packet boundary.
   * @param startIndex the index of its first buffer: 0 at first, and then `nextCursor` of the previous chunk
   */
  readChunk(startIndex: number): PcapChunk {
    let endIndex = startIndex;
    let sizeBytes = 0;
    while (endIndex < this.#fileBuffers.length && sizeBytes < chunkBytes) {
      sizeBytes += this.#fileBuffers[endIndex]?.length ?? 0;
      endIndex++;
    }
    const base64 = Buffer.concat(this.#fileBuffers.slice(startIndex, endIndex)).toString('base64');
    return { base64, nextCursor: endIndex < this.#fileBuffers.length ? endIndex : null };
  }

  get wholeFile(): Buffer {
    return Buffer.concat(this.#fileBuffers);
  }

  async stop(): Promise<void> {
    await this.capture.stop();
    await this.ended;
  }
}
