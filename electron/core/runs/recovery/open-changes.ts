import { basename, join } from 'node:path';
import * as v from 'valibot';
import { formatInputNames } from '../../../../shared/model/data.ts';
import { omitKeys } from '../../../../shared/omit-keys.ts';
import type { Warning } from '../../../../shared/model/warning.ts';
import { advise } from '../../../../shared/verdict/remedy.ts';
import type { FoundResources, FoundNode } from '../../../engines/found-resources.ts';
import { readLabId } from '../../../engines/lab-id.ts';
import { createLabRecordFiles, type LabRecords } from '../../../lib/state/lab-records.ts';
import { readLabelledRequest } from '../../steps/labelled-request.ts';
import { layerInput } from '../../../../shared/model/layer.ts';

// Some changes cannot be undone after a certain point, so `quorate finish` must complete them if they are interrupted:
// - The move of a node to the image of another layer.
// - The replacement of a node, once its old container is removed.
// - A *quorum recovery*, an action that rebuilds a cluster from one surviving node and abandons the others.
// - The loading of data.
//
// Such a change stores a record beforehand. The record *applies* only while the lab's containers are those that it
// expects. Otherwise the change never reached that point, or the user has changed the lab since.
//
// For example, replacing `node-3` records the containers of `node-1` and `node-2`. While the old container of `node-3`
// exists, the lab has one too many, so the record does not apply. The new container of `node-3` is allowed as an extra.
//
// A deploy that has yet to load its `data` has a record of its own, which outlasts all other changes of the lab.

const stringList = v.pipe(v.array(v.string()), v.readonly());

const layerImageSchema = v.object({ tag: v.string(), layer: layerInput });

const nodeMoveSchema = v.object({
  do: v.literal('move-node'),
  node: v.string(),
  /** The id of the node's old container, and the snapshot that gets its disk. */
  old: v.string(),
  snapshot: v.string(),
  to: layerImageSchema,
  /** Where the node goes if it does not work. Missing if this move is such a rollback. */
  back: v.optional(layerImageSchema),
  /** In a rollback: the snapshot of the move that it reverts. */
  earlierSnapshot: v.optional(v.string()),
  /** Set before the new container is first started. The snapshot is out of date from then on. */
  isCreated: v.boolean(),
  /** What worked before, and has to work again. */
  worked: v.object({
    programs: stringList,
    databases: stringList,
    followed: stringList,
    settled: v.object({
      leading: stringList,
      answering: v.record(v.string(), v.number()),
      members: v.record(v.string(), v.string()),
      chassis: v.exactOptional(stringList),
    }),
  }),
});

/** The move of a node to another image, with its files. */
export type NodeMove = v.InferOutput<typeof nodeMoveSchema>;

const loadSchema = v.object({
  do: v.literal('load-data'),
  /** The {@link getNodeChangeTime} of each of the record's `containers`. */
  starts: v.optional(v.array(v.nullable(v.number()))),
  /** The backup of the earlier data, and the node in which the load leaves the last writes for it. */
  backup: v.optional(v.object({ id: v.pipe(v.string(), v.digits()), node: v.string() })),
});

/** A load of data whose switch has begun. */
export type OpenLoad = v.InferOutput<typeof loadSchema>;

