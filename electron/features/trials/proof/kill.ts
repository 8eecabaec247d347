import { LabError } from '../../../../shared/errors.ts';
import { hasVotes } from '../../../../shared/model/database.ts';
import type { LabView } from '../../../../shared/model/lab.ts';
import type { Millis } from '../../../../shared/model/observed.ts';
import type { Happened, TrialResult } from '../../../../shared/model/proof.ts';
import { plural } from '../../../../shared/text/sentences.ts';
import { quorumOf } from '../../../../shared/verdict/quorum.ts';
import type { RunsDeps } from '../../../core/runs/deps.ts';
import type { Task } from '../../../core/steps/step.ts';
import { secondsWithoutWrites } from '../checks/pauses.ts';
import { headlineOf, judge, predict, steadyView } from '../checks/prediction.ts';
import { steadyTime, writesWork } from '../checks/writes-work.ts';
import type { Writer } from '../clients/writer.ts';
import { passOnViews, writtenIn, type TrialLab } from '../trial-lab.ts';
import { writersWithout } from './choose-nodes.ts';
import { lastingChange } from './differences.ts';
import { firstWrite, lostUntil, openWriter, whyOf, type Writing } from './first-write.ts';

/** In ms. */
const times = {
  /**
   * For which the headline must stay the same to count as a prediction. The first writes also reach all copies
   * meanwhile.
   */
  steady: 2000,
  /** For the first write from one node, if the headline says that it works, and if it does not. */
  promised: 20_000,
  unpromised: 4000,
} as const;

/** How many nodes try the first write. */
const mostWriters = 3;

type Progress = Pick<Task, 'signal' | 'note'>;

/**
 * The measurement of one kill in a proof: a client on another node writes, and what happens is compared with the
 * headline.
 */
export class Kill {
  #writer: Writer | undefined;
  readonly #unwatch: () => void;
  #before: LabView;
  #latest: LabView;
  #writtenAt: Millis = 0;
  #killedAt: Millis | null = null;
  #lasting: string | null = null;
  #result: TrialResult | null = null;

  /** @param lab with a steady view */
  constructor(
    private readonly deps: Pick<RunsDeps, 'labs'>,
    private readonly lab: TrialLab,
    readonly node: string,
    private readonly writing: Writing,
  ) {
    this.#before = this.#latest = lab.view;
    const see = (view: LabView) => {
      this.#latest = view;
      if (this.isKilled) this.#lasting ??= lastingChange(this.#before, view);
    };
    this.#unwatch = passOnViews(deps, lab.request.name, see, () => undefined);
  }

  /** Null until it has ended, and if it could not be made. */
  get result(): TrialResult | null {
    return this.#result;
  }

  /** The lab just before the kill. */
  get before(): LabView {
    return this.#before;
  }

  /** The client that writes while the node is killed. */
  get writer(): Writer | undefined {
    return this.#writer;
  }

  get isKilled(): boolean {
    return this.#killedAt !== null;
  }

  /** Why starting the node cannot bring the lab back, in words. Null if nothing is known. */
  get lasting(): string | null {
    return this.#lasting;
  }

  /**
   * Writes the rows that must outlive the node, and takes the prediction.
   * @returns whether the node can be killed
   * @throws LabError 'cancelled'
   */
  async prepare(task: Progress): Promise<boolean> {
    const { writing } = this;
    const { view, canary, request } = this.lab;
    const prediction = predict(view, null);
    const isPromised = prediction.predicted;
    const limit = isPromised ? times.promised : times.unpromised;
    const startedAt = Date.now();
    const failed: { readonly writer: Writer; readonly why: string }[] = [];
    for (const from of writersWithout(view, canary.database, [this.node]).slice(0, mostWriters)) {
      task.note(`from ${from}`);
      const writer = (this.#writer = openWriter(writing, from));
      let why = await firstWrite(writing, writer, task, limit);
      writer.stop();
      if (why === null) {
        this.#writtenAt = Date.now();
        this.#before = await steadyView(this.deps, request.name, { signal: task.signal, steady: times.steady });
        why = await firstWrite(writing, writer, task, limit);
        if (why === null) return true;
        writer.stop();
      }
      failed.push({ writer, why });
    }
    // A client can depend on the server of its own node, and a leader need not accept clients from its own address.
    // Their failures prove nothing about the clients on the node that was left out.
    const replicas = writtenIn(this.lab, view)?.replicas ?? [];
    const followers = replicas.filter(({ answers, leads }) => answers && leads !== true).map(({ node }) => node);
    const witness =
      failed.find(({ writer }) => followers.includes(writer.node)) ?? (isPromised ? undefined : failed[0]);
    if (witness === undefined) return false;
    this.#result = {
      node: this.node,
      ...prediction,
      happened: 'no-first-write',
      judgement: judge(prediction, 'no-first-write'),
      secondsWithoutWrites: secondsSince(startedAt),
      from: witness.writer.node,
      why: witness.why,
    };
    return false;
  }

  /** @param kill makes the fault */
  strike(kill: () => Promise<void>): Promise<void> {
    this.#killedAt = Date.now();
    return kill();
  }

