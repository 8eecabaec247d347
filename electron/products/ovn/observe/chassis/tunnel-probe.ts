import type { Millis } from '../../../../../shared/model/observed.ts';
import { nodeTimers } from '../../../../lib/node-timers.ts';
import type { ProbeBridge } from './bridge-link.ts';

/** One end of a tunnel: the OpenFlow port of a node's bridge. */
export interface ProbedEnd {
  readonly node: string;
  readonly bridge: ProbeBridge;
  readonly port: number;
}

/** A tunnel to test. Both of its ends exist. */
export interface ProbedTunnel {
  /** Identifies the tunnel. It changes with everything that invalidates an earlier result. */
  readonly key: string;
  readonly ends: readonly [ProbedEnd, ProbedEnd];
  /** The priority of the first test. Lower ranks are tested first. */
  readonly rank: number;
  /** The factor by which timeouts are stretched for its nodes. */
  readonly timeoutFactor: number;
}

/** How many packets each of the two ends has received, in the order of `ProbedTunnel.ends`. */
type Counters = readonly number[];

interface TunnelTest {
  tunnel: ProbedTunnel;
  /** Whether packets cross the tunnel. Null before the first result, and while an end does not respond. */
  crosses: boolean | null;
  /** When the next test is due. Null before the first one. */
  dueAt: Millis | null;
  /** The number of consecutive tests in which a packet was lost. `lostSince` is when the first of them began. */
  lost: number;
  lostSince: Millis;
  /**
   * The receive counters of both ends before the last test, if its packets were lost. They may only have been slow, so
   * the next test compares against these.
   */
  counters: Counters | null;
  /** Whether a test is running. */
  busy: boolean;
  /** Whether a test has finished, with or without a result. */
  tried: boolean;
}

/**
 * The intervals between tests. `working` is the minimum for one working tunnel, and `broken` the minimum for a tunnel
 * that is down or unknown. With many tunnels, the intervals grow by `perTunnel` for each, so that the cost per second
 * does not grow with the lab.
 */
const testIntervalMs = { working: 3000, perTunnel: 200, broken: 1000 };
/**
 * A tunnel is down after this many consecutive lost tests that span at least `ms`. The first packet to an address is
 * always lost while ARP resolves it.
 */
const toleratedLoss = { tests: 8, ms: 2000 };
/**
 * Throttles the first tests of new tunnels: at most `maxSize` run together, and each delays the next batch by
 * `msPerTest`. Every tunnel adds two entries to the kernel's ARP table, which all containers share with their host, and
 * which has room for 1024.
 */
const firstTestBatch = { maxSize: 45, msPerTest: 50 };

/**
 * Tests tunnels with packets. Each end sends an empty frame into OVN's own tunnel port, and the port of the other end
 * must count it. The frame belongs to no logical switch, so it is dropped there. This needs no workload and changes no
 * configuration.
 * One timer starts a round with all tests that are due. A new tunnel waits for a batch of first tests. A working tunnel
 * is tested again every few seconds. After a lost packet, a tunnel is retried quickly until a packet crosses or the
 * tunnel counts as down.
 */
export class TunnelProbe {
  #tests = new Map<string, TunnelTest>();
  #nextBatchAt: Millis = 0;
  /** The latest time at which a test of a working tunnel is scheduled. */
  #lastScheduledAt: Millis = 0;
  #stopTimer: () => void = () => {};

  constructor(
    private readonly now: () => Millis,
    private readonly onChange: () => void,
  ) {}

