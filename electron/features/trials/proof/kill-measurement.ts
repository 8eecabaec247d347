import { LabError } from '../../../../shared/errors.ts';
import { hasElections } from '../../../../shared/model/database.ts';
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
import { describePersistentChange } from './differences.ts';
import {
  awaitFirstWrite,
  countLostWritesUntil,
  openWriter,
  describeWriteFailure,
  type ClientsWithRows,
} from './first-write.ts';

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
  #persistentChange: string | null = null;
  #result: TrialResult | null = null;

  /** @param lab the lab, with a view whose headline is stable */
  constructor(
    private readonly deps: Pick<RunsDeps, 'labs'>,
    private readonly lab: TrialLab,
    readonly node: string,
    private readonly clientsWithRows: ClientsWithRows,
  ) {
    this.#viewBeforeKill = this.#latestView = lab.view;
    const onView = (view: LabView) => {
      this.#latestView = view;
      if (this.isKilled) this.#persistentChange ??= describePersistentChange(this.#viewBeforeKill, view);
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

  /** A description of a change that restarting the node will not undo, or null if none is known. */
  get persistentChange(): string | null {
    return this.#persistentChange;
  }

  /**
   * Tries up to `maxWriterNodes` nodes until one can write. That writer writes the rows that must survive the kill,
   * pauses until the headline is stable, and then resumes. If no node can write, there is no kill, and that failure
   * becomes the result if it says something about the headline.
   * @returns whether the node can be killed
   * @throws LabError 'cancelled'
   */
  async prepare(task: TaskProgress): Promise<boolean> {
    const { clientsWithRows } = this;
    const { view, canary, request } = this.lab;
    // The prediction for the lab as it is, with no node killed.
    const prediction = predictWrites(view, null);
    const isPromised = prediction.predicted;
    const timeoutMs = isPromised ? durationsMs.firstWriteIfPromised : durationsMs.firstWriteIfNotPromised;
    const startedAt = Date.now();
    const failedAttempts: { readonly writer: SeriesWriter; readonly why: string }[] = [];
    for (const writerNode of rankWriterNodes(view, canary.database, [this.node]).slice(0, maxWriterNodes)) {
      task.note(`from ${writerNode}`);
      const writer = openWriter(clientsWithRows, writerNode);
      this.#writer = writer;
      let failure = await awaitFirstWrite(clientsWithRows, writer, task, timeoutMs);
      writer.stopWriting();
      if (failure === null) {
        this.#mustSurviveCutoffAt = Date.now();
        this.#viewBeforeKill = await waitForStableHeadline(this.deps, request.name, {
          signal: task.signal,
          stableForMs: durationsMs.steady,
        });
        failure = await awaitFirstWrite(clientsWithRows, writer, task, timeoutMs);
        if (failure === null) return true;
        writer.stopWriting();
      }
      failedAttempts.push({ writer, why: failure });
    }
    // No node could write. The best evidence is a follower's failure, and only that refutes a promise of writes.
    // Clients on other nodes can fail for reasons of their own: a client can depend on the server of its node, and a
    // leader need not accept clients from its own address.
    const replicas = findWrittenDatabase(this.lab, view)?.replicas ?? [];
    const followers = replicas.filter(({ answers, leads }) => answers && leads !== true).map(({ node }) => node);
    const followerAttempt = failedAttempts.find(({ writer }) => followers.includes(writer.node));
    const decisiveAttempt = isPromised ? followerAttempt : (followerAttempt ?? failedAttempts[0]);
    if (decisiveAttempt === undefined) return false;
    this.#result = {
      node: this.node,
      ...prediction,
      happened: 'no-first-write',
      judgement: judgePrediction(prediction, 'no-first-write'),
      secondsWithoutWrites: secondsSince(startedAt),
      from: decisiveAttempt.writer.node,
      why: decisiveAttempt.why,
    };
    return false;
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
   * @throws LabError 'cancelled'
   */
  async measureOutcome(task: TaskProgress, recoverySeconds: number): Promise<TrialResult> {
    const { writer, clientsWithRows } = this;
    const { clients } = clientsWithRows;
    const killedAt = this.#killedAt;
    if (writer === undefined || killedAt === null) throw new LabError('internal', `${this.node} was not killed.`);
    const prediction = predictWrites(this.#viewBeforeKill, this.node);
    const isPromised = prediction.predicted;
    const { minObservationMs, unpromisedWritesTimeoutMs } = getObservationTimes(this.#viewBeforeKill);
    const waitForWritesMs = isPromised
      ? recoverySeconds * 1000
      : Math.min(unpromisedWritesTimeoutMs, recoverySeconds * 1000);
    const timeoutMs = clients.scaleTimeout(Math.max(minObservationMs, waitForWritesMs));
    // 1. Wait until writes work, the minimum observation time has passed, and no other outage remains.
    let lastWorkedAt = 0;
    const isRecovered = () => {
      const now = Date.now();
      const doWritesWork = areWritesWorking(writer.history, killedAt, now);
      if (doWritesWork) lastWorkedAt = now;
      task.note(`${doWritesWork ? 'writes work' : 'waiting for writes'}, ${Math.floor((now - killedAt) / 1000)} s`);
      return (
        doWritesWork && now - killedAt >= clients.scaleTimeout(minObservationMs) && this.#describeOtherOutage() === null
      );
    };
    const hasRecovered = await clients.waiter.waitAtMost(task, timeoutMs, isRecovered);
    const downtimeSeconds = measureDowntimeSeconds(writer.history, killedAt, Date.now());
    const outage = hasRecovered ? null : this.#describeOtherOutage();
    const workedUntilEnd = Date.now() - lastWorkedAt < steadyWritesMs;
    writer.stopWriting();
    // 2. If writes worked at the end, confirm them from a follower, and count the lost rows.
    const firstWriteTimeoutMs = isPromised ? durationsMs.firstWriteIfPromised : durationsMs.firstWriteIfNotPromised;
    const failure = workedUntilEnd
      ? await this.#confirmWritesFromFollower(writer, task, firstWriteTimeoutMs)
      : describeWriteFailure(writer);
    const readBack =
      failure === null
        ? await countLostWritesUntil(clientsWithRows, writer, this.#mustSurviveCutoffAt, task)
        : { failureReason: failure };
    // 3. Compare the outcome with the prediction.
    const [happened, why] = classifyOutcome(readBack, outage);
    if (happened === 'lost-writes') this.#persistentChange ??= 'acknowledged writes were lost';
    const canOnlyLeaderWrite = workedUntilEnd && failure !== null;
    this.#result = {
      node: this.node,
      ...prediction,
      happened,
      judgement: judgePrediction(prediction, happened),
      // If only the leader's own client can write, all other clients have been without writes since the kill.
      secondsWithoutWrites: canOnlyLeaderWrite ? secondsSince(killedAt) : downtimeSeconds,
      from: writer.node,
      why,
    };
    return this.#result;
  }

  /** Unsubscribes from the lab's views. */
  close(): void {
    this.#unsubscribe();
  }

  /**
   * If the writer's own node has become the leader, its writes do not use the network. This then confirms them with a
   * writer on a follower.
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
    const followers = rankWriterNodes(this.#latestView, database, [this.node, node]).filter((candidate) =>
      workingVoters.includes(candidate),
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

/**
 * Returns how long to observe the lab after a kill. There is a minimum because an early successful write proves
 * nothing: a failover manager takes seconds to notice a loss, and may only then stop the database. The timeout applies
 * if the headline has not promised that writes work.
 */
function getObservationTimes({ databases }: LabView): {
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