const openChangeSchema = v.object({
  /** The title of the change's run. */
  title: v.string(),
  /** The sorted ids of the containers that the change leaves in place. */
  containers: stringList,
  /**
   * The containers of the nodes that a quorum recovery abandons. They exist until its last step deletes them. `since`
   * is each one's {@link getNodeChangeTime}: if that changes, the container has run again and may have new writes.
   * In a restore, they are the containers that it replaces.
   */
  retained: v.optional(v.array(v.object({ id: v.string(), since: v.nullable(v.number()) }))),
  /** What remains to be done. */
  rest: v.variant('do', [
    /**
     * Replaces a node. `old` is the id of its old container, and is missing if it had none. `zone` is its zone, and
     * `memberName` its name in the cluster, if that differs from `node`.
     */
    v.object({
      do: v.literal('replace-member'),
      node: v.string(),
      old: v.optional(v.string()),
      zone: v.optional(v.string()),
      memberName: v.optional(v.string()),
    }),
    v.object({
      do: v.literal('action'),
      action: v.string(),
      node: v.nullable(v.string()),
      /** The nodes that a quorum recovery abandons. */
      gaveUp: stringList,
      settings: v.optional(v.record(v.string(), v.union([v.string(), v.number(), v.boolean()]))),
    }),
    loadSchema,
    /** This record never applies. The restore's marker in the engine says that it is unfinished. */
    v.object({ do: v.literal('restore-snapshot') }),
    nodeMoveSchema,
    /** The rest of a deploy, and then the load of its `data`. Only 0.6.0 stores this in place of {@link DueData}. */
    v.object({ do: v.literal('load-initial-data') }),
  ]),
});

/** The record of an open (unfinished) change. */
export type OpenChange = v.InferOutput<typeof openChangeSchema>;

const dueDataSchema = v.object({
  paths: stringList,
  /** When the deploy began, by the clock of this computer. */
  deployedAt: v.optional(v.number()),
});

/** The files that a deploy has yet to load. */
export type DueData = v.InferOutput<typeof dueDataSchema>;

type LabObjects = Pick<FoundResources, 'nodes' | 'networks'>;

/** Lists the sorted ids of a lab's containers. */
export const listContainerIds = (
  { nodes }: Pick<FoundResources, 'nodes'>,
  exceptNodes: readonly string[] = [],
): readonly string[] => nodes.flatMap(({ node, id }) => (exceptNodes.includes(node) ? [] : id)).toSorted();

/** Returns a timestamp that changes with each start of a node, or null if the engine reports none. */
export const getNodeChangeTime = ({ since, lastStartedAt }: FoundNode): number | null => since ?? lastStartedAt ?? null;

/**
 * Whether a container may exist in addition to the record's `containers`, because the change itself accounts for it:
 * - In a replacement, the node's new container.
 * - In a move, the node's old or new container.
 * - In a quorum recovery, an abandoned container that is still to be deleted, and has not been started or stopped.
 */
function isAllowedExtraContainer({ retained = [], rest: remainingWork }: OpenChange, found: FoundNode): boolean {
  const { id, node } = found;
  if (remainingWork.do === 'move-node') return node === remainingWork.node;
  if (remainingWork.do === 'replace-member') {
    const { node: replacedNode, old: oldContainerId } = remainingWork;
    return node === replacedNode && oldContainerId !== undefined && id !== oldContainerId;
  }
  return retained.some((one) => one.id === id && one.since === getNodeChangeTime(found));
}

function appliesTo(change: OpenChange, { nodes: allNodes }: Pick<FoundResources, 'nodes'>): boolean {
  if (change.rest.do === 'restore-snapshot') return false;
  // The follow-ups of a deploy can add and remove nodes.
  if (change.rest.do === 'load-initial-data') return allNodes.some(({ id }) => change.containers.includes(id));
  const nodes = allNodes.filter((node) => !isAllowedExtraContainer(change, node));
  return listContainerIds({ nodes }).join() === change.containers.join();
}

/**
 * Stores the record of each lab's unfinished change, in one file per lab. The lab's lock keeps two processes from
 * writing the same file at once.
 */
export class OpenChanges {
  readonly #records: LabRecords<OpenChange>;
  /** By lab id, because a snapshot can bring an earlier lab of the same name back. */
  readonly #dueData: LabRecords<Readonly<Record<string, DueData>>>;

  /** @param stateFolder the user's state folder */
  constructor(stateFolder: string) {
    this.#records = createLabRecordFiles(join(stateFolder, 'changes'));
    this.#dueData = createLabRecordFiles(join(stateFolder, 'due-data'));
  }

