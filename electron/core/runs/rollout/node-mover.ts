import { LabError, toWireError, type WireError } from '../../../../shared/errors.ts';
import { pickLayer, withLayer } from '../../../../shared/model/layer.ts';
import { fillNodeCommandTemplates } from '../../../../shared/node-command-templates.ts';
import { escapeControlCharacters } from '../../../../shared/text/printable.ts';
import { formatList } from '../../../../shared/text/sentences.ts';
import { quoteRemedy } from '../../../../shared/verdict/remedy.ts';
import { stopGraceSeconds, type HiddenFile } from '../../../engines/engine.ts';
import type { FoundNode } from '../../../engines/found-resources.ts';
import { labelKeys } from '../../../engines/labels.ts';
import type { NodeSpec } from '../../../engines/specs.ts';
import { tryRead } from '../../../lib/try-read.ts';
import { listDataFolders } from '../../evidence/changes/record-baseline.ts';
import { parseRequestLabel } from '../../labs/read-lab-request.ts';
import { describeCrash, listRestartingServices, type NodeShell } from '../../steps/crashing-services.ts';
import { getLabRecipe } from '../../recipes/catalogue.ts';
import { SecretMasker } from '../../steps/secrets.ts';
import type { Step, StepOf } from '../../steps/step.ts';
import type { RunsDeps } from '../deps.ts';
import { readLab } from '../read-lab.ts';
import { listContainerIds, type NodeMove } from '../recovery/open-changes.ts';
import { requireSnapshotRecord, type SnapshotRecord } from '../snapshots/record.ts';
import { buildRetainDiskSteps, getRetainedDiskName } from '../snapshots/replaced-disks.ts';
import { findSnapshot } from '../snapshots/snapshot-store.ts';
import { buildWorksAgainSteps, isFailureObserved } from './works-again.ts';
import { readLabSecrets } from '../../steps/lab-secrets.ts';

/** The labels that a node has from its saved disk. A container would keep them in place of its new disk's. */
const diskLabels: readonly string[] = [
  labelKeys.snapshot,
  labelKeys.snapshotLab,
  labelKeys.originalImage,
  labelKeys.isStaging,
  labelKeys.staysStopped,
];

const maxNamedFiles = 5;

const formatPaths = (files: readonly HiddenFile[]) =>
  escapeControlCharacters(
    formatList([
      ...files.slice(0, maxNamedFiles).map(({ path }) => path),
      ...(files.length > maxNamedFiles ? [`${files.length - maxNamedFiles} more`] : []),
    ]),
  );

/**
 * Moves nodes to other images, with all their files. A move has these phases:
 * 1. Store its record, stop the node, and save its disk as a snapshot.
 * 2. Put what the node has changed on the new image. The old container still exists, and is started if this fails.
 * 3. Replace the container, which keeps its volumes. Until that is done, the snapshot has the node's files.
 * 4. Start the node, and wait until it works.
 *
 * A node that does not work is moved back in the same way, with the files that it has by then. Its snapshot would lack
 * the writes and votes that it has acknowledged meanwhile.
 */
export class NodeMover {
  /** What to do about a node that works on neither image. Undefined while there is none. */
  brokenNodeAdvice: string | undefined;
  #stepCount = 0;

  /** @param runSteps adds steps to the run, and executes them to their end even if it is cancelled */
  constructor(
    private readonly deps: RunsDeps,
    private readonly lab: string,
    private readonly runSteps: (steps: readonly Step[]) => Promise<void>,
  ) {}

  /** Runs steps under ids that are new in the run. */
  run(steps: readonly Step[]): Promise<void> {
    return this.runSteps(steps.map((step) => ({ ...step, id: `move-${++this.#stepCount}:${step.id}` })));
  }

