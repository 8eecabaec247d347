import type { FoundNode } from '../../../electron/engines/found-resources.ts';
import type { NodeSpec } from '../../../electron/engines/specs.ts';
import { LabError } from '../../../shared/errors.ts';
import type { FakeEvents } from './fake-events.ts';
import {
  fakeConflictError,
  buildFoundNode,
  fakeNotRunningError,
  isRunningOrPaused,
  type FakeNode,
} from './fake-node.ts';

/** The nodes of a FakeEngine. Each change causes the same events as in a real engine. */
export class FakeNodes {
  private readonly nodes = new Map<string, FakeNode>();

  constructor(
    private readonly events: FakeEvents,
    private readonly now: () => number,
  ) {}

  get all(): readonly FakeNode[] {
    return [...this.nodes.values()];
  }

  /** Finds a node by its ID only. */
  find(id: string): FakeNode | undefined {
    return this.nodes.get(id);
  }

  /** Returns the node with this ID or name. @throws LabError 'engine/not-found' */
  get(id: string): FakeNode {
    const node = this.nodes.get(id) ?? this.all.find(({ found }) => found.name === id);
    if (node === undefined) throw new LabError('engine/not-found', `No such container: ${id}`);
    return node;
  }

  /**
   * Returns the node with this ID or name, which must be running.
   * @throws LabError 'engine/not-found' | 'node/not-running'
   */
  getRunning(id: string): FakeNode {
    const node = this.get(id);
    if (node.found.state !== 'running') throw fakeNotRunningError(node);
    return node;
  }

  /**
   * Creates a node without starting it.
   * @param files its initial files, from a snapshot or from volumes that it takes over
   */
  create(spec: NodeSpec, id: string, files: Map<string, Uint8Array>): void {
    const found = buildFoundNode(spec, id, this.now());
    this.nodes.set(id, { found, spec, files, processes: new Set(), life: new AbortController() });
    this.events.sendNode(found, 'create');
  }

  /** Checks that no node has this name. @throws LabError 'engine/conflict' */
  assertNameFree(name: string): void {
    if (this.all.some(({ found }) => found.name === name)) throw fakeConflictError(`The name ${name} is in use.`);
  }

  start(node: FakeNode): void {
    if (isRunningOrPaused(node)) return;
    node.life = new AbortController();
    this.update(node, { state: 'running', since: this.now(), exitCode: null });
    node.found.attachedNetworks.forEach(() => this.events.sendNode(node.found, 'connect'));
    this.events.sendNode(node.found, 'start');
  }

  stop(node: FakeNode): void {
    if (!isRunningOrPaused(node)) return;
    this.events.sendNode(node.found, 'kill');
    this.terminate(node, 143);
    this.events.sendNode(node.found, 'stop');
  }

  kill(node: FakeNode): void {
    if (!isRunningOrPaused(node)) return;
    this.events.sendNode(node.found, 'kill');
    this.terminate(node, 137);
  }

  pause(node: FakeNode): void {
    if (node.found.state === 'paused') return;
    if (!isRunningOrPaused(node)) throw fakeNotRunningError(node);
    this.update(node, { state: 'paused', since: null });
    this.events.sendNode(node.found, 'pause');
  }

  unpause(node: FakeNode): void {
    if (node.found.state === 'running') return;
    if (!isRunningOrPaused(node)) throw fakeNotRunningError(node);
    this.update(node, { state: 'running', since: this.now() });
    this.events.sendNode(node.found, 'unpause');
  }

  remove(node: FakeNode): void {
    this.kill(node);
    this.nodes.delete(node.found.id);
    this.events.sendNode(node.found, 'destroy');
  }

  connect(node: FakeNode, network: string, address: string): void {
    if (node.found.attachedNetworks.some((end) => end.network === network)) return;
    const attached = [...node.found.attachedNetworks, { network, address }];
    this.update(node, { attachedNetworks: attached.sort((a, b) => a.network.localeCompare(b.network)) });
    if (isRunningOrPaused(node)) this.events.sendNode(node.found, 'connect');
  }

  disconnect(node: FakeNode, network: string): void {
    if (!node.found.attachedNetworks.some((end) => end.network === network)) return;
    this.update(node, { attachedNetworks: node.found.attachedNetworks.filter((end) => end.network !== network) });
    if (isRunningOrPaused(node)) this.events.sendNode(node.found, 'disconnect');
  }

  /** Marks a node as stopped with this exit code, and kills all its commands. */
  terminate(node: FakeNode, exitCode: number): void {
    this.update(node, { state: 'stopped', since: this.now(), exitCode });
    node.life.abort();
    for (const process of node.processes) process.exit(null);
    this.events.sendNode(node.found, 'die', exitCode);
    node.found.attachedNetworks.forEach(() => this.events.sendNode(node.found, 'disconnect'));
  }

  private update(node: FakeNode, change: Partial<FoundNode>): void {
    node.found = { ...node.found, ...change };
  }
}
