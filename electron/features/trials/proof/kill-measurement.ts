import { LabError } from '../../../../shared/errors.ts';
import { hasElections } from '../../../../shared/model/replication.ts';
import type { Replica } from '../../../../shared/model/replica.ts';
import type { LabView } from '../../../../shared/model/lab.ts';
import type { Millis } from '../../../../shared/model/observed.ts';
import type { ProofOutcome, TrialResult } from '../../../../shared/model/proof.ts';
import { plural } from '../../../../shared/text/sentences.ts';
import { getQuorum } from '../../../../shared/verdict/quorum.ts';
import type { RunsDeps } from '../../../core/runs/deps.ts';
import type { StepTaskContext } from '../../../core/steps/step.ts';
import { measureDowntimeSeconds } from '../checks/pauses.ts';
import { getIdleHeadline, judgePrediction, predictWrites, waitForStableHeadline } from '../checks/prediction.ts';
import { steadyWritesMs, areWritesWorking } from '../checks/writes-work.ts';
import type { SeriesWriter } from '../clients/writer.ts';
import { subscribeToLabViews, findWrittenDatabase, type TrialLab } from '../trial-lab.ts';
import { rankWriterNodes } from './choose-nodes.ts';
import {
  assertMeasured,
  awaitFirstWrite,
  countLostWritesUntil,
  openWriter,
  describeWriteFailure,
  type ClientsWithRows,
} from './first-write.ts';
import { listTargetNodes } from '../../../../shared/verdict/targets.ts';

const durationsMs = {
  /**
   * How long the headline must stay the same to count as a prediction. Meanwhile the first writes also reach all
   * replicas.
   */
  steady: 2000,
  /** The timeout for the first write from a node, if the headline promises that writes work. */
  firstWriteIfPromised: 20_000,
  /** The same timeout, if the headline does not promise that. */
  firstWriteIfNotPromised: 4000,
} as const;

/** The maximum number of nodes from which the first write is tried. */
const maxWriterNodes = 3;

type TaskProgress = Pick<StepTaskContext, 'signal' | 'note'>;

/** A writer that could not write before the kill, and the reason. */
interface FailedAttempt {
  readonly writer: SeriesWriter;
  readonly why: string;
}

/** What was seen while the writer wrote after the kill. */
interface Observation {
  readonly downtimeSeconds: number;
  /** Whether the writer's writes worked when the observation ended. */
  readonly workedUntilEnd: boolean;
  /** An outage that remained at the end, and that the writer does not notice. Null if there was none. */
  readonly otherOutage: string | null;
}

/**
 * Measures one kill in a proof. A *writer* (a test client on another node) writes while the node is killed, and the
 * outcome is compared with the *prediction*: whether the headline promised that writes continue without the node. Call
 * these methods in order:
 * 1. {@link prepare} finds a node that can write, and writes the rows that must survive.
 * 2. {@link injectKill} kills the node.
 * 3. {@link measureOutcome} waits for writes to work, counts lost rows, and judges the prediction.
 */
export class KillMeasurement {
  #writer: SeriesWriter | undefined;
  readonly #unsubscribe: () => void;
  #viewBeforeKill: LabView;
  #latestView: LabView;
  /** The writes that were acknowledged by this time must survive the kill. */
  #mustSurviveCutoffAt: Millis = 0;
  #killedAt: Millis | null = null;
  #result: TrialResult | null = null;

  /**
   * @param lab the lab, with a view whose headline is stable
   * @param target the node to kill, or the zone whose nodes are killed together
   */
  constructor(
    private readonly deps: Pick<RunsDeps, 'labs'>,
    private readonly lab: TrialLab,
    readonly target: Pick<TrialResult, 'node' | 'zoneNodes'>,
    private readonly clientsWithRows: ClientsWithRows,
  ) {
    this.#viewBeforeKill = this.#latestView = lab.view;
    const onView = (view: LabView) => {
      this.#latestView = view;
      this.#writer?.channel.followNode(view.nodes.find(({ name }) => name === this.#writer?.node));
    };
    this.#unsubscribe = subscribeToLabViews(deps, lab.request.name, onView, () => undefined);
  }

  /** The result. It is null until the measurement has ended, and stays null if nothing could be measured. */
  get result(): TrialResult | null {
    return this.#result;
  }

