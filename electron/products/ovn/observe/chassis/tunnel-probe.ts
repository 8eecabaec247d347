import type { Millis } from '../../../../../shared/model/observed.ts';
import { nodeTimers } from '../../../../lib/node-timers.ts';
import type { Bridge } from './bridge-link.ts';

/** One end of a tunnel: the OpenFlow port of a node's bridge. */
export interface ProbedEnd {
  readonly node: string;
  readonly bridge: Bridge;
  readonly port: number;
}

/** A tunnel that both ends have. */
export interface ProbedTunnel {
  /** Changes with everything that makes an earlier result void. */
  readonly key: string;
  readonly ends: readonly [ProbedEnd, ProbedEnd];
  /** Lower ones are tested first. */
  readonly rank: number;
  /** How many times as long as usual its nodes can take. */
  readonly timeoutFactor: number;
}

type Counters = readonly number[];

interface Test {
  tunnel: ProbedTunnel;
  /** Null before the first result, and while an end does not respond. */
  crosses: boolean | null;
  /** Null before its first turn. */
  dueAt: Millis | null;
  /** Tests in a row in which a packet was lost, and when the first of them began. */
  lost: number;
  lostSince: Millis;
  /** The counters of its ends before the last test, if that one was lost. Its packets may only have been slow. */
  counters: Counters | null;
  busy: boolean;
  tried: boolean;
}

/**
 * Milliseconds between two tests. `least`: of a working tunnel. `perTunnel`: of any two working tunnels, so that a
 * large lab takes turns and costs no more per second. `broken`: of one that is down or unknown; many of them take
 * turns, too.
 */
const rest = { least: 3000, perTunnel: 200, broken: 1000 };
/**
 * A tunnel is down after so many lost tests in so many milliseconds. The first packet to an address is always lost, to
 * its ARP request.
 */
const toleratedLoss = { tests: 8, ms: 2000 };
/**
 * So many tunnels get their first test together, and each delays the next ones by `ms`. Every tunnel adds two entries
 * to the kernel's ARP table, which all containers share with their host, and which has room for 1024.
 */
const newcomers = { most: 45, ms: 50 };

/**
 * Tests tunnels with packets. Each end sends an empty frame into OVN's own tunnel port, and the port of the other end
 * must count it. The frame belongs to no logical switch, so it is dropped there. This needs no workload and changes no
 * configuration.
 */
export class TunnelProbe {
  #tests = new Map<string, Test>();
  #newcomersAt: Millis = 0;
  /** The last turn that was given to a working tunnel. */
  #lastTurn: Millis = 0;
  #stopTimer: () => void = () => {};

  constructor(
    private readonly now: () => Millis,
    private readonly onChange: () => void,
  ) {}

  /** Sets the tunnels to test. The results of all others are forgotten. */
  set(tunnels: readonly ProbedTunnel[]): void {
    const before = this.#tests;
    const fresh = { crosses: null, dueAt: null, lost: 0, lostSince: 0, counters: null, busy: false, tried: false };
    this.#tests = new Map(tunnels.map((tunnel) => [tunnel.key, before.get(tunnel.key) ?? { ...fresh, tunnel }]));
    if (tunnels.length !== before.size || tunnels.some(({ key }) => !before.has(key))) this.#schedule();
  }

  /** Whether packets cross in both directions; null while unknown. */
  crosses(key: string): boolean | null {
    return this.#tests.get(key)?.crosses ?? null;
  }

  /** Whether a test has ended, with or without a result. */
  tried(key: string): boolean {
    return this.#tests.get(key)?.tried === true;
  }

