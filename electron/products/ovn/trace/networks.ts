import { isDeepStrictEqual } from 'node:util';
import { shellLine } from '../../../../shared/text/shell-line.ts';
import { LabError } from '../../../../shared/errors.ts';
import type { LabView } from '../../../../shared/model/lab.ts';
import {
  titleOf,
  type LogicalFlows,
  type LogicalNetwork,
  type LogicalFlow,
} from '../../../../shared/network/network.ts';
import type { Hop, SentPacket, Trace, TraceInput } from '../../../../shared/network/trace.ts';
import type { Engine } from '../../../engines/engine.ts';
import type { Found, FoundNode } from '../../../engines/found.ts';
import { outOfMemoryError } from '../../../engines/nodes/out-of-memory.ts';
import { likelyAnswer } from './answer.ts';
import { asksForMac } from './explain-passage.ts';
import { follow, type Followed } from './follow.ts';
import { postsOf } from './posts.ts';
import { probeOf, type Probe } from './probe.ts';
import { sendPacket, type Arrival } from './send-packet.ts';
import { notSent, sentWords } from './sent-words.ts';
import { firstWords, type OvnTrace } from './simulate.ts';
import { knownRecipeOf, type Catalogue } from '../../../core/recipes/catalogue.ts';

/** Milliseconds to wait for the databases, and for a program that reads the whole Southbound. */
const limits = { observe: 10_000, command: 60_000 };

/** See `SettleOptions`. */
interface Wait {
  readonly warnings?: true;
  readonly once?: true;
}

/** What is asked of the labs. */
interface ObservedLabs {
  inspect(lab: string, wait: Wait & { readonly timeout: number; readonly usage: false }): Promise<LabView>;
  /** Null unless the lab is being observed. */
  network(lab: string): LogicalNetwork | null;
  find(lab: string): Promise<Found>;
}

interface Parts {
  readonly engine: Pick<Engine, 'exec' | 'attach'>;
  readonly labs: ObservedLabs;
  readonly recipes: Catalogue;
}

/** A lab at the moment of a question. */
interface Seen {
  readonly view: LabView;
  readonly network: LogicalNetwork;
  readonly running: readonly FoundNode[];
}

/** Answers questions about the logical networks of labs. */
export class Networks {
  constructor(private readonly parts: Parts) {}

  /**
   * @throws LabError 'input/invalid' if the lab has no logical network, 'source/silent' if no server of the Northbound
   *   responds
   */
  async inspect(lab: string): Promise<LogicalNetwork> {
    return (await this.#see(lab)).network;
  }

  async flows(lab: string, id: string, signal: AbortSignal): Promise<LogicalFlows> {
    const seen = await this.#see(lab);
    if (![...seen.network.switches, ...seen.network.routers].some((one) => one.id === id))
      throw new LabError('input/unknown', 'This switch or router does not exist any more.', { field: 'id' });
    const { command, node, stdout } = await this.#askSouthbound(seen, 'ovn-sbctl', ['lflow-list', id], signal);
    return { command, node, flows: readLogicalFlows(stdout) };
  }

  async trace(lab: string, asked: TraceInput, signal: AbortSignal): Promise<Trace> {
    const onlyRules = asked.rules === true;
    if (onlyRules && asked.send === true)
      throw new LabError('input/invalid', 'A real packet cannot ask only the rules.', { field: 'rules' });
    // A large Southbound does not respond while ovn-trace reads it, so open observers would load it again from another
    // server.
    const seen = await this.#see(lab, onlyRules ? { once: true } : { warnings: true });
    const probe = probeOf(seen.network, asked);
    let { passages, ...simulated } = await this.#follow(seen, probe, onlyRules, signal);
    let sent: SentPacket | null = null;
    if (asked.send === true) {
      const arrival = await this.#send(seen, probe, simulated.hops, signal);
      // The real packet has made the router learn the address that it was missing.
      if (passages.some(asksForMac)) ({ passages, ...simulated } = await this.#follow(seen, probe, onlyRules, signal));
      sent =
        typeof arrival === 'object' && 'why' in arrival
          ? notSent(arrival.why)
          : sentWords(seen.network, simulated.hops, probe, arrival);
    }
    const { protocol, port, source, destination } = probe;
    return {
      from: probe.from.port.name,
      to: asked.to,
      source,
      destination,
      protocol,
      port,
      onlyRules,
      ...simulated,
      at: Date.now(),
      sent,
    };
  }

  async #see(lab: string, wait: Wait = {}): Promise<Seen> {
    const { labs, recipes } = this.parts;
    const view = await labs.inspect(lab, { timeout: limits.observe, usage: false, ...wait });
    if (knownRecipeOf(recipes, view.request)?.info.hasNetwork !== true)
      throw new LabError('input/invalid', `${lab} has no logical network. Only labs with OVN have one.`, {
        field: 'lab',
      });
    const network = labs.network(lab);
    if (network === null || view.logical.nb.observedAt === null)
      throw new LabError('source/silent', `No server of the Northbound of ${lab} responds.`, {
        fix: 'Repair the lab first.',
      });
    return { view, network, running: (await labs.find(lab)).nodes.filter(({ state }) => state === 'running') };
  }

  /** ovn-trace spends its time on reading all flows, so another node follows the likely answer meanwhile. */
  async #follow(seen: Seen, probe: Probe, onlyRules: boolean, signal: AbortSignal): Promise<Followed> {
    const run = async (words: readonly string[], until: AbortSignal, node?: string) => {
      const { stdout, stderr, ...ran } = await this.#askSouthbound(seen, 'ovn-trace', words, until, node);
      return { ...ran, output: stderr + stdout };
    };
    const [answer, second, done] = [likelyAnswer(seen.network, probe), secondServer(seen), new AbortController()];
    const guess = answer === null ? null : firstWords(answer);
    // If it fails, the first server is asked, and reports its own error.
    const early = guess && second && run(guess, AbortSignal.any([signal, done.signal]), second).catch(() => null);
    const ovnTrace: OvnTrace = async (words) =>
      (isDeepStrictEqual(words, guess) && (await early)) || run(words, signal);
    try {
      return await follow(seen.network, onlyRules ? null : seen.view.tunnels, probe, ovnTrace);
    } finally {
      done.abort();
      await early;
    }
  }

