import { isDeepStrictEqual } from 'node:util';
import { formatShellLine } from '../../../../shared/text/shell-line.ts';
import { LabError } from '../../../../shared/errors.ts';
import type { LabView } from '../../../../shared/model/lab.ts';
import {
  getRowTitle,
  type LogicalFlows,
  type LogicalNetwork,
  type LogicalFlow,
} from '../../../../shared/network/network.ts';
import type { TraceHop, SentPacket, PacketTrace, TraceInput } from '../../../../shared/network/trace.ts';
import type { Engine } from '../../../engines/engine.ts';
import type { FoundResources, FoundNode } from '../../../engines/found-resources.ts';
import { createOutOfMemoryError } from '../../../engines/nodes/out-of-memory.ts';
import { predictReplyProbe } from './reply.ts';
import { needsMacResolution } from './explain-traversal.ts';
import { tracePacketAndReply, type PacketTraceResult } from './trace-packet-and-reply.ts';
import { listCapturePoints } from './capture-points.ts';
import { buildTraceProbe, type TraceProbe } from './probe.ts';
import { sendPacket, type PacketArrival } from './send-packet.ts';
import { describeSizeLimit } from './chassis.ts';
import { describeUnsentPacket, describeSentPacket } from './sent-packet.ts';
import { buildInitialTraceArgs, type OvnTrace } from './simulate.ts';
import { findLabRecipe, type Catalogue } from '../../../core/recipes/catalogue.ts';
import { findDoubtBeyondOvn } from './beyond-ovn.ts';

/** The timeouts for observing the databases, and for a program that reads the whole Southbound. */
const timeoutsMs = { observe: 10_000, command: 60_000 };

/** How to observe a lab before using its state. */
interface ObserveOptions {
  /** Also waits for the lab's warnings. */
  readonly waitsForWarnings?: true;
  /** Closes the observers as soon as they have delivered one view, unless somebody else watches the lab. */
  readonly isLastView?: true;
}

/** The operations on labs that this module needs. */
interface ObservedLabs {
  inspect(
    lab: string,
    observeOptions: ObserveOptions & { readonly timeoutMs: number; readonly measuresUsage: false },
  ): Promise<LabView>;
  /** Returns the lab's logical network, or null unless the lab is being observed. */
  getLogicalNetwork(lab: string): LogicalNetwork | null;
  requireResources(lab: string): Promise<FoundResources>;
}

interface NetworksDependencies {
  readonly engine: Pick<Engine, 'exec' | 'attach'>;
  readonly labs: ObservedLabs;
  readonly recipes: Catalogue;
}

/** The state of a lab at the moment of a request. */
interface LabState {
  readonly view: LabView;
  readonly network: LogicalNetwork;
  readonly runningNodes: readonly FoundNode[];
}

/**
 * Serves the requests about the logical network of an OVN lab: its switches and routers, their logical flows, and
 * packet traces.
 */
export class Networks {
  constructor(private readonly dependencies: NetworksDependencies) {}