  /**
   * Runs all phases.
   * @param mayHidePrograms whether to go on if the node's own files hide programs of the new image
   * @returns why the node was rolled back, or null if it works on the new image
   * @throws LabError if it was not moved, or works on neither image
   */
  async move(
    request: Pick<NodeMove, 'node' | 'to' | 'back' | 'worked' | 'earlierSnapshot'>,
    mayHidePrograms: boolean,
  ): Promise<WireError | null> {
    const { engine, openChanges } = this.deps;
    const { node, back } = request;
    const lab = await readLab(this.deps, this.lab);
    const old = await this.#requireContainer(node);
    const move: NodeMove = {
      ...request,
      do: 'move-node',
      old: old.id,
      snapshot: getRetainedDiskName(old),
      isCreated: false,
    };
    const nodes = lab.resources.nodes.map((one) => (one.node === node ? { ...one, state: 'stopped' as const } : one));
    await this.#store(move);
    try {
      await this.run([
        this.#buildStep(
          'stop',
          back === undefined ? `Stop ${node} to roll it back` : `Stop ${node}`,
          this.#listLines('stop', old.name),
          () => engine.nodes.stop(old.id, stopGraceSeconds),
        ),
        ...buildRetainDiskSteps(this.deps, { ...lab, resources: { ...lab.resources, nodes } }, node, { isMove: true }),
      ]);
      await this.carryFiles(move, mayHidePrograms);
    } catch (error) {
      // A rollback stays open, so that `quorate finish` tries it again.
      if (back === undefined) throw error;
      await this.run([
        this.#buildStep('start', `Start ${node} as it was`, this.#listLines('start', old.name), () =>
          engine.nodes.start(old.id),
        ),
      ]);
      await this.removeSnapshots(move);
      await openChanges?.remove(this.lab);
      throw error;
    }
    await this.replaceContainer(move);
    return this.startAndCheck(move);
  }

  /** Phase 2. @throws LabError */
  async carryFiles(move: NodeMove, mayHidePrograms: boolean): Promise<void> {
    const { engine, recipes } = this.deps;
    const { node, to } = move;
    const record = await this.#readRecord(move);
    const dataFolders = listDataFolders(getLabRecipe(recipes, record.request, record)).map((path) =>
      path.replace(/\/+$/, ''),
    );
    const [from, target] = [{ lab: this.lab, name: move.snapshot }, this.#getNewDisk(move)];
    await this.run([
      this.#buildStep(
        'carry',
        `Put the files of ${node} on ${move.back === undefined ? 'its earlier' : 'the new'} image`,
        [],
        async ({ signal, note }) => {
          await engine.snapshots.remove(target);
          // With no record, this snapshot counts as incomplete, and cannot be restored without the node's volumes.
          await engine.snapshots.begin(target, '{}');
          const hidden = await engine.snapshots.carry?.({ node, from, to: target, image: to.tag, dataFolders }, signal);
          if (hidden === undefined) throw new LabError('internal', 'The engine cannot carry files.');
          const programs = hidden.filter(({ isProgram }) => isProgram);
          if (programs.length > 0 && !mayHidePrograms)
            throw new LabError(
              'command/failed',
              `${node} has its own ${formatPaths(programs)}, which would hide the layer's.`,
              {
                fix: `Replace ${node} first, or go on with \`--set force=true\`.`,
              },
            );
          if (hidden.length > 0) note(`it keeps its own ${formatPaths(hidden)}`);
        },
      ),
    ]);
  }

  /** Phase 3. The node has no container that has run since its disk was saved. @throws LabError */
  async replaceContainer(move: NodeMove): Promise<void> {
    const { engine } = this.deps;
    const spec = this.#buildSpec(move, await this.#readRecord(move));
    const { commandLines } = engine.traits;
    const lines = [commandLines.removeNode(spec.name, /* keepVolumes */ true), ...commandLines.createNode(spec)];
    await this.run([
      this.#buildStep('replace', `Replace the container of ${move.node}`, lines, async ({ signal }) => {
        const existing = await this.findContainer(move.node);
        if (existing !== undefined) await engine.nodes.remove(existing.id, { keepVolumes: true });
        await engine.nodes.create(spec, signal);
        await this.#store({ ...move, isCreated: true });
      }),
    ]);
  }

  /** Phase 4, and the rollback. @returns as {@link move} @throws LabError if the node works on neither image */
  async startAndCheck(move: NodeMove): Promise<WireError | null> {
    const { engine, openChanges, recipes, recordBaselines } = this.deps;
    const { node, back, worked, earlierSnapshot } = move;
    const { id, name } = await this.#requireContainer(node);
    await engine.snapshots.remove(this.#getNewDisk(move));
    try {
      await this.run([
        this.#buildStep('start', `Start ${node}`, this.#listLines('start', name), () => engine.nodes.start(id)),
        ...buildWorksAgainSteps(move),
      ]);
    } catch (thrown) {
      const error = toWireError(thrown);
      await this.#refuseIfUnobserved(move, error);
      if (back !== undefined) {
        const crash = await this.#describeCrash(node);
        await this.move({ node, to: back, worked, earlierSnapshot: move.snapshot }, /* mayHidePrograms */ true);
        return crash === null ? error : { ...error, message: crash };
      }
      await openChanges?.remove(this.lab);
      this.brokenNodeAdvice = `The new build may have converted its data. The snapshot ${earlierSnapshot} has its disk from before. To copy the data from the other members: ${quoteRemedy(this.lab, { do: 'replace-member', node })}`;
      throw new LabError('command/failed', `${node} does not work on its earlier image either. ${error.message}`, {
        cause: thrown,
        fix: this.brokenNodeAdvice,
      });
    }
    const record = await this.#readRecord(move).catch(() => null);
    if (record !== null) await recordBaselines?.(engine, this.lab, getLabRecipe(recipes, record.request, record), node);
    await this.removeSnapshots(move);
    if (earlierSnapshot !== undefined) await engine.snapshots.remove({ lab: this.lab, name: earlierSnapshot });
    await openChanges?.remove(this.lab);
    return null;
  }

  /** Removes the snapshots of the node's old and new disk. */
  async removeSnapshots(move: NodeMove): Promise<void> {
    const { snapshots } = this.deps.engine;
    const oldDisk = { lab: this.lab, name: move.snapshot };
    await snapshots.markOperation(oldDisk, null);
    for (const snapshot of [this.#getNewDisk(move), oldDisk]) await snapshots.remove(snapshot);
  }

  async findContainer(node: string): Promise<FoundNode | undefined> {
    const { nodes, listingErrors } = await this.deps.engine.list(this.lab);
    if (listingErrors.length > 0) throw new LabError('engine/unreachable', listingErrors.join(' '));
    return nodes.find((one) => one.node === node);
  }

  /** Leaves the move open unless the node was seen not to work, so that `quorate finish` checks it again. */
  async #refuseIfUnobserved(move: NodeMove, error: WireError): Promise<void> {
    const view = error.code === 'engine/unreachable' ? null : (await tryRead(readLab(this.deps, this.lab)))?.view;
    if (view != null && isFailureObserved(move, view)) return;
    throw new LabError(
      'source/silent',
      `Quorate could not see whether ${move.node} works, so it has left it as it is.`,
      {
        detail: error.message,
      },
    );
  }

  /** Returns why a service keeps exiting, or null if none does. It never fails, since a rollback follows. */
  async #describeCrash(node: string): Promise<string | null> {
    const container = await tryRead(this.findContainer(node));
    if (container == null) return null;
    const labSecrets = await readLabSecrets(this.deps.engine, { nodes: [container], networks: [] });
    const secrets = new SecretMasker().addUserSecrets(Object.values(labSecrets));
    const shell: NodeShell = async (line, argument = '') => {
      const command = ['sh', '-c', line, 'sh', argument];
      const result = await tryRead(this.deps.engine.exec(container.id, command, { timeoutMs: 10_000 }));
      return secrets.mask(result?.stdout ?? '');
    };
    const [folder] = await listRestartingServices(shell);
    return folder === undefined ? null : describeCrash(shell, node, folder);
  }

  async #requireContainer(node: string): Promise<FoundNode> {
    const container = await this.findContainer(node);
    if (container === undefined) throw new LabError('engine/not-found', `The container of ${node} is gone.`);
    return container;
  }

  async #store(move: NodeMove): Promise<void> {
    const containers = listContainerIds(await this.deps.engine.list(this.lab), [move.node]);
    await this.deps.openChanges?.store(this.lab, { title: `Upgrade ${move.node}`, containers, rest: move });
  }

  async #readRecord({ snapshot: name }: NodeMove): Promise<SnapshotRecord> {
    return requireSnapshotRecord(this.lab, name, (await findSnapshot(this.deps.engine, this.lab, name)).record);
  }

  #getNewDisk({ snapshot }: NodeMove) {
    return { lab: this.lab, name: snapshot.replace(/^old-/, 'new-') };
  }

  #buildSpec(move: NodeMove, { nodes: [saved], request }: SnapshotRecord): NodeSpec {
    if (saved === undefined) throw new LabError('internal', `The snapshot ${move.snapshot} has no node.`);
    const { labels } = saved.spec;
    return {
      ...saved.spec,
      snapshot: this.#getNewDisk(move).name,
      takesOver: true,
      labels: {
        ...Object.fromEntries(Object.entries(labels).filter(([key]) => !diskLabels.includes(key))),
        [labelKeys.request]: JSON.stringify(withLayer(parseRequestLabel(labels) ?? request, pickLayer(move.to.layer))),
      },
    };
  }

  #listLines(action: 'start' | 'stop', container: string): readonly string[] {
    return fillNodeCommandTemplates(this.deps.engine.traits.commandLines.nodeActionTemplates, action, container);
  }

  #buildStep(id: string, title: string, lines: readonly string[], run: StepOf<'work'>['run']): Step {
    return {
      kind: 'work',
      id,
      title,
      timeout: 900_000,
      commandLines: lines.map((line) => ({ on: 'engine', line })),
      run,
    };
  }
}
