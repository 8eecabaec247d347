import { setTimeout as sleep } from 'node:timers/promises';
import { toWireError, type WireError } from '../../../shared/errors.ts';
import { byTime, laterOf, type LogBatch, type LogNote } from '../../../shared/model/logs.ts';
import { compareNames } from '../../../shared/text/name-order.ts';
import type { TopicInput } from '../../../shared/rpc/topics.ts';
import type { Engine } from '../../engines/engine.ts';
import type { FoundNode } from '../../engines/found.ts';
import type { Labs } from '../../core/labs/labs.ts';
import { requestOf } from '../../core/labs/request-of.ts';
import { unknownNode } from '../../lib/unknown.ts';
import { NodeLogs, type NewLines } from './node-logs.ts';
import { recipeOf, type Catalogue } from '../../core/recipes/catalogue.ts';

export interface LogDeps {
  readonly engine: Pick<Engine, 'exec' | 'copyEndFrom'>;
  readonly labs: Pick<Labs, 'find'>;
  readonly recipes: Catalogue;
}

/**
 * Milliseconds between two looks. After a look that took longer, e.g. at a large lab, the pause is as long as the look.
 */
const pause = 1000;
/** Nodes that are read at the same time. */
const together = 4;
/** Bytes of one look, shared by all files, and the most of one file. `long` has 16 times as much. */
const budget = { all: 8 * 2 ** 20, file: 256 * 2 ** 10 };

/**
 * Sends the end of all logs of a lab, then what is added. It asks again and again instead of keeping `tail -F` in each
 * node: that would end up in snapshots, and could not tell where to continue after a restart.
 * @param end gets null when the lab is destroyed, or an error if it or the node does not exist
 * @returns a function that stops this
 */
export function watchLogs(
  deps: LogDeps,
  input: TopicInput<'logs'>,
  push: (batch: LogBatch) => void,
  end: (error: WireError | null) => void,
): () => void {
  const stopping = new AbortController();
  const { signal } = stopping;
  const logs = new LabLogs(deps, input);
  let last: Omit<LogBatch, 'first'> | null = null;
  let told: readonly LogNote[] | null = null;
  const follow = async () => {
    while (!signal.aborted) {
      const began = Date.now();
      const batch = await logs.look(signal).catch((thrown: unknown) => {
        const { code, message } = toWireError(thrown);
        if (last === null || code === 'input/unknown') throw thrown;
        return { ...last, notes: [{ node: null, text: message, failed: true }] };
      });
      // A node that is being stopped or replaced cannot be read for a moment.
      const notes = batch.notes.filter(({ node }) => last?.notes.some((one) => one.node === node) !== false);
      const isNews = batch.lines.length > 0 || JSON.stringify(notes) !== JSON.stringify(told);
      if (isNews && !signal.aborted) push({ ...batch, notes, first: last === null });
      [last, told] = [{ ...batch, lines: [] }, notes];
      await sleep(Math.max(pause, Date.now() - began), undefined, { signal });
    }
  };
  follow().catch((thrown: unknown) => {
    if (!signal.aborted) end(last === null ? toWireError(thrown) : null);
  });
  return () => stopping.abort();
}

/** The logs of all nodes of a lab, or of one. */
export class LabLogs {
  readonly #nodes = new Map<string, NodeLogs>();

  constructor(
    private readonly deps: LogDeps,
    private readonly input: TopicInput<'logs'>,
  ) {}

  /** What was added since the last look. @throws LabError 'input/unknown' | 'engine/unreachable' */
  async look(signal: AbortSignal): Promise<Omit<LogBatch, 'first'>> {
    const { lab, node: only, long } = this.input;
    const found = await this.deps.labs.find(lab);
    const { logs = [] } = recipeOf(this.deps.recipes, requestOf(lab, found), found);
    const all = found.nodes.toSorted((a, b) => compareNames(a.node, b.node));
    const nodes = all.filter(({ node }) => node === (only ?? node));
    // A node that was there can be missing for a moment, while it is restored.
    if (only !== undefined && nodes.length === 0 && !this.#nodes.has(only)) throw unknownNode(lab, only, all);
    const share = Math.floor(Math.min(budget.file, budget.all / (nodes.length * logs.length)));
    const look = (node: FoundNode) => {
      const reader = this.#nodes.get(node.node) ?? new NodeLogs(this.deps.engine, logs, share * (long ? 16 : 1));
      this.#nodes.set(node.node, reader);
      return reader.look(node, signal);
    };
    const read: NewLines[] = [];
    for (let at = 0; at < nodes.length; at += together)
      read.push(...(await Promise.all(nodes.slice(at, at + together).map(look))));
    return {
      lines: byTime(read.flatMap(({ lines }) => lines)),
      files: logs.map(({ name }) => name),
      notes: read.flatMap(({ notes }) => notes),
      completeFrom: read.map(({ completeFrom }) => completeFrom).reduce(laterOf, null),
    };
  }
}