  /**
   * Returns the logical network of a lab.
   * @throws LabError 'input/invalid' if the lab has no logical network, 'source/silent' if no server of the Northbound
   *   responds
   */
  async inspect(lab: string): Promise<LogicalNetwork> {
    return (await this.#observe(lab)).network;
  }

  /** Lists the logical flows of the switch or router with this UUID. */
  async listFlows(lab: string, id: string, signal: AbortSignal): Promise<LogicalFlows> {
    const labState = await this.#observe(lab);
    if (![...labState.network.switches, ...labState.network.routers].some((one) => one.id === id))
      throw new LabError('input/unknown', 'This switch or router does not exist any more.', { field: 'id' });
    const { command, node, stdout } = await this.#querySouthbound(labState, 'ovn-sbctl', ['lflow-list', id], signal);
    return { command, node, flows: parseLogicalFlows(stdout) };
  }

  /**
   * Traces a packet with ovn-trace. A *probe* is the packet to trace, with its sending port and next hop.
   * - By default, the trace also takes the state of ports, nodes and tunnels into account.
   * - With `input.rules`, it evaluates only the logical rules, as if all ports were bound and all nodes were running.
   * - With `input.send`, it also sends a real packet, and compares the two results.
   */
  async trace(lab: string, input: TraceInput, signal: AbortSignal): Promise<PacketTrace> {
    const onlyRules = input.rules === true;
    if (onlyRules && input.send === true)
      throw new LabError('input/invalid', 'A trace of only the rules cannot send a real packet.', { field: 'rules' });
    // A trace of only the rules does not depend on the lab's health, so the observers can close at once. That saves
    // work: a large Southbound is unresponsive while ovn-trace reads it, and open observers would then load the whole
    // database again from another server.
    const labState = await this.#observe(lab, onlyRules ? { isLastView: true } : { waitsForWarnings: true });
    const { host } = labState.view.workloads?.uplink ?? {};
    const resolveHost = (end: string) => (end === host?.node ? host.address : end);
    const probe = buildTraceProbe(labState.network, {
      ...input,
      from: resolveHost(input.from),
      to: resolveHost(input.to),
    });
    let { traversals, ...simulatedTrace } = await this.#tracePacket(labState, probe, onlyRules, signal);
    let sent: SentPacket | null = null;
    if (input.send === true) {
      const arrival = await this.#sendRealPacket(labState, probe, simulatedTrace.hops, signal);
      // A *traversal* is the packet's passage through one switch or router. If one ended because a router lacked a MAC
      // address, trace again: the real packet has made that router learn the address by ARP.
      if (traversals.some(needsMacResolution))
        ({ traversals, ...simulatedTrace } = await this.#tracePacket(labState, probe, onlyRules, signal));
      sent =
        typeof arrival === 'object' && 'unsentReason' in arrival
          ? describeUnsentPacket(arrival.unsentReason)
          : describeSentPacket(labState.network, simulatedTrace.hops, probe, arrival);
    }
    // The traced packet and the real one are small, and so say nothing about the rest of a connection.
    const sizeLimit = describeSizeLimit(labState.network, onlyRules ? [] : labState.view.tunnels, simulatedTrace.hops);
    if (sizeLimit !== null && simulatedTrace.verdict === 'works') {
      const headline = `${simulatedTrace.headline} if it is small: ${sizeLimit}`;
      simulatedTrace = { ...simulatedTrace, verdict: 'unknown', headline };
      if (sent?.arrived === true) sent = { ...sent, text: `${sent.text} It was a small one.` };
    }
    const doubt = findDoubtBeyondOvn(labState, probe, simulatedTrace.hops, onlyRules);
    if (doubt !== null && simulatedTrace.verdict === 'works')
      simulatedTrace = { ...simulatedTrace, verdict: 'unknown', headline: `${simulatedTrace.headline}, but ${doubt}` };
    const { protocol, port, source, destination } = probe;
    return {
      from: probe.sender.port.name,
      to: input.to,
      source,
      destination,
      protocol,
      port,
      onlyRules,
      ...simulatedTrace,
      at: Date.now(),
      sent,
    };
  }

  /** Reads the current state of a lab. Throws the errors that {@link inspect} lists. */
  async #observe(lab: string, observeOptions: ObserveOptions = {}): Promise<LabState> {
    const { labs, recipes } = this.dependencies;
    const view = await labs.inspect(lab, { timeoutMs: timeoutsMs.observe, measuresUsage: false, ...observeOptions });
    if (findLabRecipe(recipes, view.request)?.info.hasNetwork !== true)
      throw new LabError('input/invalid', `${lab} has no logical network. Only labs with OVN have one.`, {
        field: 'lab',
      });
    const network = labs.getLogicalNetwork(lab);
    const hasNorthboundEverResponded = view.logical.nb.observedAt !== null;
    if (network === null || !hasNorthboundEverResponded)
      throw new LabError('source/silent', `No server of the Northbound of ${lab} responds.`, {
        fix: 'Repair the lab first.',
      });
    return {
      view,
      network,
      runningNodes: (await labs.requireResources(lab)).nodes.filter(({ state }) => state === 'running'),
    };
  }

  /**
   * Traces a packet and its reply. ovn-trace spends most of its time reading all flows, so a second node traces the
   * likely reply in parallel. If the trace later needs to run ovn-trace with the same arguments, it uses the result of
   * that speculative run. Otherwise the speculative run is aborted.
   */
  async #tracePacket(
    labState: LabState,
    probe: TraceProbe,
    onlyRules: boolean,
    signal: AbortSignal,
  ): Promise<PacketTraceResult> {
    const runOvnTrace = async (argv: readonly string[], abortSignal: AbortSignal, node?: string) => {
      const { stdout, stderr, ...invocation } = await this.#querySouthbound(
        labState,
        'ovn-trace',
        argv,
        abortSignal,
        node,
      );
      return { ...invocation, output: stderr + stdout };
    };
    const likelyReply = predictReplyProbe(labState.network, probe);
    const secondNode = findSecondServer(labState);
    const speculationAbort = new AbortController();
    const replyArgs = likelyReply === null ? null : buildInitialTraceArgs(likelyReply);
    // If the speculative run fails, the first server is used instead, and reports its own error.
    const speculativeRun =
      replyArgs !== null && secondNode !== undefined
        ? runOvnTrace(replyArgs, AbortSignal.any([signal, speculationAbort.signal]), secondNode).catch(() => null)
        : null;
    const ovnTrace: OvnTrace = async (argv) => {
      const isPredictedRun = isDeepStrictEqual(argv, replyArgs);
      const speculativeResult = isPredictedRun ? await speculativeRun : null;
      return speculativeResult ?? runOvnTrace(argv, signal);
    };
    try {
      const tunnelsToCheck = onlyRules ? null : labState.view.tunnels;
      return await tracePacketAndReply(labState.network, tunnelsToCheck, probe, ovnTrace);
    } finally {
      speculationAbort.abort();
      await speculativeRun;
    }
  }

  /** Sends a real packet from the sender's node. Returns where it arrived, or the reason why it cannot be sent. */
  async #sendRealPacket(
    labState: LabState,
    probe: TraceProbe,
    hops: readonly TraceHop[],
    signal: AbortSignal,
  ): Promise<PacketArrival | { unsentReason: string }> {
    const { boundTo, type } = probe.sender.port;
    const name = getRowTitle(probe.sender.port);
    const { host } = labState.view.workloads?.uplink ?? {};
    const senderHost = type === 'localnet' && probe.source === host?.address ? host : null;
    if (type === 'localnet' && senderHost === null) return { unsentReason: 'the packet comes from outside the lab' };
    const from = labState.runningNodes.find(({ node }) => node === (senderHost ?? boundTo)?.node);
    if (from === undefined)
      return { unsentReason: senderHost ? `${senderHost.node} is not running` : `${name} is not on a running node` };
    // A real frame needs the true MAC address of its next hop. For a host that OVN does not know, the probe has only a
    // guess.
    if ('missingReason' in probe.nextHop)
      return { unsentReason: `${name} would not find the MAC address of the next hop` };
    if (probe.nextHop.isGuessed) return { unsentReason: `the MAC address of ${probe.destination} is not known` };
    const capturePoints = listCapturePoints(labState.network, probe, hops, labState.runningNodes);
    const packet = {
      probe,
      nextMac: probe.nextHop.mac,
      from,
      ...(senderHost && { via: { address: senderHost.address } }),
    };
    return sendPacket(this.dependencies.engine, packet, capturePoints, signal);
  }

  /**
   * Runs one of OVN's programs against a Southbound server, which need not be the leader. By default, that is the
   * server from which the logical network is read.
   */
  async #querySouthbound(
    { network, runningNodes }: LabState,
    program: string,
    args: readonly string[],
    signal: AbortSignal,
    node = network.southbound.node,
  ) {
    const { answers, socket } = network.southbound;
    const serverNode = runningNodes.find((one) => one.node === node);
    if (!answers || serverNode === undefined)
      throw new LabError('source/silent', 'The Southbound does not respond, or has no quorum.', {
        fix: 'Repair the lab first.',
      });
    const argv = [program, `--db=unix:${socket}`, '--no-leader-only', ...args];
    const timeoutMs = timeoutsMs.command * (serverNode.timeoutFactor ?? 1);
    const { exitCode, stdout, stderr, timedOut, outOfMemory } = await this.dependencies.engine.exec(
      serverNode.id,
      argv,
      {
        timeoutMs,
        signal,
      },
    );
    if (timedOut)
      throw new LabError(
        'command/timeout',
        `${program} on ${serverNode.node} did not finish within ${timeoutMs / 1000} s.`,
      );
    if (outOfMemory) throw createOutOfMemoryError(program, serverNode, exitCode, stderr);
    if (exitCode !== 0)
      throw new LabError('command/failed', `${program} on ${serverNode.node} ended with exit code ${exitCode}.`, {
        detail: stderr,
      });
    return { command: formatShellLine(argv), node: serverNode.node, stdout, stderr };
  }
}

