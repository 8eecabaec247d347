import { setTimeout as sleep } from 'node:timers/promises';
import { toWireError, type WireError } from '../../../shared/errors.ts';
import { sortLogLines, getLaterTime, type LogBatch, type LogNote } from '../../../shared/model/logs.ts';
import { compareNames } from '../../../shared/text/name-order.ts';
import type { TopicInput } from '../../../shared/rpc/topics.ts';
import { listClientNodes } from '../../engines/clients.ts';
import type { Engines } from '../../engines/engine.ts';
import type { FoundNode } from '../../engines/found-resources.ts';
import type { Labs } from '../../core/labs/labs.ts';
import { readLabRequest } from '../../core/labs/read-lab-request.ts';
import { createNoSuchNodeError } from '../../lib/unknown-errors.ts';
import { NodeLogReader, type NewLogLines } from '../../core/evidence/logs/node-log-reader.ts';
import { getLabRecipe, type Catalogue } from '../../core/recipes/catalogue.ts';
import { ClientLogReader, clientLogName } from './client-log-reader.ts';

export interface LogDependencies {
  /** Without `getForLab`, the output of client nodes is left out. */
  readonly engine: Pick<Engines, 'exec' | 'copyTailFrom'> & Partial<Pick<Engines, 'getForLab'>>;
  readonly labs: Pick<Labs, 'requireResources'>;
  readonly recipes: Catalogue;
}

/**
 * The interval between two polls. After a poll that took longer, e.g. in a large lab, the interval is as long as the
 * poll.
 */
const pollIntervalMs = 1000;
/** The number of nodes that are read at the same time. */
const maxConcurrentNodes = 4;
/** A request can ask for older lines (`long`). It then reads this many times more bytes. */
const olderLinesBudgetFactor = 16;
/** The most bytes that one poll reads, unless older lines are requested (`olderLinesBudgetFactor`). */
const budgetBytes = { total: 8 * 2 ** 20, perFile: 256 * 2 ** 10 };
/** The same limit for the output of a client node, which the engine only counts in lines. */
const budgetLinesPerClient = 2000;

/**
 * Streams a lab's logs: first the end of each file, then the lines that are added. Problems with reading a node are
 * sent as *notes*. It polls instead of running `tail -F` in each node, because that process would end up in snapshots,
 * and could not tell where to continue after a restart.
 * @param onEnd called with null when the lab is destroyed, or with an error if the initial poll fails
 * @returns a function that stops the stream
 */
export function watchLogs(
  deps: LogDependencies,
  input: TopicInput<'logs'>,
  onBatch: (batch: LogBatch) => void,
  onEnd: (error: WireError | null) => void,
): () => void {
  const abortController = new AbortController();
  const { signal } = abortController;
  const labReader = new LabLogReader(deps, input);
  // The result of the previous poll, with all its notes but without its lines. Null during the initial poll.
  let previousBatch: Omit<LogBatch, 'first'> | null = null;
  // The notes that the subscriber has now. Unlike `previousBatch.notes`, these omit notes that were held back.
  let lastSentNotes: readonly LogNote[] | null = null;
  const pollUntilStopped = async () => {
    while (!signal.aborted) {
      const startedAt = Date.now();
      const batch = await labReader.poll(signal).catch((thrown: unknown) => {
        const { code, message } = toWireError(thrown);
        // End the stream if this is the initial poll, or if the lab was destroyed (`input/unknown`).
        if (previousBatch === null || code === 'input/unknown') throw thrown;
        // Report any other failure as a note, in a copy of the previous batch, which has no lines.
        return { ...previousBatch, notes: [{ node: null, text: message, failed: true }] };
      });
      // A node that is being stopped or replaced is briefly unreadable. So after the initial poll, a note is only sent
      // if the previous poll had one for that node too.
      const notes = batch.notes.filter(
        ({ node }) => previousBatch === null || previousBatch.notes.some((note) => note.node === node),
      );
      const hasChanges = batch.lines.length > 0 || JSON.stringify(notes) !== JSON.stringify(lastSentNotes);
      if (hasChanges && !signal.aborted) onBatch({ ...batch, notes, first: previousBatch === null });
      // Drop the lines, so that they are not sent twice if the next poll fails and copies this batch.
      previousBatch = { ...batch, lines: [] };
      lastSentNotes = notes;
      await sleep(Math.max(pollIntervalMs, Date.now() - startedAt), undefined, { signal });
    }
  };
  pollUntilStopped().catch((thrown: unknown) => {
    // A failure of the initial poll is an error. A later one means that the lab was destroyed.
    if (!signal.aborted) onEnd(previousBatch === null ? toWireError(thrown) : null);
  });
  return () => abortController.abort();
}

