import type { DatabaseView } from '../../../shared/model/database.ts';
import type { Millis } from '../../../shared/model/observed.ts';
import type { Replica } from '../../../shared/model/replica.ts';
import type { FoundNode } from '../../engines/found-resources.ts';
import { listReplicasToRead } from '../recipes/stored-membership.ts';

type Stored = NonNullable<Replica['stored']>;

/** Reads what a replica's server has stored about its cluster. It never fails. */
export type ReadStored = (databaseId: string, replica: Replica, nodes: readonly FoundNode[]) => Promise<Stored>;

interface Reading {
  /** Identifies the state of the node and of its server at the time of the read. */
  readonly stateKey: string;
  /** Undefined until the files have been read. */
  stored?: Stored | undefined;
  /** When the files are read again. Undefined while they are being read, and if they cannot change unnoticed. */
  dueAt?: Millis | undefined;
}

/** The files of a server that is down in a running node are read again at most this often, since users edit them. */
const minIntervalMs = 2000;
/** Large files are read so rarely that reading takes no more than this share of the time. */
const maxBusyShare = 0.03;

/** While a server of a quorum-based database is away, reads from the servers' files which cluster each is in. */
export class StoredMemberships {
  #readings = new Map<string, Reading>();
  #timer: NodeJS.Timeout | undefined;
  #isClosed = false;

  constructor(
    private readonly readStored: ReadStored,
    private readonly now: () => Millis,
    private readonly onChange: () => void,
  ) {}

  /** False while files are being read for the first time in their server's present state. */
  get settled(): boolean {
    return [...this.#readings.values()].every(({ stored }) => stored !== undefined);
  }

  /**
   * Returns the databases with `stored` on the replicas that have been read, and starts the reads that are due.
   * @param nodes null to read nothing, and forget what has been read
   */
  withStored(databases: readonly DatabaseView[], nodes: readonly FoundNode[] | null): readonly DatabaseView[] {
    const readings = new Map<string, Reading>();
    const annotated = databases.map((database) => {
      const replicasToRead = listReplicasToRead(database);
      if (nodes === null || replicasToRead.length === 0) return database;
      const replicas = database.replicas.map((replica) => {
        if (!replicasToRead.includes(replica)) return replica;
        const key = `${database.id} ${replica.node}`;
        const reading = this.#refresh(this.#readings.get(key), database.id, replica, nodes);
        readings.set(key, reading);
        return reading.stored === undefined ? replica : { ...replica, stored: reading.stored };
      });
      return { ...database, replicas };
    });
    this.#readings = readings;
    this.#wakeWhenDue();
    return annotated;
  }

  close(): void {
    this.#isClosed = true;
    clearTimeout(this.#timer);
  }

  #refresh(previous: Reading | undefined, databaseId: string, replica: Replica, nodes: readonly FoundNode[]): Reading {
    const node = nodes.find((one) => one.node === replica.node);
    const { answers, clusterId, servers } = replica;
    // A recipe may need a running node to make sense of the files of a stopped one.
    const isAnyRunning = nodes.some(({ state }) => state === 'running');
    const stateKey = JSON.stringify([
      node?.id,
      node?.state,
      node?.since,
      isAnyRunning,
      answers && [clusterId, servers],
    ]);
    const isCurrent = previous?.stateKey === stateKey;
    if (isCurrent && (previous.dueAt ?? Infinity) > this.now()) return previous;
    const reading: Reading = { stateKey, stored: isCurrent ? previous.stored : undefined };
    const startedAt = this.now();
    void this.readStored(databaseId, replica, nodes).then((stored) => {
      const hasChanged = JSON.stringify(stored) !== JSON.stringify(reading.stored);
      reading.stored = stored;
      if (node?.state === 'running' && !answers)
        reading.dueAt = this.now() + Math.max(minIntervalMs, (this.now() - startedAt) / maxBusyShare);
      if (hasChanged) this.onChange();
      this.#wakeWhenDue();
    });
    return reading;
  }

  #wakeWhenDue(): void {
    clearTimeout(this.#timer);
    const dueAt = Math.min(...[...this.#readings.values()].map((reading) => reading.dueAt ?? Infinity));
    if (dueAt === Infinity || this.#isClosed) return;
    this.#timer = setTimeout(this.onChange, Math.max(0, dueAt - this.now()));
  }
}
