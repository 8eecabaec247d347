import { createDockerCommandLines } from '../../../electron/engines/docker/command-lines.ts';
import type {
  AlternativeEngines,
  Engine,
  EngineImages,
  EngineNetworks,
  EngineNodes,
  Engines,
  EngineSnapshots,
  EngineVolumes,
} from '../../../electron/engines/engine.ts';
import type { EngineEvent, FoundResources, FoundNode } from '../../../electron/engines/found-resources.ts';
import { createUnsupportedClients } from '../../../electron/engines/clients.ts';
import type { EngineLinks, EngineSidecars } from '../../../electron/engines/links.ts';
import type { AttachedProcess, AttachOptions, ExecOptions, ExecResult } from '../../../electron/engines/node-access.ts';
import type { EngineTraits } from '../../../electron/engines/traits.ts';
import { LabError } from '../../../shared/errors.ts';
import type { EngineHealth } from '../../../shared/model/engine.ts';
import { normaliseLinks } from '../../../shared/links/change.ts';
import { compareNames } from '../../../shared/text/name-order.ts';
import { FakeCalls, type FakeCall } from './fake-calls.ts';
import { FakeEvents } from './fake-events.ts';
import { simulateExec, type FakeExec } from './fake-exec.ts';
import { FakeImages } from './fake-images.ts';
import { FakeNetworks } from './fake-networks.ts';
import { assertFakeCallNotCancelled, fakeNotRunningError, isRunningOrPaused, type FakeNode } from './fake-node.ts';
import { FakeNodes } from './fake-nodes.ts';
import { FakeProcess, type FakeProgram } from './fake-process.ts';
import { FakeSnapshots } from './fake-snapshots.ts';
import { answerPings } from './fake-relay.ts';
import { FakeVolumes } from './fake-volumes.ts';

/**
 * An in-memory container engine that behaves like a real one (test/engine/contract.test.ts tests both). Tests script
 * the commands in nodes with `onExec` and `onAttach`, inject failures with `fail`, and make the engine unreachable with
 * `goAway`.
 */
export class FakeEngine implements Engine, Engines {
  readonly traits: EngineTraits;
  /** Returns the results of commands. The default is exit code 0 without output. */
  onExec: (exec: FakeExec) => Partial<ExecResult> | Promise<Partial<ExecResult>> = () => ({});
  /** Called for each attached or sidecar command, so that the test can script its output and exit. */
  onAttach: (program: FakeProgram) => void = answerPings;
  usage = { cpuPercent: 1.5, memoryMiB: 64 };

  private readonly callLog = new FakeCalls();
  private readonly sentEvents: FakeEvents;
  private readonly storedNodes: FakeNodes;
  private readonly storedNetworks: FakeNetworks;
  private readonly storedImages = new FakeImages(() => this.storedNodes.all);
  private readonly storedVolumes = new FakeVolumes();
  private readonly storedSnapshots = new FakeSnapshots();
  private readonly runningSidecars = new Map<string, FakeProcess>();
  private lastId = 0;

  /** @param idPrefix distinguishes the ids of several engines */
  constructor(
    traits: Partial<EngineTraits> = {},
    now: () => number = Date.now,
    private readonly idPrefix = '',
  ) {
    const { cli = 'docker', unsupportedFeatures } = traits;
    const lines = createDockerCommandLines(cli, unsupportedFeatures);
    this.traits = { kind: 'fake', cli, commandLines: lines, scriptCommandLines: lines, hasSidecars: true, ...traits };
    this.sentEvents = new FakeEvents(now);
    this.storedNodes = new FakeNodes(this.sentEvents, now);
    this.storedNetworks = new FakeNetworks(this.sentEvents, () => this.newId());
  }

  /** All calls in order, e.g. `createNode a-node-1`, `exec a-node-1 microovn status`. */
  get calls(): string[] {
    return this.callLog.lines;
  }

  /** Tags of the existing images. */
  get imageTags(): Set<string> {
    return this.storedImages.tags;
  }

  /** Makes the `nth` call of a method fail, counted from this point, e.g. `fail('createNode', 2)`. */
  fail(method: FakeCall, nth = 1, error = new LabError('engine/refused', `The engine could not ${method}.`)): void {
    this.callLog.fail(method, nth, error);
  }

  /** Makes the `nth` call of `method` never return. Resolves when that call is made. */
  hang(method: FakeCall, nth = 1): Promise<void> {
    return this.callLog.hang(method, nth);
  }