/**
 * Finds a second Southbound server that is as up to date as the one from which the network is read: their Raft logs
 * have the same last index.
 */
function findSecondServer({ view, network }: LabState): string | undefined {
  const servers = view.databases.find(({ id }) => id === 'sb')?.replicas.filter((one) => one.answers && one.connected);
  const firstServer = servers?.find(({ node }) => node === network.southbound.node);
  return servers?.find((one) => one !== firstServer && one.index !== null && one.index === firstServer?.index)?.node;
}

/**
 * Parses the output of `ovn-sbctl lflow-list`, e.g. `Datapath: "ls0" (f3217ed9-…) Pipeline: ingress` and then
 * `table=12(ls_out_apply_port_sec), priority=0, match=(1), action=(output;)`.
 */
function parseLogicalFlows(output: string): readonly LogicalFlow[] {
  let pipeline: LogicalFlow['pipeline'] = 'ingress';
  // The match of an ACL can have several lines.
  return output.split(/\n(?= {2}table=|Datapath: )/).flatMap((entry) => {
    if (entry.startsWith('Datapath: ')) pipeline = entry.trimEnd().endsWith('egress') ? 'egress' : 'ingress';
    const [, table, stage, priority, match, actions] =
      /^ {2}table=(\d+) *\((\w+) *\), priority=(\d+) *, match=\((.*?)\), action=\((.*)\)\s*$/s.exec(entry) ?? [];
    if (stage === undefined || match === undefined || actions === undefined) return [];
    return [{ pipeline, table: Number(table), stage, priority: Number(priority), match, actions }];
  });
}
