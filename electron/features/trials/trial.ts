import { LabError, type WireError } from '../../../shared/errors.ts';
import { hasVotes } from '../../../shared/model/database.ts';
import type { LabView } from '../../../shared/model/lab.ts';
import { quorumOf } from '../../../shared/verdict/quorum.ts';
import { openClients, TrialSockets, type Clients } from './clients/clients.ts';
import { Rows } from './clients/rows.ts';
import { engineLab } from './faults/engine-lab.ts';
import { Faults } from './faults/faults.ts';
import { Timeline } from './faults/timeline.ts';
import type { OpenTrials, TrialRecord } from './open-trials.ts';
import type { RunsDeps } from '../../core/runs/deps.ts';
import { writtenIn, type TrialLab } from './trial-lab.ts';
import { toTheEnd, whyNot, type Waiting } from './changes.ts';

/** Something that is not as it was before a trial. */
export interface Left {
  /** E.g. `Not all faults were ended`. */
  readonly what: string;
  readonly error: WireError;
  /** It is only the rows of the clients. */
  readonly isRows?: true;
}

/**
 * What a trial works with: its lab, its clients, its faults, and the record from which the lab can be put back.
 * Creating it changes nothing.
 */
export class Trial {
  readonly name: string;
  readonly sockets: TrialSockets;
  readonly clients: Clients;
  readonly rows: Rows;
  readonly timeline = new Timeline();
  readonly faults: Faults;
  /** What putting the lab back has not achieved. */
  readonly left: Left[] = [];
  /** False while `finish` would have something to do. */
  isBack = true;

  constructor(
    readonly deps: RunsDeps,
    readonly lab: TrialLab,
    public record: TrialRecord,
    readonly open: OpenTrials,
  ) {
    this.name = lab.request.name;
    this.sockets = new TrialSockets(deps.engine, lab);
    this.clients = openClients(deps.engine, lab, { id: record.id, nodes: record.clients }, this.sockets);
    this.rows = new Rows(this.clients);
    this.faults = new Faults(engineLab(deps, this.name, this.timeline), this);
  }

  /** This and the next four methods are for `runTrial`. @throws LabError 'lab/busy' */
  async begin(): Promise<void> {
    await this.open.begin(this.name, this.lab.found, this.record);
    this.isBack = false;
  }

  async stopClients(): Promise<boolean> {
    this.clients.stop();
    if (await this.#isGone()) return false;
    await whyNot(this.clients.finish(toTheEnd));
    return true;
  }

  async removeRows(task: Waiting): Promise<void> {
    const why = await this.rows.remove(task);
    if (why !== null) throw new LabError('source/silent', why);
  }

  end(isBack: boolean): Promise<void> {
    this.isBack = isBack;
    return isBack ? this.open.forget(this.name, this.record.id) : this.note({ process: null });
  }

  close(): void {
    this.clients.close();
  }

  /** Stores a change before it is made. @throws Error of the file system */
  async note(change: Partial<TrialRecord>): Promise<void> {
    this.record = { ...this.record, ...change };
    await this.open.write(this.name, this.record);
  }

  /** After an action that may have given nodes other containers. */
  async followContainers(): Promise<void> {
    const known = this.record.containers ?? [];
    const added = (await this.deps.labs.find(this.name)).nodes.filter(({ id }) => !known.includes(id));
    for (const { node, id } of added) this.sockets.replaced.set(node, id);
    if (added.length > 0) await this.note({ containers: [...known, ...added.map(({ id }) => id)] });
  }

  /**
   * Whether the client of a node only uses the server there. In a split, one that finds its server itself can reach
   * either side.
   */
  isTied(node: string): boolean {
    return this.record.clients.includes(node) && this.clients.parts.on(node).local?.node !== null;
  }

  /** The nodes that lead. More than one only in a split, and none in a database without a leader. */
  leadersIn(view: LabView): readonly string[] {
    const database = writtenIn(this.lab, view);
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

  /** Whether the lab was destroyed or restored meanwhile. */
  async #isGone(): Promise<boolean> {
    const own = [...this.lab.found.nodes.map(({ id }) => id), ...this.sockets.replaced.values()];
    try {
      return !(await this.deps.labs.find(this.name)).nodes.some(({ id }) => own.includes(id));
    } catch (error) {
      return error instanceof LabError && error.code === 'input/unknown';
    }
  }
}

/** In a sentence or two. */
export const leftWords = ({ what, error: { message, fix } }: Left): string =>
  `${what}: ${message}${fix === undefined ? '' : ` ${fix}`}`;