  /** Makes the engine unreachable: all calls fail with `engine/unreachable`, and events end. */
  goAway(): void {
    this.callLog.away = true;
    this.sentEvents.end();
  }

  comeBack(): void {
    this.callLog.away = false;
  }

  /** Simulates a node that exits by itself with this exit code. */
  die(id: string, exitCode: number): void {
    this.storedNodes.terminate(this.storedNodes.get(id), exitCode);
  }

  /** Adds a network that does not belong to Quorate. */
  addForeignNetwork(name: string, subnet: string): void {
    this.storedNetworks.addForeign(name, subnet);
  }

  health(): Promise<EngineHealth> {
    const common = { engine: 'fake', version: '1', apiVersion: '1', cores: 2, memoryMiB: 2048, tried: [] };
    return Promise.resolve(
      this.callLog.away
        ? { ...common, state: 'stopped', message: 'The engine is away.', fix: 'fake start' }
        : { ...common, state: 'ready', message: 'Fake 1 is ready.', fix: '' },
    );
  }

  /** Returns this engine for every engine target, because it is the only one. */
  getByTarget(): Promise<Engine> {
    return Promise.resolve(this);
  }

  findAlternatives(): Promise<AlternativeEngines> {
    return Promise.resolve({ respondingEngines: [], dockerFix: null });
  }

  getForLab(): Promise<Engine> {
    return Promise.resolve(this);
  }

  readonly images: EngineImages = {
    exists: (tag) => this.callLog.run('hasImage', [tag], () => this.imageTags.has(tag)),
    pull: (tag, _onLine, signal) => this.callLog.run('pullImage', [tag], () => this.storedImages.pull(tag, signal)),
    import: (source, signal) =>
      this.callLog.run('importImage', [source.tag], () => this.storedImages.add(source, signal)),
    build: (source, onLine, signal) =>
      this.callLog.run('buildImage', [source.tag], async () => {
        await this.storedImages.add(source, signal);
        onLine(`Successfully tagged ${source.tag}`);
      }),
    remove: (tag) => this.callLog.run('removeImage', [tag], () => this.storedImages.remove(tag)),
    list: () => this.callLog.run('listImages', [], () => this.storedImages.list()),
  };

  readonly networks: EngineNetworks = {
    create: (spec, signal) =>
      this.callLog.run('createNetwork', [spec.name], () => {
        assertFakeCallNotCancelled(signal);
        return this.storedNetworks.create(spec);
      }),
    remove: (name) =>
      this.callLog.run('removeNetwork', [name], () => this.storedNetworks.remove(name, this.storedNodes.all)),
    listSubnets: () =>
      this.callLog.run('subnets', [], () => this.storedNetworks.all.map(({ subnet, name }) => ({ subnet, name }))),
    list: () => this.callLog.run('listNetworks', [], () => this.storedNetworks.all),
  };

  readonly nodes: EngineNodes = {
    create: (spec, signal) =>
      this.callLog.run('createNode', [spec.name], () => {
        assertFakeCallNotCancelled(signal);
        this.storedNodes.assertNameFree(spec.name);
        const disk = this.storedSnapshots.getSavedFiles(spec);
        if (spec.snapshot === undefined && !this.imageTags.has(spec.image))
          throw new LabError('image/unavailable', `There is no image ${spec.image}.`);
        for (const { name } of spec.networks) this.storedNetworks.assertExists(name);
        const { files, labels } = this.storedVolumes.createOrReuse(spec);
        disk.forEach((content, path) => files.set(path, content));
        const id = this.newId();
        this.storedNodes.create({ ...spec, labels: { ...spec.labels, ...labels } }, id, files);
        return id;
      }),
    start: (id) => this.runNodeCall('start', id, [], (node) => this.storedNodes.start(node)),
    stop: (id, graceSeconds) =>
      this.runNodeCall('stop', id, [String(graceSeconds)], (node) => this.storedNodes.stop(node)),
    kill: (id) => this.runNodeCall('kill', id, [], (node) => this.storedNodes.kill(node)),
    pause: (id) => this.runNodeCall('pause', id, [], (node) => this.storedNodes.pause(node)),
    unpause: (id) => this.runNodeCall('unpause', id, [], (node) => this.storedNodes.unpause(node)),
    remove: (id, { keepVolumes = false } = {}) =>
      this.callLog.run('removeNode', [this.getNodeName(id)], () => {
        const node = this.storedNodes.find(id);
        if (node === undefined) return;
        for (const sidecar of this.runningSidecars.values()) if (sidecar.node.id === id) sidecar.exit(137);
        this.storedVolumes.release(node, keepVolumes);
        this.storedNodes.remove(node);
      }),
    connect: (id, network, address) =>
      this.runNodeCall('connect', id, [network, address], (node) => {
        this.storedNetworks.assertExists(network);
        this.storedNodes.connect(node, network, address);
      }),
    disconnect: (id, network) =>
      this.runNodeCall('disconnect', id, [network], (node) => this.storedNodes.disconnect(node, network)),
  };

