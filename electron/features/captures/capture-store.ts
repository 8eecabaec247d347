import { randomUUID } from 'node:crypto';
import { toWireError } from '../../../shared/errors.ts';
import type {
  CaptureEnd,
  CaptureRequest,
  CaptureView,
  FilePart,
  PacketRow,
  Sequence,
} from '../../../shared/model/capture.ts';
import { pcapHeader, pcapRecords } from '../../lib/pcap.ts';
import type { Capture } from './capture.ts';
import { Decoder } from './decode/decoder.ts';
import type { SeenMessage } from './decode/tcp-flow.ts';
import { sequenceOf } from './sequence.ts';

/** Bytes of the file in one response. */
const partSize = 2 ** 20;
/** A packet can have many messages. */
const mostMessages = 400_000;

/** A capture in memory, with its packets decoded. Pages fetch only the rows that they show. */
export class CaptureStore {
  readonly id = randomUUID();
  readonly startedAt = Date.now();
  /** Resolves when all packets are in. */
  readonly ended: Promise<void>;
  readonly #file: Buffer[] = [pcapHeader()];
  readonly #rows: PacketRow[] = [];
  readonly #messages = new Map<string, SeenMessage[]>();
  readonly #decoder: Decoder;
  #end: CaptureEnd | null = null;
  #revision = 0;

  /** @param notes a list that grows while the capture runs */
  constructor(
    private readonly capture: Capture,
    private readonly about: { readonly request: CaptureRequest; readonly notes: readonly string[] },
    private readonly onChange: () => void,
  ) {
    this.#decoder = new Decoder(capture.facts);
    this.ended = this.#read()
      .catch((thrown: unknown): CaptureEnd => ({ reason: 'failed', text: toWireError(thrown).message, dropped: null }))
      .then((end) => {
        this.#end = end;
        this.#changed();
      });
  }

  async #read(): Promise<CaptureEnd> {
    for await (const batch of this.capture.batches()) {
      this.#file.push(pcapRecords(batch));
      for (const packet of batch) {
        const { row, messages } = this.#decoder.push(packet);
        this.#rows.push(row);
        for (const seen of messages) this.#keep(seen);
      }
      this.#changed();
    }
    return this.capture.stop();
  }

  #keep(seen: SeenMessage): void {
    const { service, micros } = seen.origin;
    const all = this.#messages.get(service) ?? [];
    this.#messages.set(service, all);
    // One that has waited behind a gap is older than the last.
    if (all.length < mostMessages) all.splice(all.findLastIndex(({ origin }) => origin.micros <= micros) + 1, 0, seen);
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

  /** @param from an index */
  rows(from: number, count: number): readonly PacketRow[] {
    return this.#rows.slice(from, from + count);
  }

  sequence(service: string, shown: Parameters<typeof sequenceOf>[2]): Sequence {
    return sequenceOf(this.#messages.get(service) ?? [], this.capture.cuts, shown);
  }

  /** The file in parts, each of which ends with a packet. */
  file(from: number): FilePart {
    let [to, size] = [from, 0];
    while (to < this.#file.length && size < partSize) size += this.#file[to++]?.length ?? 0;
    const base64 = Buffer.concat(this.#file.slice(from, to)).toString('base64');
    return { base64, next: to < this.#file.length ? to : null };
  }

  get wholeFile(): Buffer {
    return Buffer.concat(this.#file);
  }

  async stop(): Promise<void> {
    await this.capture.stop();
    await this.ended;
  }
}
