import * as v from 'valibot';

/** The limits of a packet capture: the default (`usual`), and the range that can be requested. */
export const captureLimits = {
  seconds: { usual: 600, most: 86_400 },
  bytes: { usual: 100e6, least: 1000, most: 1e12 },
  /** The limits of a capture in the app, which holds its packets in memory. */
  kept: { bytes: 50e6, packets: 200_000 },
  /** The Results screen stores the packets of this many captures, the newest. */
  files: 5,
  /** Each interface has its own tcpdump. */
  interfaces: 32,
} as const;

const within = (least: number, most: number) => v.pipe(v.number(), v.minValue(least), v.maxValue(most));

export const captureInput = {
  /** The nodes to capture on. Empty for all running nodes. */
  nodes: v.pipe(v.array(v.string()), v.maxLength(1000)),
  /** Capture only what these nodes send to each other. */
  link: v.optional(v.boolean()),
  /** `NetworkView.role`. Default: all networks of the lab. */
  network: v.optional(v.string()),
  /** As in pcap-filter(7). */
  filter: v.optional(v.string()),
  seconds: v.optional(within(1, captureLimits.seconds.most)),
  /** The maximum size of the file. */
  bytes: v.optional(within(captureLimits.bytes.least, captureLimits.bytes.most)),
  packets: v.optional(v.pipe(within(1, Number.MAX_SAFE_INTEGER), v.integer())),
};

export type CaptureRequest = v.InferOutput<v.ObjectSchema<typeof captureInput, undefined>>;

/** A packet in a list. `quorate capture --json` prints it. */
export interface PacketRow {
  /** From 1, as Wireshark counts in the saved file. */
  readonly number: number;
  /** Microseconds since 1970, by the clock of the engine. */
  readonly micros: number;
  /** `NetworkView.role`. */
  readonly network: string;
  /** The name of a node, or else an address. */
  readonly from: string;
  readonly to: string;
  /** What the recipe calls the port, or else e.g. `TCP 8080` or `ARP`. */
  readonly service: string;
  /** The size of the whole frame. */
  readonly bytes: number;
  /** A summary of its contents. */
  readonly text: string;
}

/** The totals of what one side has sent to another. */
export interface CaptureConversation extends Pick<PacketRow, 'from' | 'to' | 'service'> {
  readonly encrypted: boolean;
  readonly packets: number;
  readonly bytes: number;
}

/** Why a capture has ended. */
export interface CaptureEnd {
  /**
   * `limit`: the limit of time, size or packets was reached. `stopped`: by the user. `gone`: no node is left to listen
   * on.
   */
  readonly reason: 'limit' | 'stopped' | 'gone' | 'failed';
  /** Whole sentences. */
  readonly text: string;
  /**
   * The number of packets that are missing because they were not read in time. Null if a tcpdump exited without
   * reporting it.
   */
  readonly dropped: number | null;
}

/** The capture of a lab in the app. */
export interface CaptureView {
  readonly id: string;
  readonly request: CaptureRequest;
  /** Null while it runs. */
  readonly end: CaptureEnd | null;
  readonly packets: number;
  /** Size of the file. */
  readonly bytes: number;
  /** The time of the first packet, as in `PacketRow.micros`. */
  readonly firstMicros: number | null;
  /** What has happened to single nodes, in whole sentences. */
  readonly notes: readonly string[];
  /** Most bytes first. */
  readonly conversations: readonly CaptureConversation[];
  /** The services of which messages were decoded, in the order of the recipe. */
  readonly decoded: readonly string[];
  /** Grows whenever something has changed. */
  readonly revision: number;
}

/** A value of the topic `capture`. */
export interface CaptureState {
  /** What a new capture is waiting for. Null if none is being started. */
  readonly starting: string | null;
  readonly capture: CaptureView | null;
}

/** A message of a protocol, as its decoder describes it. */
export interface ProtocolMessage {
  /** The protocol's own name for it, e.g. `vote_request`. */
  readonly name: string;
  /** Its contents, e.g. `pre-vote, term 8`. Can be empty. */
  readonly text: string;
  /** `routine` messages are sent all the time, and are folded in diagrams. `election` messages are highlighted. */
  readonly kind: 'routine' | 'election' | 'other';
  /** The role that the message implies for its sender, e.g. `leader, term 9`. */
  readonly role?: {
    readonly text: string;
    readonly glyph: 'leader' | 'candidate' | 'voter';
    /**
     * Orders the roles of one sender, and never decreases. A message with a lower value than an earlier one was
     * delayed, and says nothing about the present role.
     */
    readonly order: number;
  };
}

/** An arrow of a sequence diagram. `role` is only set if the sender's role has changed. */
export interface MessageRow extends ProtocolMessage, Pick<PacketRow, 'micros' | 'from' | 'to'> {
  readonly type: 'message';
  /** `PacketRow.number` of the packet in which the message ends. */
  readonly packet: number;
  /**
   * `lost`: the message was sent into a known cut. `resent`: TCP has sent it again for another reason. Null otherwise.
   */
  readonly fate: 'lost' | 'resent' | null;
  /** When the receiver acknowledged it. Null if that was not captured. */
  readonly ackedMicros: number | null;
}

/** A run of consecutive routine messages, folded into one row. */
export interface FoldRow {
  readonly type: 'fold';
  readonly micros: number;
  readonly untilMicros: number;
  readonly count: number;
  /** Who sent or received them. */
  readonly among: readonly string[];
}

/** The sequence diagram of one service's messages. */
export interface SequenceDiagram {
  /** The columns, sorted by name. */
  readonly parties: readonly string[];
  readonly rows: readonly (MessageRow | FoldRow)[];
  /** The number of rows before the first one. */
  readonly earlier: number;
}

/** The `text` of a packet that is only a TCP acknowledgement. */
export const ackText = 'ACK';

/** A chunk of a pcap file. `next` is the value with which to request the following one, and is null after the last. */
export interface PcapChunk {
  readonly base64: string;
  readonly next: number | null;
}

/** The stored record of a finished capture of the app. */
export const storedCapture = v.object({
  lab: v.string(),
  at: v.number(),
  /** E.g. `on node-1: not arp`. */
  place: v.string(),
  packets: v.number(),
  bytes: v.number(),
  hasFailed: v.boolean(),
  /** Why it has ended by itself, and what is missing. Can be empty. */
  notes: v.string(),
});
export type StoredCapture = v.InferOutput<typeof storedCapture>;
