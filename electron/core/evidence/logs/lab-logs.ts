import type { LogLine } from '../../../../shared/model/logs.ts';
import type { Millis } from '../../../../shared/model/observed.ts';
import type { FoundNode } from '../../../engines/found-resources.ts';
import type { NodeAccess } from '../../../engines/node-access.ts';
import type { LogFile } from '../../recipes/log-file.ts';
import { readBaselineTime } from '../changes/baseline-file.ts';
import { dateUntimedLines, readKindsUntil } from './baseline-kinds.ts';
import { isFlood, KindTallies, type KindTally } from './kind-tally.ts';
import { listLogsOfRunningNode } from './node-files.ts';
import { NodeLogReader } from './node-log-reader.ts';

/** The most that one poll reads of each log, from its end. */
const maxBytesPerFile = 128 * 2 ** 10;
/** The most kinds that the baseline has. */
const maxBaselineKinds = 10_000;

type LogEngine = Pick<NodeAccess, 'exec' | 'copyFrom' | 'copyTailFrom'>;

/** What is known of the logs of one container. */
interface NodeLogs {
  readonly id: string;
  readonly reader: NodeLogReader;
  readonly tallies: KindTallies;
  /** The latest poll. The next one waits for it, because the reader remembers how far it has read. */
  lastPoll: Promise<unknown>;
  /** When the node's deploy ended, once its kinds until then are in the baseline. Null if that is not recorded. */
  baselineTime: Promise<Millis | null> | null;
}

/**
 * The kinds of line in the logs of a lab, and its *baseline*: the kinds that any node logged until the end of its
 * deploy. The baseline is read from the logs themselves, so it needs no process that has seen the lab healthy.
 */
export class LabLogs {
  readonly #logsByNode = new Map<string, NodeLogs>();
  readonly #baselineKeys = new Set<string>();

  constructor(
    private readonly engine: LogEngine,
    private readonly logs: readonly LogFile[],
    private readonly signal: AbortSignal,
  ) {}

  /** Forgets the nodes that are not among these. */
  keepOnly(nodes: readonly FoundNode[]): void {
    for (const [name, { id }] of this.#logsByNode)
      if (!nodes.some((node) => node.id === id)) this.#logsByNode.delete(name);
  }

  /**
   * Reads the lines that were added to a node's logs.
   * @param changedSince skips the logs that have not changed since then, or since the deploy
   * @returns a sentence for each log that could not be read
   */
  poll(node: FoundNode, changedSince?: Millis): Promise<readonly string[]> {
    const nodeLogs = this.#getOrCreate(node);
    const { reader, tallies } = nodeLogs;
    const poll = nodeLogs.lastPoll.then(async () => {
      const { lines, notes } = await reader.poll(node, this.signal, changedSince);
      for (const { name } of this.logs) {
        const linesOfLog = lines.filter(({ file }) => file === name);
        tallies.add(dateUntimedLines(linesOfLog, reader.getChangeTime(name) ?? 0));
      }
      return notes.filter(({ failed }) => failed).map(({ text }) => text);
    });
    nodeLogs.lastPoll = poll;
    return poll;
  }

  /**
   * Adds a node's part to the baseline, once. Of a node that is not running, only the end of each log can be read, so
   * poll it first.
   * @returns when its deploy ended, or null if that is not recorded
   * @throws LabError if the node cannot be read
   */
  async loadBaseline(node: FoundNode): Promise<Millis | null> {
    const nodeLogs = this.#getOrCreate(node);
    nodeLogs.baselineTime ??= this.#readBaseline(node, nodeLogs.tallies);
    let time: Millis | null = null;
    try {
      time = await nodeLogs.baselineTime;
      return time;
    } finally {
      // Try again next time, because finishing the lab records it.
      if (time === null) nodeLogs.baselineTime = null;
    }
  }

  /** Lists the kinds that a node has logged, as far as it was polled. */
  listKinds(node: string): readonly KindTally[] {
    return this.#logsByNode.get(node)?.tallies.list() ?? [];
  }

  /** Whether a line is from a node's deploy, as far as the node's last poll can tell. */
  isFromDeploy({ node, at }: LogLine): boolean {
    return at <= (this.#logsByNode.get(node)?.reader.deployedAt ?? 0);
  }

  hasLogged(node: string, key: string): boolean {
    return this.#logsByNode.get(node)?.tallies.has(key) === true;
  }

  /** Whether a kind is missing from the parts of the baseline that are loaded, or floods its log. */
  isNew(kind: KindTally): boolean {
    return !this.#baselineKeys.has(kind.key) || isFlood(kind);
  }

  async #readBaseline(node: FoundNode, tallies: KindTallies): Promise<Millis | null> {
    const time = await readBaselineTime(this.engine, node.id);
    if (time === null) return null;
    const files =
      node.state === 'running' ? await listLogsOfRunningNode(this.engine, node, this.logs, this.signal) : [];
    const keys = [
      ...tallies.list().flatMap(({ key, firstAt }) => (firstAt <= time ? [key] : [])),
      // A log that cannot be read yields no lines to compare either, and `poll` reports it.
      ...(await Promise.allSettled(files.map((file) => readKindsUntil(file, time)))).flatMap((result) =>
        result.status === 'fulfilled' ? [...result.value] : [],
      ),
    ];
    for (const key of keys) if (this.#baselineKeys.size < maxBaselineKinds) this.#baselineKeys.add(key);
    return time;
  }

  #getOrCreate({ node, id }: FoundNode): NodeLogs {
    const existing = this.#logsByNode.get(node);
    if (existing?.id === id) return existing;
    const reader = new NodeLogReader(this.engine, this.logs, maxBytesPerFile);
    const created = { id, reader, tallies: new KindTallies(), lastPoll: Promise.resolve(), baselineTime: null };
    this.#logsByNode.set(node, created);
    return created;
  }
}