  async #send(seen: Seen, probe: Probe, hops: readonly Hop[], signal: AbortSignal): Promise<Arrival | { why: string }> {
    const { boundTo, type } = probe.from.port;
    const name = titleOf(probe.from.port);
    if (type === 'localnet') return { why: 'the packet comes from outside the lab' };
    const from = seen.running.find(({ node }) => node === boundTo?.node);
    if (from === undefined) return { why: `${name} is not on a running node` };
    if ('missing' in probe.next) return { why: `${name} would not find the MAC address of the next hop` };
    if (probe.next.isGuessed) return { why: `the MAC address of ${probe.destination} is not known` };
    const posts = postsOf(seen.network, probe, hops, seen.running);
    return sendPacket(this.parts.engine, { probe, nextMac: probe.next.mac, from }, posts, signal);
  }

  /**
   * Runs a program of OVN against a server, by default the one that the network is read from, whether it leads or not.
   */
  async #askSouthbound(
    { network, running }: Seen,
    program: string,
    rest: readonly string[],
    signal: AbortSignal,
    node = network.southbound.node,
  ) {
    const { answers, socket } = network.southbound;
    const on = running.find((one) => one.node === node);
    if (!answers || on === undefined)
      throw new LabError('source/silent', 'The Southbound does not respond, or has no quorum.', {
        fix: 'Repair the lab first.',
      });
    const words = [program, `--db=unix:${socket}`, '--no-leader-only', ...rest];
    const timeout = limits.command * (on.timeoutFactor ?? 1);
    const { exitCode, stdout, stderr, timedOut, outOfMemory } = await this.parts.engine.exec(on.id, words, {
      timeout,
      signal,
    });
    if (timedOut)
      throw new LabError('command/timeout', `${program} on ${on.node} did not finish within ${timeout / 1000} s.`);
    if (outOfMemory) throw outOfMemoryError(program, on, exitCode, stderr);
    if (exitCode !== 0)
      throw new LabError('command/failed', `${program} on ${on.node} ended with exit code ${exitCode}.`, {
        detail: stderr,
      });
    return { command: shellLine(words), node: on.node, stdout, stderr };
  }
}

/** Another server of the Southbound whose Raft log is as far as that of the first. */
function secondServer({ view, network }: Seen): string | undefined {
  const servers = view.databases.find(({ id }) => id === 'sb')?.replicas.filter((one) => one.answers && one.connected);
  const first = servers?.find(({ node }) => node === network.southbound.node);
  return servers?.find((one) => one !== first && one.index !== null && one.index === first?.index)?.node;
}

/**
 * Reads the output of `ovn-sbctl lflow-list`, e.g. `Datapath: "ls0" (f3217ed9-…)  Pipeline: ingress` and then
 * `  table=12(ls_out_apply_port_sec), priority=0    , match=(1), action=(output;)`.
 */
function readLogicalFlows(output: string): readonly LogicalFlow[] {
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