/** Polls the logs of all nodes of a lab, or of one node, and merges their lines by time. */
export class LabLogReader {
  readonly #readersByNode = new Map<string, NodeLogReader>();
  readonly #clientReader: ClientLogReader;
  #hasPolled = false;

  constructor(
    private readonly deps: LogDependencies,
    private readonly input: TopicInput<'logs'>,
  ) {
    this.#clientReader = new ClientLogReader(budgetLinesPerClient * (input.long === true ? olderLinesBudgetFactor : 1));
  }

  /** Returns the lines that were added since the last poll. @throws LabError 'input/unknown' | 'engine/unreachable' */
  async poll(signal: AbortSignal): Promise<Omit<LogBatch, 'first'>> {
    const { lab, node: onlyNode, long: wantsOlderLines } = this.input;
    const found = await this.deps.labs.requireResources(lab);
    const { logs: logFiles = [] } = getLabRecipe(this.deps.recipes, readLabRequest(lab, found), found);
    const allNodes = found.nodes.toSorted((a, b) => compareNames(a.node, b.node));
    const nodes = allNodes.filter(({ node }) => onlyNode === undefined || node === onlyNode);
    const allClients = listClientNodes(found);
    const clients = allClients.filter(({ node }) => onlyNode === undefined || node === onlyNode);
    // A node that existed at an earlier poll is no error, because it can be missing briefly while a snapshot is
    // restored.
    if (onlyNode !== undefined && nodes.length + clients.length === 0 && !this.#hasPolled)
      throw createNoSuchNodeError(lab, onlyNode, [...allNodes, ...allClients]);
    this.#hasPolled = true;
    const bytesPerFile = Math.floor(
      Math.min(budgetBytes.perFile, budgetBytes.total / (nodes.length * logFiles.length)),
    );
    const pollNode = (node: FoundNode) => {
      const reader =
        this.#readersByNode.get(node.node) ??
        new NodeLogReader(this.deps.engine, logFiles, bytesPerFile * (wantsOlderLines ? olderLinesBudgetFactor : 1));
      this.#readersByNode.set(node.node, reader);
      return reader.poll(node, signal);
    };
    const results: NewLogLines[] = [];
    for (let index = 0; index < nodes.length; index += maxConcurrentNodes)
      results.push(...(await Promise.all(nodes.slice(index, index + maxConcurrentNodes).map(pollNode))));
    for (const client of clients) {
      const labEngine = await this.deps.engine.getForLab?.(lab);
      if (labEngine !== undefined) results.push(await this.#clientReader.poll(labEngine.clients, client));
    }
    return {
      lines: sortLogLines(results.flatMap(({ lines }) => lines)),
      files: [...logFiles.map(({ name }) => name), ...(clients.length === 0 ? [] : [clientLogName])],
      notes: results.flatMap(({ notes }) => notes),
      // The size limit can make a node's reader skip lines. This is the time from which no node's lines are missing, or
      // null if none were skipped.
      completeFrom: results.map(({ completeFrom }) => completeFrom).reduce(getLaterTime, null),
    };
  }
}
