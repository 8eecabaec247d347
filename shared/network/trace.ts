import * as v from 'valibot';
import type { Millis } from '../model/observed.ts';

/** The input of a trace: which packet to follow through the logical network. */
export const traceInput = {
  /** The sender: the name or an IP address of a switch port, or an address outside the logical network. */
  from: v.pipe(v.string(), v.minLength(1), v.maxLength(1000)),
  /** The destination: the name of a switch port or router port, or any IP address, e.g. that of a load balancer. */
  to: v.pipe(v.string(), v.minLength(1), v.maxLength(1000)),
  protocol: v.picklist(['icmp', 'tcp', 'udp']),
  /** The TCP or UDP port of the destination. Not for ICMP. */
  port: v.optional(v.pipe(v.number(), v.integer(), v.minValue(1), v.maxValue(65_535))),
  /** The IP address to send from, for a sender that has none. */
  source: v.optional(v.pipe(v.string(), v.maxLength(100))),
  /** Only evaluate the rules, as if all ports were bound and all nodes were running. */
  rules: v.optional(v.boolean()),
  /** Also send a real packet. */
  send: v.optional(v.boolean()),
};

export type TraceInput = v.InferOutput<v.StrictObjectSchema<typeof traceInput, undefined>>;

/**
 * The path of the first packet of a connection, as `ovn-trace` simulates it, combined with the state of the ports and
 * nodes on that path.
 */
export interface PacketTrace {
  /** The name of the logical port that sends the packet. */
  readonly from: string;
  /** The destination as the user gave it. */
  readonly to: string;
  /** The IP addresses of the packet as it is sent. */
  readonly source: string;
  readonly destination: string;
  readonly protocol: TraceInput['protocol'];
  readonly port: number | null;
  /** True if only the rules were evaluated, as if all ports were bound and all nodes were running. */
  readonly onlyRules: boolean;
  /** Whether the packet arrives, whatever becomes of its reply. False if that is not known. */
  readonly delivered: boolean;
  /** The result for the packet and, for a ping or TCP, its reply. */
  readonly verdict: 'works' | 'fails' | 'unknown';
  /** The result in words, without a full stop, e.g. `Delivered to db-1`, `Dropped at db`. */
  readonly headline: string;
  /** The path of the packet. The first hop is the port that sends it. */
  readonly hops: readonly TraceHop[];
  /** The path of the reply. Empty unless the packet is delivered to one other port, or to a router. */
  readonly answer: readonly TraceHop[];
  /**
   * The `ovn-trace` command as a user would type it in `node`, and its output. Null if the packet would not even be
   * sent.
   */
  readonly simulation: { readonly command: string; readonly node: string; readonly output: string } | null;
  /** Whether a trace with `onlyRules` might get further, e.g. because this trace ended at a port that is not bound. */
  readonly rulesMayDiffer: boolean;
  readonly at: Millis;
  /** What became of the real packet. Null if none was requested. */
  readonly sent: SentPacket | null;
}

export interface TraceHop {
  readonly kind: 'port' | 'switch' | 'router';
  /** The id of the port, switch or router. */
  readonly id: string;
  readonly name: string;
  /** The node of a bound port, or the gateway chassis on which a router handles the packet. */
  readonly node: string | null;
  /** For a switch or router: the names of the ports by which the packet enters and leaves. */
  readonly inPort: string | null;
  readonly outPort: string | null;
  /**
   * At most one hop is `dropped` or `unknown`. `unknown` means that the outcome depends on something that a trace
   * cannot see. The hops after that one are `unreached`, and their text says what they would do.
   */
  readonly state: 'passed' | 'dropped' | 'unknown' | 'unreached';
  /** What happens here, without a full stop, e.g. `ACL db-default drops the packet`. */
  readonly text: string;
  /** The pipeline stage of the logical flow that decided the packet's fate here, e.g. `ls_out_acl_eval`. */
  readonly stage: string | null;
  /** Ids of the ACLs, routes, policies, NAT rules and load balancers that matched here. */
  readonly matched: readonly string[];
  /** The rules of this switch or router that could not be parsed. Missing if there are none. */
  readonly unparsed?: readonly UnparsedRule[];
}

/** An ACL or policy whose match `ovn-trace` could not parse. */
export interface UnparsedRule {
  readonly id: string;
  /** A whole sentence, with the error. */
  readonly text: string;
}

/** Returns the hop at which a packet is dropped, or cannot be followed. */
export const findStoppingHop = (hops: readonly TraceHop[]): TraceHop | undefined =>
  hops.find(({ state }) => state === 'dropped' || state === 'unknown');

/** Lists the errors of the unparsed rules on a packet's path, without duplicates. */
export const listTraceWarnings = (hops: readonly TraceHop[]): readonly string[] => [
  ...new Set(hops.flatMap(({ unparsed = [] }) => unparsed.map(({ text }) => text))),
];

/** What became of a real packet. */
export interface SentPacket {
  /** Null if the packet could not be sent, or there was nowhere to wait for it. */
  readonly arrived: boolean | null;
  /**
   * Whether the outcome matches the trace, apart from the backend that a load balancer picks. Null if the trace or the
   * real packet was inconclusive.
   */
  readonly agrees: boolean | null;
  /** The outcome, in whole sentences. */
  readonly text: string;
}