  /** The lab just before the kill. */
  get viewBeforeKill(): LabView {
    return this.#viewBeforeKill;
  }

  /** The client that writes while the node is killed. */
  get writer(): SeriesWriter | undefined {
    return this.#writer;
  }

  get isKilled(): boolean {
    return this.#killedAt !== null;
  }

  /**
   * Finds a writer, and lets it write the rows that must survive the kill. It tries up to `maxWriterNodes` nodes. If
   * none can write, there is no kill. The headline is then judged by what it says about the lab as it is, if one of the
   * failures is evidence for that.
   * @returns whether the node can be killed
   * @throws LabError 'cancelled'
   */
  async prepare(task: TaskProgress): Promise<boolean> {
    const { view, canary } = this.lab;
    const prediction = predictWrites(view, /* lost */ null);
    const areWritesPromised = prediction.predicted;
    const startedAt = Date.now();
    const failedAttempts: FailedAttempt[] = [];
    const rankedNodes = rankWriterNodes(view, canary.database, listTargetNodes(this.target));
    for (const writerNode of rankedNodes.slice(0, maxWriterNodes)) {
      task.note(`from ${writerNode}`);
      const writer = openWriter(this.clientsWithRows, writerNode);
      this.#writer = writer;
      const failure = await this.#writeRowsThatMustSurvive(writer, task, getFirstWriteTimeoutMs(areWritesPromised));
      if (failure === null) return true;
      failedAttempts.push({ writer, why: failure });
    }
    const replicas = findWrittenDatabase(this.lab, view)?.replicas ?? [];
    const decisiveAttempt = findDecisiveAttempt(failedAttempts, replicas, areWritesPromised);
    if (decisiveAttempt === undefined) return false;
    this.#result = {
      ...this.target,
      ...prediction,
      happened: 'no-first-write',
      judgement: judgePrediction(prediction, 'no-first-write'),
      secondsWithoutWrites: secondsSince(startedAt),
      from: decisiveAttempt.writer.node,
      why: decisiveAttempt.why,
    };
    return false;
  }

  /**
   * Writes the rows that must survive the kill, and pauses the writer until the headline is stable. Then it resumes the
   * writer, so that writes are under way when the node is killed. `awaitFirstWrite` starts a writer, waits for its next
   * acknowledged write, and leaves it running.
   * @returns why the writer cannot write, in which case it is stopped. Null on success
   */
  async #writeRowsThatMustSurvive(writer: SeriesWriter, task: TaskProgress, timeoutMs: number): Promise<string | null> {
    const startFailure = await awaitFirstWrite(this.clientsWithRows, writer, task, timeoutMs);
    writer.stopWriting();
    if (startFailure !== null) return startFailure;
    this.#mustSurviveCutoffAt = Date.now();
    this.#viewBeforeKill = await waitForStableHeadline(this.deps, this.lab.request.name, {
      signal: task.signal,
      stableForMs: durationsMs.steady,
    });
    const resumeFailure = await awaitFirstWrite(this.clientsWithRows, writer, task, timeoutMs);
    if (resumeFailure !== null) writer.stopWriting();
    return resumeFailure;
  }

  /** Records the time, and kills the node. @param kill performs the kill */
  injectKill(kill: () => Promise<void>): Promise<void> {
    this.#killedAt = Date.now();
    return kill();
  }

  /**
   * Writes until it is clear whether writes work without the node, then reads back the rows from before the kill and
   * returns the result.
   * @param recoverySeconds the time in which writes must work again, if the headline predicted that
   * @throws LabError 'cancelled'; 'step/timeout' if the result would rest on what was not observed
   */
  async measureOutcome(task: TaskProgress, recoverySeconds: number): Promise<TrialResult> {
    const { writer } = this;
    const killedAt = this.#killedAt;
    if (writer === undefined || killedAt === null)
      throw new LabError('internal', `${this.target.node} was not killed.`);
    const prediction = predictWrites(this.#viewBeforeKill, this.target.node);
    const areWritesPromised = prediction.predicted;
    // 1. Let the writer write until the lab has recovered, or the time is up.
    const times = getObservationTimes(this.#viewBeforeKill, areWritesPromised, recoverySeconds);
    const { downtimeSeconds, workedUntilEnd, otherOutage } = await this.#observeWriter(writer, killedAt, times, task);
    // 2. If its writes worked, confirm that this holds for other clients too, and count the lost rows.
    const followerFailure = workedUntilEnd
      ? await this.#confirmWritesFromFollower(writer, task, getFirstWriteTimeoutMs(areWritesPromised))
      : null;
    const writeFailure = workedUntilEnd ? followerFailure : describeWriteFailure(writer);
    const readAt = Date.now();
    const readBack =
      writeFailure === null
        ? await countLostWritesUntil(this.clientsWithRows, writer, this.#mustSurviveCutoffAt, task)
        : { failureReason: writeFailure };
    if (writeFailure === null && 'failureReason' in readBack) assertMeasured(writer, readAt);
    // 3. Compare the outcome with the prediction.
    const [happened, why] = classifyOutcome(readBack, otherOutage);
    this.#result = {
      ...this.target,
      ...prediction,
      happened,
      judgement: judgePrediction(prediction, happened),
      // If no follower can write, all clients but the leader's own have been without writes since the kill.
      secondsWithoutWrites: followerFailure === null ? downtimeSeconds : secondsSince(killedAt),
      from: writer.node,
      why,
    };
    return this.#result;
  }

  /**
   * Waits until writes work, the minimum time has passed and no other outage remains, or until the timeout. Then it
   * stops the writer.
   */
  async #observeWriter(
    writer: SeriesWriter,
    killedAt: Millis,
    { minMs, maxMs }: ObservationTimes,
    task: TaskProgress,
  ): Promise<Observation> {
    const { clients } = this.clientsWithRows;
    let lastWorkedAt = 0;
    const isRecovered = () => {
      const now = Date.now();
      const doWritesWork = areWritesWorking(writer.history, killedAt, now);
      if (doWritesWork) lastWorkedAt = now;
      task.note(`${doWritesWork ? 'writes work' : 'waiting for writes'}, ${Math.floor((now - killedAt) / 1000)} s`);
      return doWritesWork && now - killedAt >= clients.scaleTimeout(minMs) && this.#describeOtherOutage() === null;
    };
    const hasRecovered = await clients.waiter.waitAtMost(task, clients.scaleTimeout(maxMs), isRecovered);
    assertMeasured(writer, killedAt);
    const downtimeSeconds = measureDowntimeSeconds(writer.history, killedAt, Date.now());
    const otherOutage = hasRecovered ? null : this.#describeOtherOutage();
    // A single failed write just before the end does not count, so writes need only have worked a moment ago.
    const workedUntilEnd = Date.now() - lastWorkedAt < steadyWritesMs;
    writer.stopWriting();
    return { downtimeSeconds, workedUntilEnd, otherOutage };
  }

  /** Unsubscribes from the lab's views. */
  close(): void {
    this.#unsubscribe();
  }

  /**
   * Confirms that clients on other nodes can write too, if the writer's own node has become the leader. The writer's
   * success then proves too little, because its writes do not use the network. So new writers try from the followers.
   * @returns why no follower can write. Null if a follower can write, if there are no followers, or if no confirmation
   *   is needed
   */
  async #confirmWritesFromFollower(
    { node }: SeriesWriter,
    task: TaskProgress,
    timeoutMs: number,
  ): Promise<string | null> {
    const { database } = this.lab.canary;
    const writtenDatabase = findWrittenDatabase(this.lab, this.#latestView);
    // If every server accepts writes, a client needs no route to the leader.
    if (writtenDatabase === undefined || writtenDatabase.traits.forwardsWrites === true) return null;
    const { leader, voting: workingVoters } = getQuorum(writtenDatabase);
    if (leader !== node) return null;
    const followers = rankWriterNodes(this.#latestView, database, [...listTargetNodes(this.target), node]).filter(
      (candidate) => workingVoters.includes(candidate),
    );
    let failure: string | null = null;
    for (const writerNode of followers.slice(0, maxWriterNodes)) {
      const followerWriter = openWriter(this.clientsWithRows, writerNode);
      const writeFailure = await awaitFirstWrite(this.clientsWithRows, followerWriter, task, timeoutMs);
      followerWriter.stopWriting();
      if (writeFailure === null) return null;
      failure ??= `Only a client on ${node} itself can write. From ${writerNode}: ${writeFailure}`;
    }
    return failure;
  }

  /**
   * Describes an outage that the writer would not notice: the headline is red although the written database has its
   * quorum. Returns null if there is none. For an outage of the written database, the writer's own result is the better
   * evidence.
   */
  #describeOtherOutage(): string | null {
    const { background, text, detail } = getIdleHeadline(this.#latestView);
    const writtenDatabase = findWrittenDatabase(this.lab, this.#latestView);
    const isRed = background === 'danger';
    if (!isRed || writtenDatabase === undefined || getQuorum(writtenDatabase).state !== 'quorum') return null;
    return detail === '' ? `${text}.` : `${text}: ${detail}.`;
  }
}

/** Returns the seconds since a time, rounded to one decimal. */
const secondsSince = (since: Millis) => Math.round((Date.now() - since) / 100) / 10;

const getFirstWriteTimeoutMs = (areWritesPromised: boolean): number =>
  areWritesPromised ? durationsMs.firstWriteIfPromised : durationsMs.firstWriteIfNotPromised;

/**
 * Returns the failed attempt by which the headline can be judged, if there is one. A failure on a follower is the best
 * evidence, and the only one that refutes a promise of writes. Elsewhere a client can fail for reasons of its own: it
 * can depend on the server of its node, and a leader need not accept clients from its own address.
 */
function findDecisiveAttempt(
  failedAttempts: readonly FailedAttempt[],
  replicas: readonly Replica[],
  areWritesPromised: boolean,
): FailedAttempt | undefined {
  const followers = replicas.filter(({ answers, leads }) => answers && leads !== true).map(({ node }) => node);
  const followerAttempt = failedAttempts.find(({ writer }) => followers.includes(writer.node));
  return areWritesPromised ? followerAttempt : (followerAttempt ?? failedAttempts[0]);
}

/**
 * Returns what happened after the kill, and an explanation.
 * @param readBack the number of lost writes, or why they could not be counted: no write works, or the rows could not be
 *   read
 */
function classifyOutcome(
  readBack: Awaited<ReturnType<typeof countLostWritesUntil>>,
  outage: string | null,
): readonly [ProofOutcome, string | null] {
  if ('failureReason' in readBack) return ['no-writes', readBack.failureReason];
  const { lostCount } = readBack;
  if (lostCount > 0)
    return [
      'lost-writes',
      `${lostCount} acknowledged ${plural(lostCount, 'write', 'writes')} from before the kill ${plural(lostCount, 'is', 'are')} gone.`,
    ];
  return outage === null ? ['writes', null] : ['other-outage', outage];
}

/** How long the lab is observed after a kill, at least and at most. */
interface ObservationTimes {
  readonly minMs: number;
  readonly maxMs: number;
}

/** Promised writes get the whole recovery time. Writes that were not promised are given up on sooner. */
function getObservationTimes(view: LabView, areWritesPromised: boolean, recoverySeconds: number): ObservationTimes {
  const { minObservationMs, unpromisedWritesTimeoutMs } = getFailoverTimes(view);
  const recoveryMs = recoverySeconds * 1000;
  const waitForWritesMs = areWritesPromised ? recoveryMs : Math.min(unpromisedWritesTimeoutMs, recoveryMs);
  return { minMs: minObservationMs, maxMs: Math.max(minObservationMs, waitForWritesMs) };
}

/**
 * Returns the times that depend on how the lab fails over. There is a minimum because an early successful write proves
 * nothing: a failover manager takes seconds to notice a loss, and may only then stop the database.
 */
function getFailoverTimes({ databases }: LabView): {
  readonly minObservationMs: number;
  readonly unpromisedWritesTimeoutMs: number;
} {
  const hasFailoverManager = databases.some(({ promotedBy: failoverManager }) => failoverManager !== undefined);
  if (hasFailoverManager) return { minObservationMs: 15_000, unpromisedWritesTimeoutMs: 40_000 };
  if (!databases.some(hasElections)) return { minObservationMs: 4000, unpromisedWritesTimeoutMs: 6000 };
  // Allow three election timeouts, or 20 s if a database's timeout is unknown.
  const electionWaitsMs = databases.map(({ electionTimer }) => (electionTimer === null ? 20_000 : 3 * electionTimer));
  return { minObservationMs: 4000, unpromisedWritesTimeoutMs: Math.max(10_000, ...electionWaitsMs) };
}