  /** Sets the tunnels to test. The results of all others are forgotten. */
  set(tunnels: readonly ProbedTunnel[]): void {
    const previousTests = this.#tests;
    const initialState = {
      crosses: null,
      dueAt: null,
      lost: 0,
      lostSince: 0,
      counters: null,
      busy: false,
      tried: false,
    };
    this.#tests = new Map(
      tunnels.map((tunnel) => [tunnel.key, previousTests.get(tunnel.key) ?? { ...initialState, tunnel }]),
    );
    const haveTunnelsChanged =
      tunnels.length !== previousTests.size || tunnels.some(({ key }) => !previousTests.has(key));
    if (haveTunnelsChanged) this.#schedule();
  }

  /** Whether packets cross in both directions; null while unknown. */
  crosses(key: string): boolean | null {
    return this.#tests.get(key)?.crosses ?? null;
  }

  /** Whether a test of this tunnel has finished, with or without a result. */
  tried(key: string): boolean {
    return this.#tests.get(key)?.tried === true;
  }

  /** Whether a result is imminent: the first one of a tunnel, or the decision that one is down. */
  get isResultPending(): boolean {
    const tests = [...this.#tests.values()];
    if (this.#nextBatchAt <= this.now() && tests.some(({ dueAt }) => dueAt === null)) return true;
    return tests.some(({ crosses, busy, lost }) => {
      const isLosingButNotDown = lost > 0 && crosses !== false;
      const awaitsFirstResult = lost === 0 && busy && crosses === null;
      return isLosingButNotDown || awaitsFirstResult;
    });
  }

  close(): void {
    this.set([]);
  }

  /** Sets the timer for the earliest test that is not running at present. */
  #schedule(): void {
    this.#stopTimer();
    const idle = [...this.#tests.values()].filter(({ busy }) => !busy);
    if (idle.length === 0) return;
    const nextDueAt = Math.min(...idle.map(({ dueAt }) => dueAt ?? this.#nextBatchAt));
    this.#stopTimer = nodeTimers.after(Math.max(0, nextDueAt - this.now()), () => void this.#runDueTests());
  }

  /** Runs one round: the next batch of first tests, together with the repeated tests that are due. */
  async #runDueTests(): Promise<void> {
    const startedAt = this.now();
    const idle = [...this.#tests.values()].filter(({ busy }) => !busy);
    const untested = startedAt < this.#nextBatchAt ? [] : idle.filter(({ dueAt }) => dueAt === null);
    const firstTests = untested.toSorted((a, b) => a.tunnel.rank - b.tunnel.rank).slice(0, firstTestBatch.maxSize);
    const needsSeveralBatches = this.#tests.size > firstTestBatch.maxSize;
    if (firstTests.length > 0 && needsSeveralBatches)
      this.#nextBatchAt = startedAt + firstTests.length * firstTestBatch.msPerTest;
    // Tests that are almost due join this round, since a round costs the same with more tunnels.
    const earlyAllowanceMs = (test: TunnelTest) =>
      test.crosses === true && test.lost === 0 ? testIntervalMs.working / 2 : 0;
    const due = [
      ...firstTests,
      ...idle.filter((test) => test.dueAt !== null && test.dueAt - earlyAllowanceMs(test) <= startedAt),
    ];
    for (const test of due) Object.assign(test, { busy: true, dueAt: startedAt });
    this.#schedule();
    const results = await sendAndCount(due.map(({ tunnel }) => tunnel));
    const changes = due.map((test, index) => this.#record(test, results[index] ?? null, startedAt));
    this.#schedule();
    if (changes.includes(true)) this.onChange();
  }

  /** Records the result of a test, and schedules the next one. @returns whether there is something new to show */
  #record(test: TunnelTest, counts: Counts | null, startedAt: Millis): boolean {
    const { crosses: previousResult, lost: previousLosses, counters: baseline } = test;
    // `crossed` is true if the counters of both ends have risen, false if a packet was lost, and null if an end did not
    // respond.
    const countersBefore = baseline ?? counts?.before;
    const crossed = counts?.after.every((count, endIndex) => count > (countersBefore?.[endIndex] ?? count)) ?? null;
    test.counters = crossed === false ? (counts?.before ?? null) : null;
    const now = this.now();
    test.busy = false;
    test.tried = true;
    test.lost = crossed === false ? previousLosses + 1 : 0;
    if (test.lost === 1) test.lostSince = startedAt;
    const isDown =
      test.lost >= toleratedLoss.tests && now - test.lostSince >= toleratedLoss.ms * test.tunnel.timeoutFactor;
    // A lost packet leaves the earlier result in place until the tunnel counts as down.
    if (crossed !== false || isDown) test.crosses = crossed;
    test.dueAt = this.#scheduleNextTest(test, now);
    const hasJustGoneDown = previousResult !== false && test.crosses === false;
    if (hasJustGoneDown) for (const { node } of test.tunnel.ends) this.#retestNodeTunnels(node, now);
    // A result that ends a period of uncertainty is reported too, even if `crosses` stays the same.
    const wasUndecided = previousLosses > 0 || previousResult === null;
    return test.crosses !== previousResult || (crossed !== false && wasUndecided);
  }

  /** Returns when a tunnel is next tested, depending on whether it works, has begun to lose packets, or is broken. */
  #scheduleNextTest({ crosses, lost }: TunnelTest, now: Millis): Millis {
    if (crosses === true && lost === 0) {
      this.#lastScheduledAt = Math.max(now + testIntervalMs.working, this.#lastScheduledAt + testIntervalMs.perTunnel);
      return this.#lastScheduledAt;
    }
    // A tunnel that has begun to lose packets is retried soon, with exponential backoff.
    if (crosses !== false && lost > 0) return now + Math.min(500, 5 * 2 ** lost);
    const brokenTests = [...this.#tests.values()].filter((test) => test.crosses !== true && test.dueAt !== null);
    return now + Math.max(testIntervalMs.broken, brokenTests.length * testIntervalMs.perTunnel);
  }

  /**
   * If several tunnels of a node lose packets, makes its other tunnels due at once. In a large lab, their regular turn
   * could be minutes away.
   */
  #retestNodeTunnels(node: string, now: Millis): void {
    const nodeTests = [...this.#tests.values()].filter(({ tunnel }) => tunnel.ends.some((end) => end.node === node));
    if (nodeTests.filter(({ lost }) => lost > 0).length < 2) return;
    for (const test of nodeTests) if (test.crosses === true && test.lost === 0) test.dueAt = now;
  }
}

interface Counts {
  readonly before: Counters;
  readonly after: Counters;
}

/**
 * Sends a packet from both ends of each tunnel, and returns the ends' receive counters from before and after. An entry
 * is null if an end did not respond.
 */
async function sendAndCount(tunnels: readonly ProbedTunnel[]): Promise<readonly (Counts | null)[]> {
  const ports = new Map<ProbeBridge, number[]>();
  for (const { bridge, port } of tunnels.flatMap(({ ends }) => ends))
    ports.set(bridge, [...(ports.get(bridge) ?? []), port]);
  // Sends a request to each bridge in parallel, for all of its tested ports, and returns the responses by bridge.
  const requestFromEach = async <T>(
    bridges: readonly ProbeBridge[],
    request: (bridge: ProbeBridge, ports: number[]) => Promise<T>,
  ) =>
    new Map(
      await Promise.all(
        bridges.map(async (bridge) => [bridge, await request(bridge, ports.get(bridge) ?? [])] as const),
      ),
    );

  const before = await requestFromEach([...ports.keys()], (bridge, bridgePorts) =>
    bridge.readReceivedCounts(bridgePorts),
  );
  const responding = [...ports.keys()].filter((bridge) => before.get(bridge) !== null);
  const sent = await requestFromEach(responding, (bridge, bridgePorts) => bridge.send(bridgePorts));
  const after = await requestFromEach(responding, (bridge, bridgePorts) => bridge.readReceivedCounts(bridgePorts));
  return tunnels.map(({ ends }) => {
    const selectCounters = (counts: typeof before) =>
      ends.flatMap(({ bridge, port }) => counts.get(bridge)?.get(port) ?? []);
    const counts = { before: selectCounters(before), after: selectCounters(after) };
    const isComplete = counts.before.length === 2 && counts.after.length === 2;
    return isComplete && ends.every(({ bridge }) => sent.get(bridge) === true) ? counts : null;
  });
}
