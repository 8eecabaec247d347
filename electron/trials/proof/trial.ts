import { LabError } from '../../../shared/errors.ts';
import { hasVotes } from '../../../shared/model/database.ts';
import type { LabView, Millis } from '../../../shared/model/lab.ts';
import type { Happened, TrialResult } from '../../../shared/model/proof.ts';
import { plural } from '../../../shared/text/sentences.ts';
import { quorumOf } from '../../../shared/verdict/quorum.ts';
import { passOnViews, foundNode } from '../drill/reach.ts';
import { linksOf, timeoutFactorOf } from '../../labs/found-links.ts';
import type { Task } from '../../steps/step.ts';
import type { RunsDeps } from '../../runs/deps.ts';
import { writersWithout } from './choose-nodes.ts';
import { lastingChange } from './differences.ts';
import { headlineOf, judge, predict, steadyView } from './prediction.ts';
import { Writer, type WritableLab } from './writer.ts';
import { secondsWithoutWrites } from './writes.ts';

/** In ms. */
const times = {
  /** For which the headline must stay the same to count as a prediction. The first writes also reach all copies meanwhile. */
  steady: 2000,
  /** For the first write from one node, if the headline says that it works, and if it does not. */
  promised: 20_000,
  unpromised: 4000,
  /** For reading the rows, and for removing them. */
  rows: 20_000,
} as const;

/** How many nodes try the first write. */
const mostWriters = 3;

type Progress = Pick<Task, 'signal' | 'note'>;

/** Kills one node while a client on another one writes, and compares what happens with the headline. It does not bring the node back. */
export class Trial {
  readonly #writers: Writer[] = [];
  readonly #factor: number;
  readonly #unwatch: () => void;
  #before: LabView;
  #latest: LabView;
  #writtenAt: Millis = 0;
  #killedAt: Millis | null = null;
  #lasting: string | null = null;
  #result: TrialResult | null = null;

  /** @param lab with a steady view */
  constructor(
    private readonly deps: Pick<RunsDeps, 'engine' | 'labs'>,
    private readonly lab: WritableLab,
    readonly node: string,
  ) {
    this.#factor = (deps.engine.traits.timeoutFactor ?? 1) * timeoutFactorOf(linksOf(lab.found));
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
    return this.#writers.at(-1);
  }

  get isKilled(): boolean {
    return this.#killedAt !== null;
  }

  /** Why starting the node cannot bring the lab back, in words. Null if nothing is known. */
  get lasting(): string | null {
    return this.#lasting;
  }

  /** Writes the rows that must outlive the node, and takes the prediction. @returns whether the node can be killed @throws LabError 'cancelled' */
  async prepare({ signal, note }: Progress): Promise<boolean> {
    const { view, canary, request } = this.lab;
    const prediction = predict(view, null);
    const isPromised = prediction.predicted;
    const limit = (isPromised ? times.promised : times.unpromised) * this.#factor;
    const startedAt = Date.now();
    for (const from of writersWithout(view, canary.database, [this.node]).slice(0, mostWriters)) {
      note(`from ${from}`);
      const writer = new Writer(this.deps.engine, this.lab, from);
      this.#writers.push(writer);
      const works = await writer.start({ signal, limit });
      writer.stop();
      if (!works) continue;
      this.#writtenAt = Date.now();
      this.#before = await steadyView(this.deps, request.name, { signal, steady: times.steady });
      if (await writer.start({ signal, limit })) return true;
      writer.stop();
    }
    // A client can depend on the server of its own node, and a leader need not accept clients from its own address. Their failures prove
    // nothing about the clients on the node that was left out.
    const replicas = view.databases.find(({ id }) => id === canary.database)?.replicas ?? [];
    const followers = replicas.filter(({ answers, leads }) => answers && leads !== true).map(({ node }) => node);
    const witness = this.#writers.find(({ node }) => followers.includes(node));
    const writer = witness ?? (isPromised ? undefined : this.#writers[0]);
    if (writer === undefined) return false;
    this.#result = {
      node: this.node,
      ...prediction,
      happened: 'no-first-write',
      judgement: judge(prediction, 'no-first-write'),
      secondsWithoutWrites: secondsWithoutWrites(writer.attempts, startedAt, Date.now()),
      from: writer.node,
      why: writer.why,
    };
    return false;
  }

  async kill(): Promise<void> {
    this.#killedAt = Date.now();
    await this.deps.engine.nodes.kill(foundNode(this.lab, this.node).id);
  }

