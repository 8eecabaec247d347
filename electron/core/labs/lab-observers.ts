import type { Millis } from '../../../shared/model/observed.ts';
import { formatTakeSnapshotTitle } from '../../../shared/model/snapshot.ts';
import type { Warning } from '../../../shared/model/warning.ts';
import { listClientNodes } from '../../engines/clients.ts';
import type { NodeAccess } from '../../engines/node-access.ts';
import { LabEvidence } from '../evidence/lab-evidence.ts';
import type { Observer } from '../observers/observer.ts';
import { readDatabasesActiveOnStart } from '../recipes/active-on-start.ts';
import type { Recipe } from '../recipes/recipe.ts';
import { readStoredMembership } from '../recipes/stored-membership.ts';
import { ClientConnectionPoll } from './client-connections.ts';
import { FailedRepairs, type WatchHistory } from './status/present/failed-repairs.ts';
import { withTimeoutFactor } from './found-links.ts';
import type { LabResources } from './lab-resources.ts';
import { OpenRunWatch } from './open-run-watch.ts';
import type { FlightRecorder } from './recorder.ts';
import { SnapshotWatch, type SnapshotInProgress } from './status/excuses/snapshot.ts';
import { StartRoles } from './start-roles.ts';
import { StoredMemberships } from './stored-memberships.ts';
import { UsagePoll } from './usage-poll.ts';
import { shouldFormCluster } from '../recipes/by-hand.ts';
import { FormingWatch, listNodesJoinedByHand } from '../forming/forming-watch.ts';
import type { LabView } from '../../../shared/model/lab.ts';
import type { Pace } from '../../lib/pace.ts';

/** Well below the timeout of an inspection, so that the files of absent servers can still be read within it. */
const firstResponsesMs = 4000;

/**
 * Reads what this process and others have recorded about a lab. Each entry is optional. Without it, the source that
 * needs it is not created.
 */
export interface LabRecords {
  /**
   * Returns the warning about an *open run*: an unfinished trial or other change of the lab, which belongs to another
   * process or was interrupted. Null if there is none.
   */
  readonly findUnfinishedRunWarning?: (lab: string) => Promise<Warning | null>;
  /** Returns the snapshot that is being taken of the lab. */
  readonly findSnapshotInProgress?: (lab: string) => Promise<SnapshotInProgress | null>;
  /** Watches the lab's command history, which shows the repairs that have failed. Returns a function that stops. */
  readonly watchHistory?: (lab: string, ...rest: Parameters<WatchHistory>) => () => void;
  /** Whether to read the logs and files of the nodes, for `LabView.evidence`. */
  readonly gathersEvidence?: boolean;
}

/** What the observers of one lab need from the backend. */
export interface LabObserverDependencies {
  readonly lab: string;
  readonly engine: NodeAccess;
  readonly recorder: FlightRecorder;
  readonly now: () => Millis;
  readonly records: LabRecords;
  readonly pace: Pace;
}

/**
 * Everything that polls one lab while it is watched: the product's observer, and the sources that all recipes share.
 */
export class LabObservers {
  readonly productObserver: Observer;
  /** Finds out which stopped servers would start as a primary. Null if the recipe cannot tell. */
  readonly startRoles: StartRoles | null;
  /** Finds out which absent servers no longer belong to their cluster. Null if the recipe cannot tell. */
  readonly storedMemberships: StoredMemberships | null;
  /** Finds out whether a snapshot has paused the nodes. */
  readonly snapshotWatch: SnapshotWatch | null;
  /** Keeps repairs that have just failed from being offered again. */
  readonly failedRepairs: FailedRepairs | null;
  /** Finds what is new in the logs and files of the nodes. It is null until a watcher needs it. */
  evidence: LabEvidence | null = null;
  /** The poll of processor and memory usage. It is null while no watcher needs it. */
  usagePoll: UsagePoll | null = null;
  /** The poll of the connections of client nodes. It is null while the lab has none. */
  clientConnections: ClientConnectionPoll | null = null;
  /**
   * The poll for open runs of other processes. It is null during a run of this backend, which checks for them itself.
   */
  openRunWatch: OpenRunWatch | null = null;
  /** Follows the steps of forming by hand. It is null until the lab has a node that the user joins. */
  formingWatch: FormingWatch | null = null;
  #hasFirstResponses = false;
  readonly #createdAt: Millis;

  constructor(
    private readonly dependencies: LabObserverDependencies,
    private readonly resources: LabResources,
    private readonly recipe: Recipe,
    private readonly onChange: () => void,
  ) {
    const { lab, engine, records, now, pace } = dependencies;
    this.#createdAt = now();
    const { findSnapshotInProgress, watchHistory } = records;
    this.productObserver = recipe.observe({
      request: resources.request,
      engine,
      now,
      pace,
      onChange,
      getLinks: () => resources.links,
      isFormed: () => shouldFormCluster(resources.request) || this.formingWatch?.hasFormed === true,
    });
    this.startRoles =
      recipe.listDatabasesStartingAsPrimary === undefined
        ? null
        : new StartRoles((id) => readDatabasesActiveOnStart(engine, recipe, id), onChange);
    const read = recipe.readStoredMembership;
    this.storedMemberships =
      read === undefined
        ? null
        : new StoredMemberships(
            (databaseId, replica, nodes) => readStoredMembership(engine, read, nodes, { databaseId, replica }),
            now,
            onChange,
          );
    this.snapshotWatch =
      findSnapshotInProgress === undefined
        ? null
        : new SnapshotWatch({
            findSnapshot: () => findSnapshotInProgress(lab),
            onChange,
            onStartOrEnd: this.#recordSnapshot.bind(this),
            now,
          });
    this.failedRepairs = watchHistory === undefined ? null : new FailedRepairs(watchHistory.bind(null, lab), onChange);
  }