  /**
   * Writes until it is clear whether that works, and reads the earlier rows back.
   * @param seconds in which writes must work again, if that was predicted
   * @throws LabError 'cancelled'
   */
  async watch(task: Progress, seconds: number): Promise<TrialResult> {
    const { writer, writing } = this;
    const { clients } = writing;
    const killedAt = this.#killedAt;
    if (writer === undefined || killedAt === null) throw new LabError('internal', `${this.node} was not killed.`);
    const prediction = predict(this.#before, this.node);
    const { predicted } = prediction;
    const { hold, failover } = pace(this.#before);
    const limit = clients.limit(Math.max(hold, predicted ? seconds * 1000 : Math.min(failover, seconds * 1000)));
    let workedAt = 0;
    const isWell = () => {
      const now = Date.now();
      const works = writesWork(writer.history, killedAt, now);
      if (works) workedAt = now;
      task.note(`${works ? 'writes work' : 'waiting for writes'}, ${Math.floor((now - killedAt) / 1000)} s`);
      return works && now - killedAt >= clients.limit(hold) && this.#otherOutage() === null;
    };
    const wasWell = await clients.changes.within(task, limit, isWell);
    const gap = secondsWithoutWrites(writer.history, killedAt, Date.now());
    const outage = wasWell ? null : this.#otherOutage();
    const works = Date.now() - workedAt < steadyTime;
    writer.stop();
    const firstLimit = predicted ? times.promised : times.unpromised;
    const failure = works ? await this.#failureOverNetwork(writer, task, firstLimit) : whyOf(writer);
    const read = failure === null ? await lostUntil(writing, writer, this.#writtenAt, task) : { why: failure };
    const [happened, why] = outcome(read, outage);
    if (happened === 'lost-writes') this.#lasting ??= 'acknowledged writes were lost';
    this.#result = {
      node: this.node,
      ...prediction,
      happened,
      judgement: judge(prediction, happened),
      secondsWithoutWrites: works && failure !== null ? secondsSince(killedAt) : gap,
      from: writer.node,
      why,
    };
    return this.#result;
  }

  /** Stops watching the lab. */
  close(): void {
    this.#unwatch();
  }

  /**
   * If the client's own node has become the leader, its writes do not use the network. A client on a follower has to
   * confirm them.
   * @returns why none can; null if one can, or if there is no follower
   */
  async #failureOverNetwork({ node }: Writer, task: Progress, limit: number): Promise<string | null> {
    const { database } = this.lab.canary;
    const written = writtenIn(this.lab, this.#latest);
    // Where every server takes writes, a client needs no way to the leader.
    if (written === undefined || written.traits.forwardsWrites === true) return null;
    const { leader, voting } = quorumOf(written);
    if (leader !== node) return null;
    const followers = writersWithout(this.#latest, database, [this.node, node]).filter((one) => voting.includes(one));
    let failure: string | null = null;
    for (const from of followers.slice(0, mostWriters)) {
      const witness = openWriter(this.writing, from);
      const why = await firstWrite(this.writing, witness, task, limit);
      witness.stop();
      if (why === null) return null;
      failure ??= `Only a client on ${node} itself can write. From ${from}: ${why}`;
    }
    return failure;
  }

  /**
   * The headline if it is red for something that the test client would not notice. If it contradicts the client, the
   * client is right.
   */
  #otherOutage(): string | null {
    const { ground, text, detail } = headlineOf(this.#latest);
    const written = writtenIn(this.lab, this.#latest);
    if (ground !== 'danger' || written === undefined || quorumOf(written).state !== 'quorum') return null;
    return detail === '' ? `${text}.` : `${text}: ${detail}.`;
  }
}

const secondsSince = (since: Millis) => Math.round((Date.now() - since) / 100) / 10;

/** @param read `why` if no write works */
function outcome(
  read: Awaited<ReturnType<typeof lostUntil>>,
  outage: string | null,
): readonly [Happened, string | null] {
  if ('why' in read) return ['no-writes', read.why];
  const { lost } = read;
  if (lost > 0)
    return [
      'lost-writes',
      `${lost} acknowledged ${plural(lost, 'write', 'writes')} from before the kill ${plural(lost, 'is', 'are')} gone.`,
    ];
  return outage === null ? ['writes', null] : ['other-outage', outage];
}

/**
 * Milliseconds after a kill. `hold`: before this, a write proves nothing. A cluster manager takes seconds to notice a
 * loss, and may stop the database only then. `failover`: how long to wait for writes that were not predicted.
 */
function pace({ databases }: LabView): { readonly hold: number; readonly failover: number } {
  if (databases.some(({ promotedBy }) => promotedBy !== undefined)) return { hold: 15_000, failover: 40_000 };
  if (!databases.some(hasVotes)) return { hold: 4000, failover: 6000 };
  const timers = databases.map(({ electionTimer }) => (electionTimer === null ? 20_000 : 3 * electionTimer));
  return { hold: 4000, failover: Math.max(10_000, ...timers) };
}