  readonly links: EngineLinks = {
    change: async (lab, edit, { signal, onCommand }) => {
      const [line] = await this.links.previewCommands(lab, edit, '');
      if (line === undefined) return this.storedNetworks.links(lab);
      return this.callLog.run('changeLinks', [lab], () => {
        assertFakeCallNotCancelled(signal);
        this.storedNetworks.setLinks(lab, normaliseLinks(edit(this.storedNetworks.links(lab))));
        onCommand?.(line, Promise.resolve());
        return this.storedNetworks.links(lab);
      });
    },
    previewCommands: async (lab, edit) => {
      const before = normaliseLinks(this.storedNetworks.links(lab));
      return JSON.stringify(normaliseLinks(edit(before))) === JSON.stringify(before) ? [] : [`fake links ${lab}`];
    },
  };

  readonly sidecars: EngineSidecars = {
    run: ({ node, purpose, command }, signal) =>
      this.callLog.run('runSidecar', [node.name, ...command], () => {
        assertFakeCallNotCancelled(signal);
        const targetNode = this.storedNodes.get(node.id);
        if (targetNode.found.state !== 'running' && targetNode.found.state !== 'paused')
          throw fakeNotRunningError(targetNode);
        const name = `${node.name}-${purpose}-${this.newId().slice(-6)}`;
        const process = new FakeProcess(targetNode.found, command, { tty: false, signal });
        this.runningSidecars.set(name, process);
        signal.addEventListener('abort', () => void process.kill(), { once: true });
        this.onAttach(process);
        return process;
      }),
    list: (lab) =>
      this.callLog.run('sidecars', [lab], () =>
        [...this.runningSidecars].filter(([, one]) => one.node.lab === lab && !one.hasExited).map(([name]) => name),
      ),
    remove: (name) => this.callLog.run('removeSidecar', [name], () => this.runningSidecars.get(name)?.exit(137)),
  };

  readonly clients = createUnsupportedClients('a fake engine');

  readonly volumes: EngineVolumes = {
    list: (lab) => this.callLog.run('volumes', [lab], () => this.storedVolumes.listNames(lab)),
    remove: (name) =>
      this.callLog.run('removeVolume', [name], () => this.storedVolumes.remove(name, this.storedNodes.all)),
  };

  readonly snapshots: EngineSnapshots = {
    begin: (snapshot, record) =>
      this.callLog.run('beginSnapshot', [snapshot.lab, snapshot.name], () =>
        this.storedSnapshots.begin(snapshot, record),
      ),
    replaceRecord: async (snapshot, record) => this.storedSnapshots.replaceRecord(snapshot, record),
    save: (id, snapshot, signal) =>
      this.runNodeCall('saveNode', id, [snapshot.name], (node) => {
        assertFakeCallNotCancelled(signal);
        this.storedSnapshots.save(node, snapshot);
      }),
    stage: (id, snapshot) =>
      this.runNodeCall('stageNode', id, [snapshot.name], (node) =>
        this.storedSnapshots.stage(node, snapshot, this.callLog),
      ),
    list: (lab) =>
      this.callLog.run('listSnapshots', lab === undefined ? [] : [lab], () => this.storedSnapshots.list(lab)),
    remove: (snapshot) =>
      this.callLog.run('removeSnapshot', [snapshot.lab, snapshot.name], () => this.storedSnapshots.remove(snapshot)),
    markOperation: (snapshot, work) => {
      const args = [snapshot.lab, snapshot.name, work ?? 'ended'];
      return this.callLog.run('noteSnapshot', args, () => this.storedSnapshots.note(snapshot, work));
    },
  };

  exec(id: string, command: readonly string[], options: ExecOptions): Promise<ExecResult> {
    return this.callLog.run('exec', [this.getNodeName(id), ...command], () => {
      const node = this.storedNodes.getRunning(id);
      return simulateExec({ node: node.found, command, options }, node.life.signal, (exec) => this.onExec(exec));
    });
  }

