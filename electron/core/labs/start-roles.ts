import type { DatabaseView, Replica } from '../../../shared/model/database.ts';
import type { FoundNode } from '../../engines/found-resources.ts';

/** Reads the ids of the databases in which a node would start as the primary. Null if its files cannot be read. */
export type ReadRoles = (id: string) => Promise<readonly string[] | null>;

interface Reading {
  /** The node's id, state and start time when its files were read. */
  readonly nodeKey: string;
  /**
   * The ids of the databases in which the node would start as the primary. Null if its files cannot be read, and
   * undefined until they have been read.
   */
  primaryOf?: readonly string[] | null;
}

const isDown = ({ kind }: Replica) => kind === 'gone' || kind === 'stopped' || kind === 'frozen';

/**
 * For servers that are down, reads their files to determine in which role they would start. Observers only know the
 * role of a server that they saw running.
 */
export class StartRoles {
  readonly #readings = new Map<string, Reading>();

  constructor(
    private readonly read: ReadRoles,
    private readonly onChange: () => void,
  ) {}

  /** False while files are being read. */
  get settled(): boolean {
    return [...this.#readings.values()].every(({ primaryOf }) => primaryOf !== undefined);
  }

  /**
   * Returns the databases with `Replica.startsLeading` filled in. Begins to read the nodes that have gone down since
   * the last call.
   */
  mark(databases: readonly DatabaseView[], nodes: readonly FoundNode[]): readonly DatabaseView[] {
    const downNames = databases.flatMap(({ replicas }) => replicas.filter(isDown).map(({ node }) => node));
    const downNodes = nodes.filter(({ node, state }) => downNames.includes(node) && state !== 'created');
    for (const name of this.#readings.keys())
      if (!downNodes.some(({ node }) => node === name)) this.#readings.delete(name);
    for (const node of downNodes) this.#startReading(node);
    if (downNodes.length === 0) return databases;
    return databases.map((database) => ({
      ...database,
      replicas: database.replicas.map((replica) => {
        const primaryOf = isDown(replica) ? this.#readings.get(replica.node)?.primaryOf : null;
        return primaryOf == null ? replica : { ...replica, startsLeading: primaryOf.includes(database.id) };
      }),
    }));
  }

  /** Starts reading a node's files, unless they were already read in the node's present state. */
  #startReading({ id, node, state, since }: FoundNode): void {
    const nodeKey = `${id} ${state} ${since}`;
    if (this.#readings.get(node)?.nodeKey === nodeKey) return;
    const reading: Reading = { nodeKey };
    this.#readings.set(node, reading);
    void this.read(id).then((primaryOf) => {
      reading.primaryOf = primaryOf;
      this.onChange();
    });
  }
}
