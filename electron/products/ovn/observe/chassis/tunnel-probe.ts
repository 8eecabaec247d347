import type { Millis } from '../../../../../shared/model/observed.ts';
import { nodeTimers } from '../../../../lib/node-timers.ts';
import type { ProbeBridge } from './bridge-connection.ts';

/** One end of a tunnel: the OpenFlow port of a node's bridge. */
export interface ProbedEnd {
  readonly node: string;
  readonly bridge: ProbeBridge;
  readonly port: number;
}

/** A tunnel to test. Both of its ends exist. */
export interface ProbedTunnel {
  /** Identifies the tunnel. The key changes whenever an earlier result becomes invalid. */
  readonly key: string;
  readonly ends: readonly [ProbedEnd, ProbedEnd];
  /** The order of the first tests. Lower ranks are tested first. */
  readonly rank: number;
  /** The factor by which timeouts are stretched for its nodes. */
  readonly timeoutFactor: number;
}

/** How many packets each of the two ends has received, in the order of `ProbedTunnel.ends`. */
type Counters = readonly number[];

interface TunnelState {
  tunnel: ProbedTunnel;
  /** Whether packets cross the tunnel. Null before the first result, and while an end does not respond. */
  passesPackets: boolean | null;
  /** When the next test is due. Null before the first one. */
  dueAt: Millis | null;
  /** The number of consecutive tests in which a packet was lost. */
  consecutiveLosses: number;
  /** When the first of those tests began. */
  lostSince: Millis;
  /**
   * Set if the last test has lost a packet: the counters from before that test. The packet may only have been slow, so
   * the next test compares against these, and counts a late arrival too.
   */
  countersBeforeLoss: Counters | null;
  /** Whether a test is running. */
  isTestRunning: boolean;
  /** Whether a test has finished, with or without a result. */
  hasFinishedTest: boolean;
}

/**
 * The minimum intervals between two tests of a tunnel. With many tunnels, an interval is at least `perTunnel` times
 * their number, so that the cost per second does not grow with the lab.
 */
const testIntervalMs = { working: 3000, perTunnel: 200, downOrUnknown: 1000 };
/**
 * A tunnel is down once it has lost packets in this many consecutive tests, over at least this long. One loss proves
 * nothing: the first packet to an address is always lost while ARP resolves it.
 */
const downThreshold = { lossCount: 8, durationMs: 2000 };
/**
 * Throttles the first tests of new tunnels, which run in batches. Every tunnel adds two entries to the kernel's ARP
 * table, which all containers share with their host, and which has room for 1024.
 */
const firstTestBatch = { maxSize: 45, delayPerTestMs: 50 };

const isWorking = (state: TunnelState) => state.passesPackets === true && state.consecutiveLosses === 0;
const isLosingButNotDown = (state: TunnelState) => state.consecutiveLosses > 0 && state.passesPackets !== false;
const awaitsFirstResult = (state: TunnelState) =>
  state.consecutiveLosses === 0 && state.isTestRunning && state.passesPackets === null;
const isIdle = (state: TunnelState) => !state.isTestRunning;
const isUntested = ({ dueAt }: TunnelState) => dueAt === null;

/**
 * Tests tunnels with packets. Each end sends an empty frame into OVN's own tunnel port, and the port of the other end
 * must count it. The frame belongs to no logical switch, so it is dropped there. This needs no workload and changes no
 * configuration.
 * One timer starts a round with all tests that are due. A new tunnel waits for a batch of first tests. A working tunnel
 * is tested again every few seconds. After a lost packet, a tunnel is retried quickly until a packet crosses or the
 * tunnel counts as down.
 */
export class TunnelProbe {
  #states = new Map<string, TunnelState>();
  #nextBatchAt: Millis = 0;
  /** The latest time at which a test of a working tunnel is scheduled. */
  #latestRegularTestAt: Millis = 0;
  #stopTimer: () => void = () => {};

  constructor(
    private readonly now: () => Millis,
    private readonly onChange: () => void,
  ) {}

