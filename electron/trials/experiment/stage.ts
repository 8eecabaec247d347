import { LabError } from '../../../shared/errors.ts';
import { hasVotes, type DatabaseView } from '../../../shared/model/database.ts';
import type { LabView } from '../../../shared/model/lab.ts';
import { quorumOf } from '../../../shared/verdict/quorum.ts';
import { canaryPace } from '../clients/connections.ts';
import { Changes } from '../drill/changes.ts';
import { NodeClients } from '../clients/node-clients.ts';
import { openSockets } from '../drill/reach.ts';
import type { OpenExperiment } from './open-experiments.ts';
import { linksOf, timeoutFactorOf } from '../../labs/found-links.ts';
import type { TestClient } from '../../recipes/test-client.ts';
import type { Step, StepOf, Task } from '../../steps/step.ts';
import type { RunsDeps } from '../../runs/deps.ts';
import { inspectTimeout } from '../../runs/read-lab.ts';
import type { Conductor } from '../../runs/run-plan.ts';
import type { ExperimentLab } from './preview.ts';
import { Timeline } from './timeline.ts';

/** In ms, for steps that have limits of their own. */
const outerLimit = 900_000;

/** What all parts of an experiment work with: its lab, its clients, its run, and the record from which the lab can be put back. */
export class Stage {
  readonly name: string;
  readonly clients: NodeClients;
  readonly timeline = new Timeline();
  readonly changes = new Changes(Date.now, canaryPace);
  readonly #sockets: ReturnType<typeof openSockets>;
  #conductor: Conductor | null = null;
  #isEnding = false;
  #added = 0;

  constructor(
    readonly deps: RunsDeps,
    readonly lab: ExperimentLab,
    public record: OpenExperiment,
  ) {
    this.name = lab.request.name;
    this.#sockets = openSockets(deps.engine, lab);
    this.clients = new NodeClients(record.id, record.clients, (node) => this.clientOn(node), Date.now);
  }

  clientOn(node: string): TestClient {
    const { request, subnets, canary, found } = this.lab;
    const timeoutFactor = timeoutFactorOf(linksOf(found));
    return canary.client({
      request,
      subnets,
      nodes: this.record.clients,
      node,
      sockets: this.#sockets.of(node),
      exec: this.#sockets.exec,
      timeoutFactor,
    });
  }

  /** Whether the client of a node only uses the server there. In a split, one that finds its server itself can reach either side. */
  isTied(node: string): boolean {
    return this.record.clients.includes(node) && this.clientOn(node).local?.node !== null;
  }

  open(conductor: Conductor): void {
    this.#conductor = conductor;
  }

  /** From now on, a cancel stops no step. */
  beginEnd(): void {
    this.#isEnding = true;
  }

  close(): void {
    this.clients.close();
    this.#sockets.close();
  }

  /** Stores a change before it is made. @throws Error of the file system */
  async note(change: Partial<OpenExperiment>): Promise<void> {
    this.record = { ...this.record, ...change };
    await this.deps.experiments?.open.write(this.name, this.record);
  }

  /** Adds steps to the run, and runs them. @param whole a cancel waits for their end @throws LabError */
  async run(steps: readonly Step[], { whole = false } = {}): Promise<void> {
    const prefix = `${++this.#added}:`;
    const own = steps.map((step) => ({ ...step, id: `${prefix}${step.id}` }));
    await (whole || this.#isEnding ? this.#conductor?.finish(own) : this.#conductor?.run(own));
  }

  /** Runs a function as one step. @throws LabError */
  async work<T>(
    id: string,
    title: string,
    run: (...given: Parameters<StepOf<'work'>['run']>) => Promise<T>,
  ): Promise<T> {
    const results: T[] = [];
    const keep: StepOf<'work'>['run'] = async (...given) => void results.push(await run(...given));
    await this.run([{ kind: 'work', id, title, timeout: outerLimit, lines: [], run: keep }]);
    return results[0] as T;
  }

  /** A limit in ms for this engine. */
  limit(ms: number): number {
    return ms * (this.deps.engine.traits.timeoutFactor ?? 1);
  }

  /** A view with the present states of the nodes and links. */
  look(): Promise<LabView> {
    return this.deps.labs.inspect(this.name, { timeout: inspectTimeout });
  }

  /** @returns what is still missing at the limit, or null */
  async waitFor(task: Task, ms: number, unmet: (view: LabView) => string | null): Promise<string | null> {
    let last = 'no node responds';
    const onUnmet = (words: string) => task.note((last = words));
    try {
      await this.deps.labs.waitFor(this.name, unmet, { timeout: this.limit(ms), signal: task.signal, onUnmet });
      task.note('');
      return null;
    } catch (error) {
      if (!(error instanceof LabError) || error.code !== 'step/timeout') throw error;
      return last;
    }
  }

  /** The database that the clients write to. */
  databaseIn({ databases }: LabView): DatabaseView | undefined {
    return databases.find(({ id }) => id === this.lab.canary.database);
  }

  /** The nodes whose servers accept writes. More than one only in a split. */
  leadersIn(view: LabView): readonly string[] {
    const database = this.databaseIn(view);
    if (database === undefined) return [];
    const { leader, leaders } = quorumOf(database);
    return hasVotes(database) ? (leader === null ? [] : [leader]) : leaders;
  }

  /** The node whose data counts. In a split, that is the one that was promoted last. */
  leaderIn(view: LabView): string | null {
    const leaders = this.leadersIn(view);
    const promoted = this.record.leaders.findLast((node) => leaders.includes(node));
    return (leaders.length === 1 ? leaders[0] : promoted) ?? null;
  }
}
