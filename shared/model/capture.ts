import * as v from 'valibot';

/** The limits of a packet capture. */
export const captureLimits = {
  seconds: { default: 600, max: 86_400 },
  bytes: { usual: 100e6, min: 1000, max: 1e12 },
  /** A capture in the app holds its packets in memory, so it has lower limits. */
  kept: { bytes: 50e6, packets: 200_000 },
  /** The Results screen stores the packets of only this many captures, the newest ones. */
  files: 5,
  /** The most interfaces that one capture listens on. Each needs its own tcpdump. */
  maxInterfaces: 32,
} as const;

const numberBetween = (min: number, max: number) => v.pipe(v.number(), v.minValue(min), v.maxValue(max));

export const captureInput = {
  /** The nodes to capture on. Empty for all running nodes. */
  nodes: v.pipe(v.array(v.string()), v.maxLength(1000)),
  /** Whether to capture only what these nodes send to each other. */
  link: v.optional(v.boolean()),
  /** The role of the network to capture on, e.g. `mgmt`. Default: all networks of the lab. */
  network: v.optional(v.string()),
  /** A filter expression, as in pcap-filter(7). */
  filter: v.optional(v.string()),
  seconds: v.optional(numberBetween(1, captureLimits.seconds.max)),
  /** The maximum size of the pcap file. */
  bytes: v.optional(numberBetween(captureLimits.bytes.min, captureLimits.bytes.max)),
  packets: v.optional(v.pipe(numberBetween(1, Number.MAX_SAFE_INTEGER), v.integer())),
};

export type CaptureRequest = v.InferOutput<v.ObjectSchema<typeof captureInput, undefined>>;

/** A packet in a list. `quorate capture --json` prints it. */
export interface PacketRow {
  /** The packet's number, counted from 1, as Wireshark shows it for the saved file. */
  readonly number: number;
  /** Microseconds since 1970, by the clock of the engine. */
  readonly micros: number;
  /** The role of its network, e.g. `mgmt`. */
  readonly network: string;
  /** The sender: the name of a node, or else an address. The same goes for the receiver. */
  readonly from: string;
  readonly to: string;
  /** The recipe's name for the packet's port, or else e.g. `TCP 8080` or `ARP`. */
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
  /** The reason in whole sentences. */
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
  /** Why the capture has ended. Null while it runs. */
  readonly end: CaptureEnd | null;
  readonly packets: number;
  /** The size of the pcap file. */
  readonly bytes: number;
  /** The time of the first packet, as in `PacketRow.micros`. */
  readonly firstMicros: number | null;
  /** Sentences about what has happened to individual nodes during the capture. */
  readonly notes: readonly string[];
  /** Sorted by size, largest first. */
  readonly conversations: readonly CaptureConversation[];
  /** The services whose messages were decoded, in the order of the recipe. */
  readonly decoded: readonly string[];
  /** Grows whenever something has changed. */
  readonly revision: number;
}

/** The state of a lab's capture, as the topic `capture` sends it. */
export interface CaptureState {
  /** While a new capture is being started, a text that says what it is waiting for. Otherwise null. */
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

/** Consecutive routine messages, folded into one row. */
export interface FoldRow {
  readonly type: 'fold';
  readonly micros: number;
  readonly untilMicros: number;
  readonly count: number;
  /** The parties that sent or received these messages. */
  readonly participants: readonly string[];
}

/** The sequence diagram of one service's messages. */
export interface SequenceDiagram {
  /** The senders and receivers, sorted by name. Each is a column. */
  readonly parties: readonly string[];
  readonly rows: readonly (MessageRow | FoldRow)[];
  /** The number of earlier rows that are not included in `rows`. */
  readonly earlier: number;
}

/** The `text` of a packet that is only a TCP acknowledgement. */
export const ackText = 'ACK';

/**
 * A chunk of a pcap file. `nextCursor` is the value with which to request the following one, and is null after the
 * last.
 */
export interface PcapChunk {
  readonly base64: string;
  readonly nextCursor: number | null;
}

/** The stored record of a finished capture of the app. */
export const storedCapture = v.object({
  lab: v.string(),
  at: v.number(),
  /** Where the capture listened, and its filter, e.g. `on node-1: not arp`. */
  place: v.string(),
  packets: v.number(),
  bytes: v.number(),
  hasFailed: v.boolean(),
  /** Why it has ended, unless the user stopped it, and which packets are missing. Can be empty. */
  notes: v.string(),
});
export type StoredCapture = v.InferOutput<typeof storedCapture>;