  attach(id: string, command: readonly string[], options: AttachOptions): Promise<AttachedProcess> {
    return this.callLog.run('attach', [this.getNodeName(id), ...command], () => {
      const node = this.storedNodes.getRunning(id);
      const process = new FakeProcess(node.found, command, options);
      node.processes.add(process);
      process.onEnd(() => node.processes.delete(process));
      options.signal?.addEventListener('abort', () => void process.kill(), { once: true });
      this.onAttach(process);
      return process;
    });
  }

  copyInto(
    id: string,
    files: readonly { readonly path: string; readonly content: string | Uint8Array; readonly mode: number }[],
  ): Promise<void> {
    const paths = files.map(({ path }) => path);
    return this.runNodeCall('copyInto', id, paths, (node) => {
      for (const { path, content } of files) node.files.set(path, Buffer.from(content));
    });
  }

  copyLargeInto: Engine['copyLargeInto'] = () => Promise.resolve(false);

  copyFrom(id: string, path: string): Promise<Uint8Array | null> {
    return this.runNodeCall('copyFrom', id, [path], (node) => node.files.get(path) ?? null);
  }

  async copyTailFrom(id: string, path: string, maxBytes: number): ReturnType<Engine['copyTailFrom']> {
    const content = await this.copyFrom(id, path);
    return content && { fileSize: content.length, bytes: content.subarray(Math.max(0, content.length - maxBytes)) };
  }

  listFolder(id: string, path: string): Promise<readonly string[] | null> {
    return this.runNodeCall('listFolder', id, [path], (node) => {
      const below = [...node.files.keys()].filter((file) => file.startsWith(`${path}/`));
      return below.length === 0
        ? null
        : [...new Set(below.flatMap((file) => file.slice(path.length + 1).split('/', 1)))];
    });
  }

  copyFolderFrom(id: string, path: string): Promise<ReadonlyMap<string, Uint8Array> | null> {
    return this.runNodeCall('copyFolderFrom', id, [path], (node) => {
      if (node.files.has(path)) throw new LabError('input/invalid', `${path} is not a folder.`, { field: 'path' });
      const files = [...node.files].filter(([file]) => file.slice(0, file.lastIndexOf('/')) === path);
      return files.length === 0
        ? null
        : new Map(files.map(([file, content]) => [file.slice(path.length + 1), content]));
    });
  }

  list(lab?: string): Promise<FoundResources> {
    if (this.callLog.away)
      return Promise.resolve({ nodes: [], networks: [], listingErrors: ['fake: The engine is away.'] });
    return this.callLog.run('list', lab === undefined ? [] : [lab], () => {
      const isInScope = (item: { readonly lab: string }) => (lab === undefined ? item.lab !== '' : item.lab === lab);
      const nodes = this.storedNodes.all.map(({ found }) => found).filter(isInScope);
      nodes.sort((a, b) => compareNames(a.name, b.name));
      return { nodes, networks: this.storedNetworks.all.filter(isInScope), listingErrors: [] };
    });
  }

  inspectNode(id: string): Promise<FoundNode | null> {
    return this.callLog.run('inspectNode', [this.getNodeName(id)], () => this.storedNodes.find(id)?.found ?? null);
  }

  events(onEvent: (event: EngineEvent) => void, onEnd: () => void, signal: AbortSignal): Promise<void> {
    return this.callLog.run('events', [], () => this.sentEvents.follow(onEvent, onEnd, signal));
  }

  stats(id: string): Promise<{ readonly cpuPercent: number; readonly memoryMiB: number }> {
    return this.runNodeCall('stats', id, [], (node) => {
      if (!isRunningOrPaused(node)) throw fakeNotRunningError(node);
      return this.usage;
    });
  }

  close(): void {
    this.sentEvents.close();
  }

  private runNodeCall<T>(
    method: FakeCall,
    id: string,
    args: readonly string[],
    act: (node: FakeNode) => T,
  ): Promise<T> {
    return this.callLog.run(method, [this.getNodeName(id), ...args], () => act(this.storedNodes.get(id)));
  }

  private getNodeName(id: string): string {
    return this.storedNodes.find(id)?.found.name ?? id;
  }

  private newId(): string {
    this.lastId += 1;
    return this.idPrefix + this.lastId.toString(16).padStart(64, '0');
  }
}