  /** A result is about to come: the first one of a tunnel, or that it is down. */
  get deciding(): boolean {
    const tests = [...this.#tests.values()];
    if (this.#newcomersAt <= this.now() && tests.some(({ dueAt }) => dueAt === null)) return true;
    return tests.some(({ crosses, busy, lost }) => (lost > 0 ? crosses !== false : busy && crosses === null));
  }

  close(): void {
    this.set([]);
  }

  #schedule(): void {
    this.#stopTimer();
    const idle = [...this.#tests.values()].filter(({ busy }) => !busy);
    if (idle.length === 0) return;
    const next = Math.min(...idle.map(({ dueAt }) => dueAt ?? this.#newcomersAt));
    this.#stopTimer = nodeTimers.after(Math.max(0, next - this.now()), () => void this.#round());
  }

  async #round(): Promise<void> {
    const startedAt = this.now();
    const idle = [...this.#tests.values()].filter(({ busy }) => !busy);
    const waiting = startedAt < this.#newcomersAt ? [] : idle.filter(({ dueAt }) => dueAt === null);
    const first = waiting.toSorted((a, b) => a.tunnel.rank - b.tunnel.rank).slice(0, newcomers.most);
    if (first.length > 0 && this.#tests.size > newcomers.most)
      this.#newcomersAt = startedAt + first.length * newcomers.ms;
    // Those that are almost due come along, since a round costs the same with more tunnels.
    const early = (test: Test) => (test.crosses === true && test.lost === 0 ? rest.least / 2 : 0);
    const due = [...first, ...idle.filter((test) => test.dueAt !== null && test.dueAt - early(test) <= startedAt)];
    for (const test of due) Object.assign(test, { busy: true, dueAt: startedAt });
    this.#schedule();
    const results = await sendAndCount(due.map(({ tunnel }) => tunnel));
    const changes = due.map((test, index) => this.#record(test, results[index] ?? null, startedAt));
    this.#schedule();
    if (changes.includes(true)) this.onChange();
  }

  /** @returns whether there is something new to show */
  #record(test: Test, counts: Counts | null, startedAt: Millis): boolean {
    const { crosses, lost, counters } = test;
    const crossed = counts?.after.every((count, end) => count > ((counters ?? counts.before)[end] ?? count)) ?? null;
    test.counters = crossed === false ? (counts?.before ?? null) : null;
    const now = this.now();
    test.busy = false;
    test.tried = true;
    test.lost = crossed === false ? lost + 1 : 0;
    if (test.lost === 1) test.lostSince = startedAt;
    const isDown =
      test.lost >= toleratedLoss.tests && now - test.lostSince >= toleratedLoss.ms * test.tunnel.timeoutFactor;
    if (crossed !== false || isDown) test.crosses = crossed;
    test.dueAt = this.#nextTurn(test, now);
    if (crosses !== false && test.crosses === false) for (const { node } of test.tunnel.ends) this.#suspect(node, now);
    return test.crosses !== crosses || (crossed !== false && (lost > 0 || crosses === null));
  }

  #nextTurn({ crosses, lost }: Test, now: Millis): Millis {
    if (crosses === true && lost === 0)
      return (this.#lastTurn = Math.max(now + rest.least, this.#lastTurn + rest.perTunnel));
    if (crosses !== false && lost > 0) return now + Math.min(500, 5 * 2 ** lost);
    const broken = [...this.#tests.values()].filter((test) => test.crosses !== true && test.dueAt !== null);
    return now + Math.max(rest.broken, broken.length * rest.perTunnel);
  }

  /**
   * If several tunnels of a node lose packets, its others do not wait for their turn, which takes minutes in a large
   * lab.
   */
  #suspect(node: string, now: Millis): void {
    const own = [...this.#tests.values()].filter(({ tunnel }) => tunnel.ends.some((end) => end.node === node));
    if (own.filter(({ lost }) => lost > 0).length < 2) return;
    for (const test of own) if (test.crosses === true && test.lost === 0) test.dueAt = now;
  }
}

interface Counts {
  readonly before: Counters;
  readonly after: Counters;
}

/** For each tunnel what its ends have received before and after both sent a packet; null if an end did not respond. */
async function sendAndCount(tunnels: readonly ProbedTunnel[]): Promise<readonly (Counts | null)[]> {
  const ports = new Map<Bridge, number[]>();
  for (const { bridge, port } of tunnels.flatMap(({ ends }) => ends))
    ports.set(bridge, [...(ports.get(bridge) ?? []), port]);
  const onEach = async <T>(bridges: readonly Bridge[], ask: (bridge: Bridge, ports: number[]) => Promise<T>) =>
    new Map(await Promise.all(bridges.map(async (one) => [one, await ask(one, ports.get(one) ?? [])] as const)));

  const before = await onEach([...ports.keys()], (bridge, own) => bridge.received(own));
  const responding = [...ports.keys()].filter((bridge) => before.get(bridge) !== null);
  const sent = await onEach(responding, (bridge, own) => bridge.send(own));
  const after = await onEach(responding, (bridge, own) => bridge.received(own));
  return tunnels.map(({ ends }) => {
    const of = (counts: typeof before) => ends.flatMap(({ bridge, port }) => counts.get(bridge)?.get(port) ?? []);
    const counts = { before: of(before), after: of(after) };
    const isComplete = counts.before.length === 2 && counts.after.length === 2;
    return isComplete && ends.every(({ bridge }) => sent.get(bridge) === true) ? counts : null;
  });
}
