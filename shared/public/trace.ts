import type { Millis } from './common.ts';

/**
 * The path of the first packet of a connection, as `ovn-trace` simulates it, combined with the state of the ports and
 * nodes on that path.
 */
export interface Trace {
  /** Name of the port. */
  readonly from: string;
  /** The destination as it was requested. */
  readonly to: string;
  /** The IP addresses of the packet as it is sent. */
  readonly source: string;
  readonly destination: string;
  readonly protocol: 'icmp' | 'tcp' | 'udp';
  readonly port: number | null;
  /** True if only the rules were evaluated, as if all ports were bound and all nodes ran. */
  readonly onlyRules: boolean;
  /** Whether the packet arrives, whatever becomes of its reply. False if that is not known. */
  readonly delivered: boolean;
  /** The result for the packet and, for a ping or TCP, its reply. */
  readonly verdict: 'works' | 'fails' | 'unknown';
  /** Without a full stop, e.g. `Delivered to db-1`, `Dropped at db`. */
  readonly headline: string;
  /** In the order of the packet. The first one is the port that sends it. */
  readonly hops: readonly Hop[];
  /**
   * The path of the reply, from the port that sends it. Empty unless the packet is delivered to one other port, or to a
   * router.
   */
  readonly answer: readonly Hop[];
  /**
   * The command as a user would type it in `node`, and all that it printed. Null if the packet would not even be sent.
   */
  readonly simulation: { readonly command: string; readonly node: string; readonly output: string } | null;
  readonly at: Millis;
  /** Null unless it was sent for real. */
  readonly sent: SentPacket | null;
}

/** A port, switch or router on the path of a packet. */
export interface Hop {
  readonly kind: 'port' | 'switch' | 'router';
  /** The id of the port, switch or router. */
  readonly id: string;
  readonly name: string;
  /** The node of a bound port, or the gateway chassis on which a router handles the packet. */
  readonly node: string | null;
  /** For a switch or router: names of the ports by which the packet enters and leaves. */
  readonly inPort: string | null;
  readonly outPort: string | null;
  /**
   * At most one hop is `dropped` or `unknown`. `unknown` means that the outcome there depends on something that a trace
   * cannot see. The hops after such a hop are `unreached`, and their text says what they would do.
   */
  readonly state: 'passed' | 'dropped' | 'unknown' | 'unreached';
  /** What happens here, without a full stop, e.g. `ACL db-default drops the packet`. */
  readonly text: string;
  /** The stage of the logical flow that decided it, e.g. `ls_out_acl_eval`. */
  readonly stage: string | null;
  /** Ids of the ACLs, routes, policies, NAT rules and load balancers that matched here. */
  readonly matched: readonly string[];
  /** Only set if the switch or router has such ACLs or policies. */
  readonly unparsed?: readonly UnparsedRule[];
}

/** An ACL or policy whose match `ovn-trace` could not parse. */
export interface UnparsedRule {
  readonly id: string;
  /** A whole sentence, with the error. */
  readonly text: string;
}

/** What became of a real packet. */
export interface SentPacket {
  /** Null if it could not be sent, or there was nowhere to wait for it. */
  readonly arrived: boolean | null;
  /**
   * Whether the real packet's fate agrees with the trace, apart from the backend that a load balancer picks. Null if
   * either result is unknown.
   */
  readonly agrees: boolean | null;
  /** Whole sentences. */
  readonly text: string;
}
