import { stripVTControlCharacters } from 'node:util';
import { LabError } from '../../../shared/errors.ts';
import type { LogLine } from '../../../shared/model/logs.ts';
import type { NewLogLines } from '../../core/evidence/logs/node-log-reader.ts';
import type { EngineClients } from '../../engines/clients.ts';
import type { FoundNode } from '../../engines/found-resources.ts';

/** The name of a client node's only log. */
export const clientLogName = 'output';

/** Reads the output of a lab's client nodes: first its end, and then the lines that are added. */
export class ClientLogReader {
  readonly #cursorsById = new Map<string, string>();

  /** @param maxLines the most lines that one poll reads from one client */
  constructor(private readonly maxLines: number) {}

  async poll(clients: Pick<EngineClients, 'readLog'>, client: FoundNode): Promise<NewLogLines> {
    const { maxLines } = this;
    const cursor = this.#cursorsById.get(client.id);
    const newLines = await clients
      .readLog(client, { maxLines, ...(cursor === undefined ? {} : { cursor }) })
      .catch((error: unknown) => {
        // The application has not started yet, or has just ended.
        if (error instanceof LabError && ['engine/not-found', 'engine/conflict'].includes(error.code)) return [];
        throw error;
      });
    const last = newLines.at(-1);
    if (last !== undefined) this.#cursorsById.set(client.id, last.cursor);
    return {
      lines: newLines.map(({ at, text }): LogLine => ({
        at,
        node: client.node,
        file: clientLogName,
        level: 'info',
        text: stripVTControlCharacters(text),
      })),
      notes: [],
      completeFrom: newLines.length < maxLines ? null : (newLines[0]?.at ?? null),
    };
  }
}