  /**
   * False until the product's observer has first settled, because each server seems to be down before that. One source
   * that hangs does not keep it false for long.
   */
  get hasFirstResponses(): boolean {
    const isOverdue = this.dependencies.now() - this.#createdAt > firstResponsesMs;
    return (this.#hasFirstResponses ||= isOverdue || this.productObserver.isSettled());
  }

  /** Whether every source has responded or timed out. */
  get settled(): boolean {
    const sources = [
      this.openRunWatch,
      this.startRoles,
      this.storedMemberships,
      this.failedRepairs,
      this.clientConnections,
      this.formingWatch,
    ];
    return this.productObserver.isSettled() && sources.every((source) => source?.settled !== false);
  }

  /** Passes the lab's current nodes on to each source. It also starts the optional sources that are needed. */
  followNodes({ needsUsage, needsEvidence }: { readonly needsUsage: boolean; readonly needsEvidence: boolean }): void {
    const { listing, nodes, links } = this.resources;
    const { engine, records, now, pace } = this.dependencies;
    const { onChange } = this;
    if (needsEvidence && records.gathersEvidence === true) this.evidence ??= this.#openEvidence();
    this.snapshotWatch?.updateNodes(listing.nodes);
    if (!needsUsage) this.usagePoll?.close();
    this.usagePoll = needsUsage ? (this.usagePoll ?? new UsagePoll({ engine, now, onChange })) : null;
    this.usagePoll?.setNodes(listing.nodes);
    if (listNodesJoinedByHand(listing).length > 0)
      this.formingWatch ??= new FormingWatch({ engine, now, pace, onChange, onFormed: () => this.#renewEvidence() });
    this.#followClients();
    this.productObserver.updateNodes(withTimeoutFactor(nodes, links));
  }

  /** Passes a view without warnings on to the sources that depend on it. */
  followView(view: LabView): void {
    const { recipe, resources } = this;
    if (view.runId !== null || this.openRunWatch?.isChangedByOtherProcess === true) this.formingWatch?.pause();
    else if (this.hasFirstResponses) this.formingWatch?.follow({ recipe, resources: resources.listing, view });
  }

  #openEvidence(): LabEvidence {
    const { lab, engine, now, pace } = this.dependencies;
    const { recipe, onChange } = this;
    return new LabEvidence({
      lab,
      engine,
      recipe,
      now,
      pace,
      readLastChangeTime: () => this.#readLastChangeTime(),
      onChange,
    });
  }

  /** Forgets what was compared with the old baselines. */
  #renewEvidence(): void {
    this.evidence?.close();
    this.evidence &&= this.#openEvidence();
    this.onChange();
  }

  #followClients(): void {
    const { resources, dependencies, onChange } = this;
    if (listClientNodes(resources.listing).length > 0) {
      this.clientConnections ??= new ClientConnectionPoll(
        dependencies.engine,
        () => resources.listing.nodes,
        onChange,
        dependencies.pace,
      );
      return;
    }
    this.clientConnections?.close();
    this.clientConnections = null;
  }

  /**
   * Restarts the poll for open runs, or stops it while this backend has a run of its own.
   * @param ownRunId the run of this backend that is changing the lab, or null
   * @param initialWarning what to assume until the first poll has finished. Null means that there is no open run. If it
   *   is omitted, that is unknown, and the lab is not `settled` until then
   */
  followOpenRuns(ownRunId: string | null, initialWarning?: null): void {
    const { lab, records } = this.dependencies;
    const readWarning = records.findUnfinishedRunWarning?.bind(null, lab);
    const shouldPoll = readWarning !== undefined && ownRunId === null;
    this.openRunWatch?.close();
    this.openRunWatch = shouldPoll ? new OpenRunWatch(readWarning, this.onChange, initialWarning) : null;
    this.openRunWatch?.poll();
  }

  close(): void {
    for (const source of [
      this.productObserver,
      this.usagePoll,
      this.clientConnections,
      this.storedMemberships,
      this.snapshotWatch,
      this.failedRepairs,
      this.evidence,
      this.openRunWatch,
      this.formingWatch,
    ])
      source?.close();
  }

  /** Reads from the command history when the lab was last changed. Zero if that is not known. */
  #readLastChangeTime(): Promise<Millis> {
    const { lab, records } = this.dependencies;
    return new Promise((resolve) => {
      const unwatch = records.watchHistory?.(lab, ({ entries }) => {
        queueMicrotask(() => unwatch?.());
        resolve(Math.max(0, ...entries.map(({ startedAt, endedAt }) => endedAt ?? startedAt)));
      });
      if (unwatch === undefined) resolve(0);
    });
  }

  /**
   * Adds the start or end of taking a snapshot to the flight recorder, as the event of a run. That is only needed for
   * the snapshots of other processes, because a run of this backend records its own events.
   */
  #recordSnapshot(action: 'start' | 'end', { name, since, isOwnRun }: SnapshotInProgress): void {
    if (isOwnRun) return;
    const { lab, recorder, now } = this.dependencies;
    const attributes = { kind: 'take-snapshot', snapshot: name, ...(action === 'end' ? { state: 'done' } : {}) };
    const event = {
      type: 'run',
      action,
      actor_id: name,
      actor_name: formatTakeSnapshotTitle(lab, name),
      attributes,
    } as const;
    recorder.add(lab, event, action === 'start' ? since : now());
  }
}
