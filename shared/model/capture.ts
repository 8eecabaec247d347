import * as v from 'valibot';

/** The limits of a capture: the default, and the most that can be asked for. */
export const captureLimits = {
  seconds: { usual: 600, most: 86_400 },
  bytes: { usual: 100e6, least: 1000, most: 1e12 },
  /** The app keeps its packets in memory. */
  kept: { bytes: 50e6, packets: 200_000 },
  /** Results keeps the packets of this many captures, the newest. */
  files: 5,
  /** Each interface has its own tcpdump. */
  interfaces: 32,
} as const;

const within = (least: number, most: number) => v.pipe(v.number(), v.minValue(least), v.maxValue(most));

export const captureInput = {
  /** Empty for all nodes that run. */
  nodes: v.pipe(v.array(v.string()), v.maxLength(1000)),
  /** Only what these nodes send to each other. */
  link: v.optional(v.boolean()),
  /** `NetworkView.role`. Default: all networks of the lab. */
  network: v.optional(v.string()),
  /** As in pcap-filter(7). */
  filter: v.optional(v.string()),
  seconds: v.optional(within(1, captureLimits.seconds.most)),
  /** Size of the file. */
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
  /** Of the whole frame. */
  readonly bytes: number;
  /** What it contains. */
  readonly text: string;
}

/** What one side has sent to another. */
export interface Conversation extends Pick<PacketRow, 'from' | 'to' | 'service'> {
  readonly encrypted: boolean;
  readonly packets: number;
  readonly bytes: number;
}

/** Why a capture has ended. */
export interface CaptureEnd {
  /** `limit`: of time, size or packets. `stopped`: by the user. `gone`: no node is left to listen on. */
  readonly reason: 'limit' | 'stopped' | 'gone' | 'failed';
  /** Whole sentences. */
  readonly text: string;
  /** Packets that are missing because they were not read in time. Null if a tcpdump ended without saying it. */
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
  readonly conversations: readonly Conversation[];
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
export interface Message {
  /** The protocol's own name for it, e.g. `vote_request`. */
  readonly name: string;
  /** What it says, e.g. `pre-vote, term 8`. Can be empty. */
  readonly text: string;
  /** `routine` is sent all the time, and folded. `election` stands out. */
  readonly kind: 'routine' | 'election' | 'other';
  /** What the sender must be to send it, e.g. `leader, term 9`. */
  readonly role?: {
    readonly text: string;
    readonly glyph: 'leader' | 'candidate' | 'voter';
    /** Never falls for one sender. A message with a lower one was held back, and tells nothing new. */
    readonly order: number;
  };
}

/** An arrow of a sequence diagram. Only a `role` that is new for its sender is set. */
export interface MessageRow extends Message, Pick<PacketRow, 'micros' | 'from' | 'to'> {
  readonly type: 'message';
  /** `PacketRow.number` of its end. */
  readonly packet: number;
  /** `lost`: it was sent into a known cut. `resent`: TCP has sent it again, for another reason. */
  readonly fate: 'lost' | 'resent' | null;
  /** When the receiver acknowledged it. Null if that was not captured. */
  readonly ackedMicros: number | null;
}

/** Routine messages that follow each other. */
export interface FoldRow {
  readonly type: 'fold';
  readonly micros: number;
  readonly untilMicros: number;
  readonly count: number;
  /** Who sent or received them. */
  readonly among: readonly string[];
}

/** The messages of one service. */
export interface Sequence {
  /** The columns, sorted by name. */
  readonly parties: readonly string[];
  readonly rows: readonly (MessageRow | FoldRow)[];
  /** The number of rows before the first one. */
  readonly earlier: number;
}

/** The whole text of a packet that only acknowledges. */
export const ackText = 'ACK';

/** A part of a pcap file. `next` asks for the following one, and is null after the last. */
export interface FilePart {
  readonly base64: string;
  readonly next: number | null;
}

/** A capture of the app that has ended. */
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
