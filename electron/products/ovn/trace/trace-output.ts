import { LabError } from '../../../../shared/errors.ts';

/** A logical flow that a traced packet has matched. */
export interface MatchedFlow {
  /** The pipeline stage, e.g. `ls_out_acl_eval`. */
  readonly stage: string;
  readonly priority: number;
  /** The flow's match expression. Empty if no flow of this stage matched, which drops the packet. */
  readonly match: string;
  /** The flow's actions, one per line. */
  readonly actions: string;
}

/** A packet's traversal of one switch or router (a datapath), from the ingress pipeline on. */
export interface DatapathTraversal {
  readonly inPort: string;
  readonly flows: readonly MatchedFlow[];
  /** The ports whose egress pipeline the packet has entered: several if it is flooded. */
  readonly egressPipelinePorts: readonly string[];
  /** The ports by which the packet has left. */
  readonly outputPorts: readonly string[];
  /** The distributed gateway port to whose chassis the packet was sent. */
  readonly gatewayPort: string | null;
}

/** Matches the actions that replace the packet with another one: an ARP request, an error, or the reply to a ping. */
const replacementPattern =
  /^(?:(?:arp|nd_ns|icmp[46](?:_error)?|tcp_reset|reject) \{|icmp4\.type = 0;|icmp6\.type = 129;)/;

/**
 * Parses the output of `ovn-trace --detailed --no-friendly-names` (OVN 23.03 and 25.03). A line
 * `ingress(dp="…", inport="vm1")` starts a traversal. Each matched flow follows on one line, and then its actions, each
 * on a line that ends in `;`. Parsing stops where the packet is replaced by another one, although ovn-trace goes on to
 * trace the new packet.
 * @throws LabError 'source/unreadable' if the packet has not entered any switch
 */
export function parseOvnTrace(output: string): readonly DatapathTraversal[] {
  const traversals: MutableTraversal[] = [];
  for (const line of output.split('\n').map((rawLine) => rawLine.trim())) {
    const traversal = traversals.at(-1);
    const [, inPort] = /^ingress\(dp="[^"]*", inport="(.*)"\)$/.exec(line) ?? [];
    if (inPort !== undefined)
      traversals.push({ inPort, flows: [], egressPipelinePorts: [], outputPorts: [], gatewayPort: null });
    else if (traversal !== undefined) {
      const isAction = addLine(traversal, line);
      if (isAction && replacementPattern.test(line)) break;
    }
  }
  if (traversals.length === 0)
    throw new LabError('source/unreadable', 'ovn-trace did not follow the packet.', {
      detail: output,
      fix: 'The Southbound may not have this port yet. Check that ovn-northd runs.',
    });
  return traversals;
}

type MutableTraversal = { -readonly [K in keyof DatapathTraversal]: DatapathTraversal[K] };

/**
 * Adds a line to a traversal, if it is the start of an egress pipeline, an output, a redirect to a gateway, a matched
 * flow, or an action of the last flow.
 * @returns whether it was an action
 */
function addLine(traversal: MutableTraversal, line: string): boolean {
  const [, egressPort] = /^egress\(dp=.*, outport="(.*)"\)$/.exec(line) ?? [];
  const [, outputPort] = /^\/\* output to "(.*)", type "\w*" \*\/$/.exec(line) ?? [];
  const [, gatewayPort] = /^\/\* Replacing type "chassisredirect" .* distributed port "(.*)"\. \*\/$/.exec(line) ?? [];
  const flow = parseFlowLine(line);
  const lastFlow = traversal.flows.at(-1);
  if (egressPort !== undefined) traversal.egressPipelinePorts = [...traversal.egressPipelinePorts, egressPort];
  else if (outputPort !== undefined) traversal.outputPorts = [...traversal.outputPorts, outputPort];
  else if (gatewayPort !== undefined) traversal.gatewayPort = gatewayPort;
  else if (flow !== null) traversal.flows = [...traversal.flows, flow];
  else if (lastFlow !== undefined && line.endsWith(';')) {
    traversal.flows = traversal.flows.with(-1, { ...lastFlow, actions: `${lastFlow.actions}${line}\n` });
    // An action can name the gateway too: `cr-PORT` is the chassis-redirect port, which sends the packet to the
    // chassis of the gateway PORT.
    traversal.gatewayPort = /^outport = "cr-(.*)";$/.exec(line)?.[1] ?? traversal.gatewayPort;
    return true;
  }
  return false;
}

/**
 * Parses how a router's own reply to a ping passes through that router. The reply passes the routes and policies like
 * any packet. In the output, the reply's trace comes after the action that sets the ICMP type to "echo reply". It has
 * no `ingress` line, so this function adds one.
 */
export function parseRouterReply(output: string, inPort: string): DatapathTraversal | undefined {
  const replyOutput = output.split(/^ *icmp(?:4\.type = 0|6\.type = 129);$/m).at(-1) ?? '';
  return parseOvnTrace(`ingress(dp="", inport="${inPort}")\n${replyOutput}`)[0];
}

/** A logical flow that ovn-trace could not parse, and has ignored. */
export interface UnparsedFlow {
  readonly match: string;
  readonly error: string;
}

/** Parses the warnings that ovn-trace prints as it loads the flows of all switches and routers. */
export const parseUnparsedFlows = (output: string): readonly UnparsedFlow[] =>
  [...output.matchAll(/\|ovntrace\|WARN\|(.*): parsing expression failed \((.*)\)$/gm)].map(
    ([, match = '', error = '']) => ({ match, error }),
  );

/** Parses a line such as `8. ls_in_acl (northd.c:6500): ip4, priority 1001, uuid 3f2a`, or `8. ls_in_acl: no match`. */
function parseFlowLine(line: string): MatchedFlow | null {
  const [, stage, match = '', priority = '0'] =
    /^\d+\. (\w+) \([^)]*\): (.*), priority (\d+), uuid [\da-f]+$/.exec(line) ??
    /^\d+\. (\w+): no match/.exec(line) ??
    [];
  return stage === undefined ? null : { stage, priority: Number(priority), match, actions: '' };
}
