import type { DatabaseView } from '../../../shared/model/database.ts';
import type { Replica } from '../../../shared/model/replica.ts';
import type { FoundNode } from '../../engines/found-resources.ts';

/** Reads the ids of the databases in which a node would start as the primary. Null if its files cannot be read. */
export type ReadRoles = (nodeId: string) => Promise<readonly string[] | null>;

interface RoleReading {
  /** Identifies the node's container and state at the time of the read. */
  readonly nodeStateKey: string;
  /**
   * The ids of the databases in which the node would start as the primary. Null if its files cannot be read, and
   * undefined until they have been read.
   */
  primaryDatabaseIds?: readonly string[] | null;
}

const isDown = ({ kind }: Replica) => kind === 'gone' || kind === 'stopped' || kind === 'frozen';

/**
 * For servers that are down, reads their files to determine in which role they would start. Observers only know the
 * role of a server that they saw running.
 */
export class StartRoles {
  readonly #readingByNode = new Map<string, RoleReading>();

  constructor(
    private readonly readRoles: ReadRoles,
    private readonly onChange: () => void,
  ) {}

  /** False while files are being read. */
  get settled(): boolean {
    return [...this.#readingByNode.values()].every(({ primaryDatabaseIds }) => primaryDatabaseIds !== undefined);
  }

  /**
   * Returns the databases with `startsLeading` set on each replica that is down, if its role is known. Also starts to
   * read the files of the nodes that have gone down since the last call.
   */
  withStartRoles(databases: readonly DatabaseView[], nodes: readonly FoundNode[]): readonly DatabaseView[] {
    const downNames = databases.flatMap(({ replicas }) => replicas.filter(isDown).map(({ node }) => node));
    const downNodes = nodes.filter(({ node, state }) => downNames.includes(node) && state !== 'created');
    for (const name of this.#readingByNode.keys())
      if (!downNodes.some(({ node }) => node === name)) this.#readingByNode.delete(name);
    for (const node of downNodes) this.#startReading(node);
    if (downNodes.length === 0) return databases;
    return databases.map((database) => ({
      ...database,
      replicas: database.replicas.map((replica) => {
        const databaseIds = isDown(replica) ? this.#readingByNode.get(replica.node)?.primaryDatabaseIds : null;
        return databaseIds == null ? replica : { ...replica, startsLeading: databaseIds.includes(database.id) };
      }),
    }));
  }

  /** Starts reading a node's files, unless they were already read in the node's present state. */
  #startReading({ id, node, state, since }: FoundNode): void {
    const nodeStateKey = `${id} ${state} ${since}`;
    if (this.#readingByNode.get(node)?.nodeStateKey === nodeStateKey) return;
    const reading: RoleReading = { nodeStateKey };
    this.#readingByNode.set(node, reading);
    void this.readRoles(id).then((databaseIds) => {
      reading.primaryDatabaseIds = databaseIds;
      this.onChange();
    });
  }
}
