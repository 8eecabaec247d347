import type { Millis } from './common.ts';

/**
 * The path of the first packet of a connection, as `ovn-trace` simulates it, combined with the state of the ports and
 * nodes on that path.
 */
export interface Trace {
  /** The name of the logical port that sends the packet. */
  readonly from: string;
  /** The destination as it was requested. */
  readonly to: string;
  /** The source and destination IP addresses of the packet as it is sent. */
  readonly source: string;
  readonly destination: string;
  readonly protocol: 'icmp' | 'tcp' | 'udp';
  readonly port: number | null;
  /** True if only the rules were evaluated, as if all ports were bound and all nodes were running. */
  readonly onlyRules: boolean;
  /** Whether the packet arrives, regardless of its reply. False if that is not known. */
  readonly delivered: boolean;
  /** The overall result. For a ping or TCP, it includes the reply. */
  readonly verdict: 'works' | 'fails' | 'unknown';
  /** A summary without a full stop, e.g. `Delivered to db-1`, `Dropped at db`. */
  readonly headline: string;
  /** The packet's path, starting with the port that sends it. */
  readonly hops: readonly Hop[];
  /**
   * The reply's path, starting with the port that replies. Empty unless the packet is delivered to one other port, or
   * to a router.
   */
  readonly answer: readonly Hop[];
  /**
   * The `ovn-trace` command as a user would type it in `node`, and its output. Null if the packet would not even be
   * sent.
   */
  readonly simulation: { readonly command: string; readonly node: string; readonly output: string } | null;
  readonly at: Millis;
  /** The result of also sending a real packet. Null if the packet was only simulated. */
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
   * At most one hop is `dropped` or `unknown`, and the hops after it are `unreached`. `unknown` means that the outcome
   * depends on something that a trace cannot see.
   */
  readonly state: 'passed' | 'dropped' | 'unknown' | 'unreached';
  /**
   * What happens at this hop, or would happen if it were reached. Without a full stop, e.g.
   * `ACL db-default drops the packet`.
   */
  readonly text: string;
  /** The pipeline stage of the logical flow that decided the outcome, e.g. `ls_out_acl_eval`. */
  readonly stage: string | null;
  /** Ids of the ACLs, routes, policies, NAT rules and load balancers that matched here. */
  readonly matched: readonly string[];
  /** The rules of this switch or router that `ovn-trace` could not parse. Missing if there are none. */
  readonly unparsed?: readonly UnparsedRule[];
}

/** An ACL or policy whose match `ovn-trace` could not parse. */
export interface UnparsedRule {
  readonly id: string;
  /** A sentence that describes the parse error. */
  readonly text: string;
}

/** What became of a real packet. */
export interface SentPacket {
  /** Null if the packet could not be sent, or Quorate had no port at which to watch for it. */
  readonly arrived: boolean | null;
  /**
   * Whether the real packet's fate agrees with the trace, apart from the backend that a load balancer picks. Null if
   * either result is unknown.
   */
  readonly agrees: boolean | null;
  /** The outcome, described in whole sentences. */
  readonly text: string;
}