  /**
   * Writes until it is clear whether that works, and reads the earlier rows back.
   * @param seconds in which writes must work again, if that was predicted
   * @throws LabError 'cancelled'
   */
  async watch({ signal, note }: Progress, seconds: number): Promise<TrialResult> {
    const { writer } = this;
    const killedAt = this.#killedAt;
    if (writer === undefined || killedAt === null) throw new LabError('internal', `${this.node} was not killed.`);
    const prediction = predict(this.#before, this.node);
    const { predicted } = prediction;
    const { hold, failover } = pace(this.#before);
    const limit = Math.max(hold, predicted ? seconds * 1000 : Math.min(failover, seconds * 1000)) * this.#factor;
    let workedAt = 0;
    const isWell = () => {
      const works = writer.works(killedAt);
      if (works) workedAt = Date.now();
      note(`${works ? 'writes work' : 'waiting for writes'}, ${Math.floor((Date.now() - killedAt) / 1000)} s`);
      return works && Date.now() - killedAt >= hold * this.#factor && this.#otherOutage() === null;
    };
    const wasWell = await writer.until({ signal, limit }, isWell);
    const gap = secondsWithoutWrites(writer.attempts, killedAt, Date.now());
    const outage = wasWell ? null : this.#otherOutage();
    const works = Date.now() - workedAt < times.steady;
    writer.stop();
    const patience = (predicted ? times.promised : times.unpromised) * this.#factor;
    const failure = works ? await this.#failureOverNetwork(writer, signal, patience) : writer.why;
    const reading = { signal, limit: times.rows * this.#factor };
    const lost = failure === null ? await writer.lost(this.#writtenAt, reading) : null;
    const [happened, why] = outcome(lost, outage, failure ?? writer.why);
    if (happened === 'lost-writes') this.#lasting ??= 'acknowledged writes were lost';
    this.#result = {
      node: this.node,
      ...prediction,
      happened,
      judgement: judge(prediction, happened),
      secondsWithoutWrites: works && failure !== null ? secondsWithoutWrites([], killedAt, Date.now()) : gap,
      from: writer.node,
      why,
    };
    return this.#result;
  }

  /** @returns false if rows may be left */
  async removeRows(): Promise<boolean> {
    const removed = [];
    for (const writer of this.#writers) removed.push(await writer.remove(times.rows * this.#factor));
    return !removed.includes(false);
  }

  /** Stops the writes, e.g. after a cancel. */
  stop(): void {
    for (const writer of this.#writers) writer.stop();
  }

  close(): void {
    this.#unwatch();
    for (const writer of this.#writers) writer.close();
  }

  /**
   * If the client's own node has become the leader, its writes do not use the network. A client on a follower has to confirm them.
   * @returns why none can; null if one can, or if there is no follower
   */
  async #failureOverNetwork({ node }: Writer, signal: AbortSignal, limit: number): Promise<string | null> {
    const { database } = this.lab.canary;
    const written = this.#latest.databases.find(({ id }) => id === database);
    // Where every server takes writes, a client needs no way to the leader.
    if (written === undefined || written.traits.forwardsWrites === true) return null;
    const { leader, voting } = quorumOf(written);
    if (leader !== node) return null;
    const followers = writersWithout(this.#latest, database, [this.node, node]).filter((one) => voting.includes(one));
    let failure: string | null = null;
    for (const from of followers.slice(0, mostWriters)) {
      const witness = new Writer(this.deps.engine, this.lab, from);
      this.#writers.unshift(witness);
      const works = await witness.start({ signal, limit });
      witness.stop();
      if (works) return null;
      failure ??= `Only a client on ${node} itself can write. From ${from}: ${witness.why}`;
    }
    return failure;
  }

  /** The headline if it is red for something that the test client would not notice. If it contradicts the client, the client is right. */
  #otherOutage(): string | null {
    const { ground, text, detail } = headlineOf(this.#latest);
    const written = this.#latest.databases.find(({ id }) => id === this.lab.canary.database);
    if (ground !== 'danger' || written === undefined || quorumOf(written).state !== 'quorum') return null;
    return detail === '' ? `${text}.` : `${text}: ${detail}.`;
  }
}

/** @param lost null if no write works */
function outcome(lost: number | null, outage: string | null, error: string): readonly [Happened, string | null] {
  if (lost === null) return ['no-writes', error];
  if (lost > 0)
    return [
      'lost-writes',
      `${lost} acknowledged ${plural(lost, 'write', 'writes')} from before the kill ${plural(lost, 'is', 'are')} gone.`,
    ];
  return outage === null ? ['writes', null] : ['other-outage', outage];
}

/**
 * Milliseconds after a kill. `hold`: before this, a write proves nothing. A cluster manager takes seconds to notice a loss, and may stop the
 * database only then. `failover`: how long to wait for writes that were not predicted.
 */
function pace({ databases }: LabView): { readonly hold: number; readonly failover: number } {
  if (databases.some(({ promotedBy }) => promotedBy !== undefined)) return { hold: 15_000, failover: 40_000 };
  if (!databases.some(hasVotes)) return { hold: 4000, failover: 6000 };
  const timers = databases.map(({ electionTimer }) => (electionTimer === null ? 20_000 : 3 * electionTimer));
  return { hold: 4000, failover: Math.max(10_000, ...timers) };
}
