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

/** The approximate number of bytes of the pcap file in one response. */
const chunkBytes = 2 ** 20;
/** Messages need their own limit, because one packet can contain many. */
const maxMessagesPerService = 400_000;

/**
 * Holds a running or finished packet capture in memory, as a pcap file and as decoded rows and protocol messages.
 * Windows fetch only the rows that they show.
 */
export class CaptureStore {
  readonly id = randomUUID();
  readonly startedAt = Date.now();
  /** Resolves when the capture has ended and all its packets have been read. */
  readonly ended: Promise<void>;
  readonly #fileChunks: Buffer[] = [buildPcapHeader()];
  readonly #rows: PacketRow[] = [];
  /** The protocol messages by service name, oldest first. */
  readonly #messages = new Map<string, CapturedMessage[]>();
  readonly #decoder: PacketDecoder;
  #end: CaptureEnd | null = null;
  #revision = 0;

  /** @param about `notes` is a list that grows while the capture runs */
  constructor(
    private readonly capture: Capture,
    private readonly about: { readonly request: CaptureRequest; readonly notes: readonly string[] },
    private readonly onChange: () => void,
  ) {
    this.#decoder = new PacketDecoder(capture.facts);
    this.ended = this.#read()
      .catch((thrown: unknown): CaptureEnd => ({ reason: 'failed', text: toWireError(thrown).message, dropped: null }))
      .then((end) => {
        this.#end = end;
        this.#changed();
      });
  }

  /** Stores and decodes the packets until the capture ends, and returns why it ended. */
  async #read(): Promise<CaptureEnd> {
    for await (const batch of this.capture.batches()) {
      this.#fileChunks.push(buildPcapRecords(batch));
      for (const packet of batch) {
        const { row, messages } = this.#decoder.push(packet);
        this.#rows.push(row);
        for (const message of messages) this.#addMessage(message);
      }
      this.#changed();
    }
    return this.capture.stop();
  }

  #addMessage(message: CapturedMessage): void {
    const { service, micros } = message.origin;
    const serviceMessages = this.#messages.get(service) ?? [];
    this.#messages.set(service, serviceMessages);
    if (serviceMessages.length >= maxMessagesPerService) return;
    // Insert in order of time, because a message that waited behind a gap in the TCP stream is older than the last one.
    const previousIndex = serviceMessages.findLastIndex(({ origin }) => origin.micros <= micros);
    serviceMessages.splice(previousIndex + 1, 0, message);
  }

  #changed(): void {
    this.#revision++;
    this.onChange();
  }

  get view(): CaptureView {
    return {
      id: this.id,
      request: this.about.request,
      end: this.#end,
      packets: this.#rows.length,
      bytes: this.capture.bytes,
      firstMicros: this.#rows[0]?.micros ?? null,
      notes: [...this.about.notes],
      conversations: this.#decoder.conversations,
      decoded: this.capture.facts.ports.map(({ name }) => name).filter((name) => this.#messages.has(name)),
      revision: this.#revision,
    };
  }

  /** Returns up to `count` rows of the packet list. @param from the index of the first */
  rows(from: number, count: number): readonly PacketRow[] {
    return this.#rows.slice(from, from + count);
  }

  /** Builds the sequence diagram of one service's protocol messages. */
  sequence(service: string, shown: Parameters<typeof buildSequenceDiagram>[2]): SequenceDiagram {
    return buildSequenceDiagram(this.#messages.get(service) ?? [], this.capture.cuts, shown);
  }

  /**
   * Returns the next part of the pcap file, which ends at a packet boundary.
   * @param from an index into the file's chunks: 0, or `next` of the previous part
   */
  file(from: number): PcapChunk {
    let to = from;
    let sizeBytes = 0;
    while (to < this.#fileChunks.length && sizeBytes < chunkBytes) {
      sizeBytes += this.#fileChunks[to]?.length ?? 0;
      to++;
    }
    const base64 = Buffer.concat(this.#fileChunks.slice(from, to)).toString('base64');
    return { base64, next: to < this.#fileChunks.length ? to : null };
  }

  get wholeFile(): Buffer {
    return Buffer.concat(this.#fileChunks);
  }

  async stop(): Promise<void> {
    await this.capture.stop();
    await this.ended;
  }
}
