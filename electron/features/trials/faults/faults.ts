import { LabError } from '../../../../shared/errors.ts';
import type { NodeView } from '../../../../shared/model/node.ts';
import type { LabLink } from '../../../../shared/model/link.ts';
import type { NodeAction } from '../../../../shared/model/node-action.ts';
import { allEnded } from '../../../lib/all-ended.ts';
import type { OnCommand } from '../../../core/steps/step.ts';
import type { TrialRecord } from '../open-trials.ts';

/** A node as it is now. */
export interface BreakableNode extends Pick<NodeView, 'state'> {
  readonly cut: boolean;
  act(action: NodeAction, onCommand: OnCommand): Promise<void>;
}

/** A lab, as far as faults need it. */
export interface Breakable {
  /** Null if it does not exist. */
  node(name: string): Promise<BreakableNode | null>;
  /** Replaces all faults of links. */
  putLinks(links: readonly LabLink[], onCommand: OnCommand): Promise<void>;
}

type Noted = Pick<TrialRecord, 'broken' | 'links'>;

/** Where each fault is noted before it is made. */
export interface FaultNotes {
  readonly record: Noted;
  note(change: Partial<Noted>): Promise<void>;
}

const unseen: OnCommand = () => undefined;

/**
 * Makes the faults of a trial, and ends them. The end goes by the notes and by what it finds, so another process can do
 * it, and do it twice.
 */
export class Faults {
  readonly #undos: (() => Promise<void>)[] = [];

  constructor(
    private readonly lab: Breakable,
    private readonly notes: FaultNotes,
  ) {}

  /** Whether {@link end} has anything to look at. */
  get areNoted(): boolean {
    const { broken, links } = this.notes.record;
    return broken.length > 0 || links !== null || this.#undos.length > 0;
  }

  /**
   * Notes that a node is about to be broken.
   * @returns the node, so that the fault itself takes no time to prepare
   * @throws LabError
   */
  async aimAt(node: string): Promise<BreakableNode> {
    const { broken } = this.notes.record;
    if (!broken.includes(node)) await this.notes.note({ broken: [...broken, node] });
    const found = await this.lab.node(node);
    if (found === null) throw new LabError('engine/not-found', `${node} does not exist.`);
    return found;
  }

  /**
   * Kills, pauses, starts etc. nodes at the same time.
   * @throws LabError of the first that failed, after all have ended
   */
  async onNodes(nodes: readonly string[], action: NodeAction, onCommand = unseen): Promise<void> {
    const aimed: BreakableNode[] = [];
    for (const node of nodes) aimed.push(await this.aimAt(node));
    await allEnded(aimed.map((node) => node.act(action, onCommand)));
  }

  /**
   * To be called before the first fault of a link.
   * @param own the user's faults of links, which come back at each heal
   */
  async aimAtLinks(own: readonly LabLink[]): Promise<void> {
    if (this.notes.record.links === null) await this.notes.note({ links: own });
  }

  /** Adds the undo of a fault inside a node, e.g. of a stopped service. Only this process knows it. */
  undoneBy(undo: () => Promise<void>): void {
    this.#undos.push(undo);
  }

  /** Puts the links back as they were before the trial. */
  async heal(onCommand = unseen): Promise<void> {
    const links = this.notes.record.links?.filter(({ until }) => until === undefined || until > Date.now());
    if (links !== undefined) await this.lab.putLinks(links, onCommand);
  }

  /** Ends all faults. @throws LabError of the first that failed, after all were tried */
  async end(onCommand = unseen): Promise<void> {
    const healing = this.heal(onCommand);
    // A node that starts gets its faults of links again.
    await Promise.allSettled([healing]);
    await allEnded([healing, ...this.notes.record.broken.map((node) => this.#bringBack(node, onCommand))]);
    for (let undo = this.#undos.pop(); undo !== undefined; undo = this.#undos.pop()) await undo();
  }

  async #bringBack(name: string, onCommand: OnCommand): Promise<void> {
    const node = await this.lab.node(name);
    if (node === null) return;
    if (node.state === 'paused') await node.act('resume', onCommand);
    // Its servers need their addresses when they start.
    if (node.cut) await node.act('reconnect', onCommand);
    if (node.state !== 'paused' && node.state !== 'running') await node.act('start', onCommand);
  }
}