  /** Sets the tunnels to test. The results of all others are forgotten. */
  setTunnels(tunnels: readonly ProbedTunnel[]): void {
    const previousStates = this.#states;
    const initialState = {
      passesPackets: null,
      dueAt: null,
      consecutiveLosses: 0,
      lostSince: 0,
      countersBeforeLoss: null,
      isTestRunning: false,
      hasFinishedTest: false,
    };
    this.#states = new Map(
      tunnels.map((tunnel) => [tunnel.key, previousStates.get(tunnel.key) ?? { ...initialState, tunnel }]),
    );
    const haveTunnelsChanged =
      tunnels.length !== previousStates.size || tunnels.some(({ key }) => !previousStates.has(key));
    if (haveTunnelsChanged) this.#setTimer();
  }

  /** Whether packets cross in both directions; null while unknown. */
  passesPackets(key: string): boolean | null {
    return this.#states.get(key)?.passesPackets ?? null;
  }

  /** Whether a test of this tunnel has finished, with or without a result. */
  hasBeenTested(key: string): boolean {
    return this.#states.get(key)?.hasFinishedTest === true;
  }

  /** Whether a result is imminent: the first one of a tunnel, or the decision that one is down. */
  get isResultPending(): boolean {
    const states = [...this.#states.values()];
    const canStartBatch = this.#nextBatchAt <= this.now();
    if (canStartBatch && states.some(isUntested)) return true;
    return states.some((state) => isLosingButNotDown(state) || awaitsFirstResult(state));
  }

  close(): void {
    this.setTunnels([]);
  }

  /** Sets the timer for the next test that is due. */
  #setTimer(): void {
    this.#stopTimer();
    const idle = [...this.#states.values()].filter(isIdle);
    if (idle.length === 0) return;
    const nextDueAt = Math.min(...idle.map(({ dueAt }) => dueAt ?? this.#nextBatchAt));
    this.#stopTimer = nodeTimers.after(Math.max(0, nextDueAt - this.now()), () => void this.#runDueTests());
  }

  /** Runs one round: the next batch of first tests, together with the repeated tests that are due. */
  async #runDueTests(): Promise<void> {
    const startedAt = this.now();
    const idle = [...this.#states.values()].filter(isIdle);
    const canStartBatch = startedAt >= this.#nextBatchAt;
    const untested = canStartBatch ? idle.filter(isUntested) : [];
    const firstTests = untested.toSorted((a, b) => a.tunnel.rank - b.tunnel.rank).slice(0, firstTestBatch.maxSize);
    const needsSeveralBatches = this.#states.size > firstTestBatch.maxSize;
    if (firstTests.length > 0 && needsSeveralBatches)
      this.#nextBatchAt = startedAt + firstTests.length * firstTestBatch.delayPerTestMs;
    // Tests of working tunnels that are almost due join this round, since a round costs the same with more tunnels.
    const earlyAllowanceMs = (state: TunnelState) => (isWorking(state) ? testIntervalMs.working / 2 : 0);
    const due = [
      ...firstTests,
      ...idle.filter((state) => state.dueAt !== null && state.dueAt - earlyAllowanceMs(state) <= startedAt),
    ];
    for (const state of due) {
      state.isTestRunning = true;
      state.dueAt = startedAt;
    }
    this.#setTimer();
    const results = await sendAndCount(due.map(({ tunnel }) => tunnel));
    const hasNewsPerTunnel = due.map((state, index) => this.#recordResult(state, results[index] ?? null, startedAt));
    this.#setTimer();
    if (hasNewsPerTunnel.includes(true)) this.onChange();
  }

  /** Records the result of a test, and schedules the next one. @returns whether there is something new to show */
  #recordResult(state: TunnelState, readings: CounterReadings | null, startedAt: Millis): boolean {
    const previousResult = state.passesPackets;
    const previousLosses = state.consecutiveLosses;
    // True if the counters of both ends have risen, false if a packet was lost, and null if an end did not respond.
    const testResult =
      readings === null ? null : haveBothRisen(state.countersBeforeLoss ?? readings.before, readings.after);
    const isLost = testResult === false;
    state.countersBeforeLoss = isLost ? (readings?.before ?? null) : null;
    const now = this.now();
    state.isTestRunning = false;
    state.hasFinishedTest = true;
    state.consecutiveLosses = isLost ? previousLosses + 1 : 0;
    if (state.consecutiveLosses === 1) state.lostSince = startedAt;
    const isDown =
      state.consecutiveLosses >= downThreshold.lossCount &&
      now - state.lostSince >= downThreshold.durationMs * state.tunnel.timeoutFactor;
    // A single lost packet proves nothing, so the earlier result stays in place until the tunnel counts as down.
    if (!isLost || isDown) state.passesPackets = testResult;
    state.dueAt = this.#reserveNextTestTime(state, now);
    const hasJustGoneDown = previousResult !== false && state.passesPackets === false;
    if (hasJustGoneDown) for (const { node } of state.tunnel.ends) this.#retestNodeTunnels(node, now);
    // While a tunnel was losing packets or had no result, observers may have waited (`isResultPending`). So a test that
    // ends that period is reported, even if the result is unchanged.
    const wasUndecided = previousLosses > 0 || previousResult === null;
    return state.passesPackets !== previousResult || (!isLost && wasUndecided);
  }

  /** Returns when a tunnel is next tested, depending on whether it works, has begun to lose packets, or is broken. */
  #reserveNextTestTime(state: TunnelState, now: Millis): Millis {
    // The tests of working tunnels queue up, so that they are at least `perTunnel` apart.
    if (isWorking(state)) {
      this.#latestRegularTestAt = Math.max(
        now + testIntervalMs.working,
        this.#latestRegularTestAt + testIntervalMs.perTunnel,
      );
      return this.#latestRegularTestAt;
    }
    // A tunnel that has begun to lose packets is retried soon, with exponential backoff.
    if (isLosingButNotDown(state)) return now + Math.min(500, 5 * 2 ** state.consecutiveLosses);
    const downOrUnknownTunnels = [...this.#states.values()].filter(
      (other) => other.passesPackets !== true && !isUntested(other),
    );
    return now + Math.max(testIntervalMs.downOrUnknown, downOrUnknownTunnels.length * testIntervalMs.perTunnel);
  }

  /**
   * If several tunnels of a node lose packets, makes its working tunnels due at once. In a large lab, their regular
   * turn could be minutes away.
   */
  #retestNodeTunnels(node: string, now: Millis): void {
    const nodeTunnels = [...this.#states.values()].filter(({ tunnel }) => tunnel.ends.some((end) => end.node === node));
    if (nodeTunnels.filter((state) => state.consecutiveLosses > 0).length < 2) return;
    for (const state of nodeTunnels) if (isWorking(state)) state.dueAt = now;
  }
}

