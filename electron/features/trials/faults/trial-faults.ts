import { LabError } from '../../../../shared/errors.ts';
import type { NodeView } from '../../../../shared/model/node.ts';
import type { LabLink } from '../../../../shared/model/link.ts';
import type { NodeAction } from '../../../../shared/model/node-action.ts';
import { waitForAll } from '../../../lib/wait-for-all.ts';
import type { EngineCallRecorder } from '../../../core/steps/step.ts';
import type { TrialRecord } from '../open-trials.ts';

/** A node's current state, and a way to apply an action to it, such as `kill` or `reconnect`. */
export interface BreakableNode extends Pick<NodeView, 'state'> {
  readonly cut: boolean;
  runAction(action: NodeAction, onCommand: EngineCallRecorder): Promise<void>;
}

/** The operations on a lab that injecting and ending faults needs. */
export interface BreakableLab {
  /** Returns a node's current state, or null if it does not exist. */
  findNode(name: string): Promise<BreakableNode | null>;
  /** Keeps a stopped node from starting as a second primary, where the recipe provides for that. */
  prepareReturn?(name: string): Promise<void>;
  /** Replaces all of the lab's link faults. */
  replaceLinkFaults(links: readonly LabLink[], onCommand: EngineCallRecorder): Promise<void>;
}

/**
 * The nodes that the trial has broken, and the link faults from before the trial. `links` is null until the trial
 * prepares a link fault.
 */
type RecordedFaults = Pick<TrialRecord, 'broken' | 'links'>;

/** The stored record to which each fault is added before it is injected. */
export interface FaultRecordStore {
  readonly record: RecordedFaults;
  updateRecord(change: Partial<RecordedFaults>): Promise<void>;
}

const ignoreCommand: EngineCallRecorder = () => undefined;

/**
 * Injects the node and link faults of a trial, and ends them. Ending depends only on the stored record and the lab's
 * current state, so it is idempotent, and another process can do it after a crash.
 */
export class TrialFaults {
  readonly #undos: (() => Promise<void>)[] = [];

  /**
   * @param fenceableNodes the running nodes that a failover manager may turn off in reaction to any fault. They count
   *   as broken from the first fault on, so that they are started again in the end
   */
  constructor(
    private readonly lab: BreakableLab,
    private readonly store: FaultRecordStore,
    private readonly fenceableNodes: readonly string[] = [],
  ) {}

  /** Whether {@link end} has any fault to check. */
  get hasRecordedFaults(): boolean {
    const { broken: brokenNodes, links: originalLinks } = this.store.record;
    const hasPreparedLinkFault = originalLinks !== null;
    return brokenNodes.length > 0 || hasPreparedLinkFault || this.#undos.length > 0;
  }

  /**
   * Records that a node is about to be broken.
   * @returns the node, already looked up, so that the fault can be injected without delay
   * @throws LabError
   */
  async prepareNodeFault(node: string): Promise<BreakableNode> {
    await this.#recordBrokenNodes([node, ...this.fenceableNodes]);
    const target = await this.lab.findNode(node);
    if (target === null) throw new LabError('engine/not-found', `${node} does not exist.`);
    return target;
  }

  /** Like {@link prepareNodeFault}, for nodes that are broken together. */
  async prepareNodeFaults(nodes: readonly string[]): Promise<readonly BreakableNode[]> {
    const targets: BreakableNode[] = [];
    for (const node of nodes) targets.push(await this.prepareNodeFault(node));
    return targets;
  }

  /**
   * Applies an action (kill, pause, start and so on) to several nodes concurrently.
   * @throws LabError of the first that failed, after all have finished
   */
  async actOnNodes(nodes: readonly string[], action: NodeAction, onCommand = ignoreCommand): Promise<void> {
    const targets = await this.prepareNodeFaults(nodes);
    await waitForAll(targets.map((node) => node.runAction(action, onCommand)));
  }

  /** Starts stopped nodes as a repair. Unlike the action `start`, it lets a replaced primary return as a follower. */
  async bringBack(nodes: readonly string[], onCommand: EngineCallRecorder): Promise<void> {
    for (const node of nodes) await this.lab.prepareReturn?.(node);
    await this.actOnNodes(nodes, 'start', onCommand);
  }

  /**
   * Records the link faults that exist before the trial. Call it before the trial's first link fault.
   * @param existingLinks the user's link faults, which each {@link heal} restores
   */
  async prepareLinkFaults(existingLinks: readonly LabLink[]): Promise<void> {
    if (this.store.record.links === null) await this.store.updateRecord({ links: existingLinks });
    await this.#recordBrokenNodes(this.fenceableNodes);
  }

  async #recordBrokenNodes(nodes: readonly string[]): Promise<void> {
    const { broken: recordedNodes } = this.store.record;
    const broken = [...new Set([...recordedNodes, ...nodes])];
    if (broken.length > recordedNodes.length) await this.store.updateRecord({ broken });
  }

  /**
   * Registers the undo of a fault inside a node, e.g. of a stopped service. It is not stored, so only this process can
   * run it.
   */
  addUndo(undo: () => Promise<void>): void {
    this.#undos.push(undo);
  }

  /** Restores the link faults from before the trial, except those that have expired. */
  async heal(onCommand = ignoreCommand): Promise<void> {
    const unexpiredLinks = this.store.record.links?.filter(({ until }) => until === undefined || until > Date.now());
    if (unexpiredLinks !== undefined) await this.lab.replaceLinkFaults(unexpiredLinks, onCommand);
  }

  /** Ends all faults. @throws LabError of the first that failed, after all were tried */
  async end(onCommand = ignoreCommand): Promise<void> {
    const healing = this.heal(onCommand);
    // Heal the links first, because a node that starts has its link faults applied again.
    await Promise.allSettled([healing]);
    // `healing` is awaited again, so that its failure is thrown only after the nodes were tried.
    await waitForAll([healing, ...this.store.record.broken.map((node) => this.#reviveNode(node, onCommand))]);
    for (let undo = this.#undos.pop(); undo !== undefined; undo = this.#undos.pop()) await undo();
  }

  /** Resumes, reconnects or starts a node, as its current state requires. */
  async #reviveNode(name: string, onCommand: EngineCallRecorder): Promise<void> {
    const node = await this.lab.findNode(name);
    if (node === null) return;
    // The fencing of a paused node takes effect as soon as the node resumes, so it has to be started anew anyway.
    const needsPowerCycle = node.state === 'paused' && this.fenceableNodes.includes(name);
    if (node.state === 'paused') await node.runAction(needsPowerCycle ? 'kill' : 'resume', onCommand);
    // Reconnect before starting, because the node's servers need their addresses when they start.
    if (node.cut) await node.runAction('reconnect', onCommand);
    if (!needsPowerCycle && (node.state === 'paused' || node.state === 'running')) return;
    await this.lab.prepareReturn?.(name);
    await node.runAction('start', onCommand);
  }
}
