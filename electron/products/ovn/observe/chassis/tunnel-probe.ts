import type { Millis } from '../../../../../shared/model/observed.ts';
import { nodeTimers } from '../../../../lib/node-timers.ts';
import type { ProbeBridge } from './bridge-connection.ts';
import type { ReceivedCounts } from './openflow.ts';
import { fullPace, type Pace } from '../../../../lib/pace.ts';

/** One end of a tunnel: the OpenFlow port of a node's bridge. */
export interface ProbedEnd {
  readonly node: string;
  readonly bridge: ProbeBridge;
  readonly port: number;
  /** The size of the largest packets that this end must be able to send. With 0, only empty frames are tested. */
  readonly mtu: number;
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

/** Which packets cross a tunnel in both directions. `small`: those of the size of an end's MTU are lost. */
export type Passage = 'all' | 'small' | 'none';

/** What each of the two ends has received, in the order of `ProbedTunnel.ends`. */
type Counters = readonly ReceivedCounts[];

/** The size of the Geneve option that OVN adds to a workload's packet, but not to a frame of the probe. */
const geneveOptionBytes = 8;

interface TunnelState {
  tunnel: ProbedTunnel;
  /** Null before the first result, and while an end does not respond. */
  passage: Passage | null;
  /** What the last test has shown. A loss only becomes the `passage` once it has been repeated. */
  lastTestResult: Passage | null;
  /** When the next test is due. Null before the first one. */
  dueAt: Millis | null;
  /** The number of consecutive tests that have lost packets, and had the same result. */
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

const isWorking = (state: TunnelState) => state.passage === 'all' && state.consecutiveLosses === 0;
const hasUnconfirmedLoss = (state: TunnelState) =>
  state.consecutiveLosses > 0 && state.passage !== state.lastTestResult;
const awaitsFirstResult = (state: TunnelState) =>
  state.consecutiveLosses === 0 && state.isTestRunning && state.passage === null;
const isIdle = (state: TunnelState) => !state.isTestRunning;
const isUntested = ({ dueAt }: TunnelState) => dueAt === null;

/**
 * Tests tunnels with packets. Each end sends a frame of its workloads' MTU and an empty one into OVN's own tunnel port,
 * and the port of the other end must count them. The frames belong to no logical switch, so they are dropped there.
 * This needs no workload and changes no configuration.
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
    private readonly pace: Pace = fullPace,
  ) {}

  /** Sets the tunnels to test. The results of all others are forgotten. */
  setTunnels(tunnels: readonly ProbedTunnel[]): void {
    const previousStates = this.#states;
    const initialState = {
      passage: null,
      lastTestResult: null,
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
    // The MTUs can change, and the next test then uses the new ones.
    for (const tunnel of tunnels) Object.assign(this.#states.get(tunnel.key) ?? {}, { tunnel });
    const haveTunnelsChanged =
      tunnels.length !== previousStates.size || tunnels.some(({ key }) => !previousStates.has(key));
    if (haveTunnelsChanged) this.#setTimer();
  }

  /** Returns which packets cross a tunnel, or null while that is unknown. */
  getPassage(key: string): Passage | null {
    return this.#states.get(key)?.passage ?? null;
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
    return states.some((state) => hasUnconfirmedLoss(state) || awaitsFirstResult(state));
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
    const timers = idle.some((state) => isUntested(state) || hasUnconfirmedLoss(state)) ? nodeTimers : this.pace;
    this.#stopTimer = timers.after(Math.max(0, nextDueAt - this.now()), () => void this.#runDueTests());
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
    const previousResult = state.passage;
    const previousLosses = state.consecutiveLosses;
    // While a tunnel was losing packets or had no result, observers may have waited (`isResultPending`). So a test that
    // ends that period is reported, even if the result is unchanged.
    const wasUndecided = hasUnconfirmedLoss(state) || previousResult === null;
    const testResult = readings && judgeTest({ ...readings, before: state.countersBeforeLoss ?? readings.before });
    const isLost = testResult !== null && testResult !== 'all';
    state.countersBeforeLoss = isLost ? (readings?.before ?? null) : null;
    const now = this.now();
    state.isTestRunning = false;
    state.hasFinishedTest = true;
    state.consecutiveLosses = isLost ? (testResult === state.lastTestResult ? previousLosses : 0) + 1 : 0;
    state.lastTestResult = testResult;
    if (state.consecutiveLosses === 1) state.lostSince = startedAt;
    const isDown =
      state.consecutiveLosses >= downThreshold.lossCount &&
      now - state.lostSince >= downThreshold.durationMs * state.tunnel.timeoutFactor;
    // A single lost packet proves nothing, so the earlier result stays in place until the tunnel counts as down.
    if (!isLost || isDown) state.passage = testResult;
    state.dueAt = this.#reserveNextTestTime(state, now);
    const hasJustGoneDown = isDown && state.passage !== previousResult;
    if (hasJustGoneDown) for (const { node } of state.tunnel.ends) this.#retestNodeTunnels(node, now);
    return state.passage !== previousResult || (!hasUnconfirmedLoss(state) && wasUndecided);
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
    if (hasUnconfirmedLoss(state)) return now + Math.min(500, 5 * 2 ** state.consecutiveLosses);
    const downOrUnknownTunnels = [...this.#states.values()].filter(
      (other) => other.passage !== 'all' && !isUntested(other),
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

/** The counters include other traffic. That can hide a loss, but never feign one. */
function judgeTest({ before, after, expectedBytes }: CounterReadings): Passage {
  const received = after.map(({ packets, bytes }, end) => ({
    packets: packets - (before[end]?.packets ?? packets),
    missingBytes: (expectedBytes[end] ?? 0) - (bytes - (before[end]?.bytes ?? bytes)),
  }));
  if (received.some(({ packets }) => packets <= 0)) return 'none';
  return received.some(({ missingBytes }) => missingBytes > 0) ? 'small' : 'all';
}

/** The counters of a tunnel before and after one test. */
interface CounterReadings {
  readonly before: Counters;
  readonly after: Counters;
  /** For each end, the MTU with which the other one has sent. */
  readonly expectedBytes: readonly number[];
}

/**
 * Sends the frames from both ends of each tunnel, and returns the ends' receive counters from before and after. An
 * entry is null if an end did not respond.
 */
async function sendAndCount(tunnels: readonly ProbedTunnel[]): Promise<readonly (CounterReadings | null)[]> {
  const endsByBridge = new Map<ProbeBridge, ProbedEnd[]>();
  for (const end of tunnels.flatMap(({ ends }) => ends))
    endsByBridge.set(end.bridge, [...(endsByBridge.get(end.bridge) ?? []), end]);
  // Sends a request to each bridge in parallel, for all of its tested ports, and returns the responses by bridge.
  const requestFromEach = async <T>(
    bridges: readonly ProbeBridge[],
    request: (bridge: ProbeBridge, ends: ProbedEnd[]) => Promise<T>,
  ) =>
    new Map(
      await Promise.all(
        bridges.map(async (bridge) => [bridge, await request(bridge, endsByBridge.get(bridge) ?? [])] as const),
      ),
    );

  const readCounts = (bridge: ProbeBridge, ends: ProbedEnd[]) =>
    bridge.readReceivedCounts(ends.map(({ port }) => port));
  const listFrames = ({ port, mtu }: ProbedEnd) =>
    (mtu === 0 ? [0] : [mtu + geneveOptionBytes, 0]).map((payloadBytes) => ({ port, payloadBytes }));

  const before = await requestFromEach([...endsByBridge.keys()], readCounts);
  const responding = [...endsByBridge.keys()].filter((bridge) => before.get(bridge) !== null);
  const sent = await requestFromEach(responding, (bridge, ends) => bridge.sendFrames(ends.flatMap(listFrames)));
  const after = await requestFromEach(responding, readCounts);
  return tunnels.map(({ ends }) => {
    const selectCounters = (counts: typeof before) =>
      ends.flatMap(({ bridge, port }) => counts.get(bridge)?.get(port) ?? []);
    const expectedBytes = [ends[1].mtu, ends[0].mtu];
    const readings = { before: selectCounters(before), after: selectCounters(after), expectedBytes };
    const isComplete = readings.before.length === 2 && readings.after.length === 2;
    return isComplete && ends.every(({ bridge }) => sent.get(bridge) === true) ? readings : null;
  });
}