const haveBothRisen = (before: Counters, after: Counters): boolean =>
  after.every((count, endIndex) => count > (before[endIndex] ?? count));

/** The counters of a tunnel before and after one test. */
interface CounterReadings {
  readonly before: Counters;
  readonly after: Counters;
}

/**
 * Sends a packet from both ends of each tunnel, and returns the ends' receive counters from before and after. An entry
 * is null if an end did not respond.
 */
async function sendAndCount(tunnels: readonly ProbedTunnel[]): Promise<readonly (CounterReadings | null)[]> {
  const portsByBridge = new Map<ProbeBridge, number[]>();
  for (const { bridge, port } of tunnels.flatMap(({ ends }) => ends))
    portsByBridge.set(bridge, [...(portsByBridge.get(bridge) ?? []), port]);
  // Sends a request to each bridge in parallel, for all of its tested ports, and returns the responses by bridge.
  const requestFromEach = async <T>(
    bridges: readonly ProbeBridge[],
    request: (bridge: ProbeBridge, ports: number[]) => Promise<T>,
  ) =>
    new Map(
      await Promise.all(
        bridges.map(async (bridge) => [bridge, await request(bridge, portsByBridge.get(bridge) ?? [])] as const),
      ),
    );

  const before = await requestFromEach([...portsByBridge.keys()], (bridge, bridgePorts) =>
    bridge.readReceivedCounts(bridgePorts),
  );
  const responding = [...portsByBridge.keys()].filter((bridge) => before.get(bridge) !== null);
  const sent = await requestFromEach(responding, (bridge, bridgePorts) => bridge.sendFrame(bridgePorts));
  const after = await requestFromEach(responding, (bridge, bridgePorts) => bridge.readReceivedCounts(bridgePorts));
  return tunnels.map(({ ends }) => {
    const selectCounters = (counts: typeof before) =>
      ends.flatMap(({ bridge, port }) => counts.get(bridge)?.get(port) ?? []);
    const readings = { before: selectCounters(before), after: selectCounters(after) };
    const isComplete = readings.before.length === 2 && readings.after.length === 2;
    return isComplete && ends.every(({ bridge }) => sent.get(bridge) === true) ? readings : null;
  });
}