  /** Returns the stored record of a lab, whether or not it still applies, or null if there is none. */
  async readStored(lab: string): Promise<OpenChange | null> {
    const parsed = v.safeParse(openChangeSchema, await this.#records.read(lab));
    return parsed.success ? parsed.output : null;
  }

  /**
   * Returns the record of a lab if it applies, which means that the change must be completed. Otherwise returns null.
   * @param findNodes is called only if there is a record
   */
  async findApplicable(lab: string, findNodes: () => Promise<LabObjects>): Promise<OpenChange | null> {
    const change = await this.readStored(lab);
    if (change !== null && appliesTo(change, await findNodes())) return change;
    const dueData = await this.findDueData(lab, findNodes);
    if (dueData === null) return null;
    const title = `Load ${formatInputNames(dueData.paths.map((path) => basename(path)))} into ${lab}`;
    return { title, containers: [], rest: { do: 'load-initial-data' } };
  }

  /** Removes the record of a lab's change unless it applies. */
  async removeUnlessApplicable(lab: string, findNodes: () => Promise<Pick<FoundResources, 'nodes'>>): Promise<void> {
    const change = await this.readStored(lab);
    if (change === null || !appliesTo(change, await findNodes())) await this.remove(lab);
  }

  /**
   * Returns the files that the deploy of a lab has yet to load, or null. The labels alone never count, since somebody
   * else's lab could name any file of this computer.
   * @param findObjects is called only if there is a record
   */
  async findDueData(lab: string, findObjects: () => Promise<LabObjects>): Promise<DueData | null> {
    const [change, dueDataByLabId] = await Promise.all([this.readStored(lab), this.#readDueData(lab)]);
    const releasedRecord = change?.rest.do === 'load-initial-data' ? change : null;
    if (Object.keys(dueDataByLabId).length === 0 && releasedRecord === null) return null;
    const objects = await findObjects();
    if (releasedRecord !== null && appliesTo(releasedRecord, objects))
      return { paths: readLabelledRequest(objects.nodes).data ?? [] };
    return new Map(Object.entries(dueDataByLabId)).get(readLabId(objects) ?? '') ?? null;
  }

  /** @throws Error of the file system */
  async storeDueData(lab: string, labId: string, dueData: DueData): Promise<void> {
    await this.#dueData.write(lab, { ...(await this.#readDueData(lab)), [labId]: dueData });
  }

  /** @param labId if omitted, the records of all labs of this name are removed */
  async removeDueData(lab: string, labId?: string | null): Promise<void> {
    const others = labId === undefined ? {} : omitKeys(await this.#readDueData(lab), labId ?? '');
    await (Object.keys(others).length === 0 ? this.#dueData.remove(lab) : this.#dueData.write(lab, others));
  }

  async #readDueData(lab: string): Promise<Readonly<Record<string, DueData>>> {
    const parsed = v.safeParse(v.record(v.string(), dueDataSchema), await this.#dueData.read(lab));
    return parsed.success ? parsed.output : {};
  }

  /**
   * Returns the node of a replacement that was interrupted before the old container was removed, or null. That node may
   * already have left its cluster.
   */
  async findHalfRemovedNode(
    lab: string,
    findNodes: () => Promise<Pick<FoundResources, 'nodes'>>,
  ): Promise<string | null> {
    const remainingWork = (await this.readStored(lab))?.rest;
    if (remainingWork?.do !== 'replace-member') return null;
    const { node: replacedNode, old: oldContainerId } = remainingWork;
    return (await findNodes()).nodes.some(({ id }) => id === oldContainerId) ? replacedNode : null;
  }

  /** Stores the record of a lab's change. @throws Error of the file system */
  store(lab: string, change: OpenChange): Promise<void> {
    return this.#records.write(lab, change);
  }

  remove(lab: string): Promise<void> {
    return this.#records.remove(lab);
  }
}

/** Builds the warning about an unfinished change that no process is running any more. */
export const buildInterruptedChangeWarning = (lab: string, { title }: OpenChange): Warning => ({
  code: 'change/interrupted',
  message: `"${title}" has not run to its end.`,
  ...advise(lab, 'Complete it', { do: 'finish' }),
});
