import { LabError } from '../../../shared/errors.ts';
import type { Millis, Observed } from '../../../shared/model/observed.ts';
import type { NodeSockets } from '../../engines/nodes/node-sockets.ts';
import type { WatchedNode } from './node-sources.ts';
import type { ObservedLab, SourceOptions } from './observed-lab.ts';
import { PolledSource } from './polled-source.ts';

/** A query that is sent to every running node at regular intervals. */
export interface NodePoll<Report> {
  /**
   * Queries one node, and must finish within a timeout, as `querySocket` does. A report counts as changed if its JSON
   * differs.
   * @throws LabError if the node does not respond
   */
  query(node: { readonly node: string; readonly sockets: NodeSockets }): Promise<Report>;
  /** Milliseconds between two polls; 1000 if absent. */
  readonly intervalMs?: number;
}

/** A node, with the result of polling it. */
export interface NodePollResult<Report> extends WatchedNode {
  /** True if the node is running, and responded to the last poll. */
  readonly answers: boolean;
  /** True while the initial poll is pending, so that it is too early to call the node unresponsive. */
  readonly asking: boolean;
  /** The last report since the node started. It is kept while the node does not respond, and after it has stopped. */
  readonly report: Report | null;
  readonly lastAnswerAt: Millis | null;
}

/** Polls all nodes of a lab. @returns a function that gives the latest result for each */
export function pollNodes<Report>(
  lab: ObservedLab,
  nodePoll: NodePoll<Report>,
): () => readonly NodePollResult<Report>[] {
  const sources = lab.openSources((options) => new NodePollSource(options, nodePoll));
  return () =>
    sources.nodes.map((node) => {
      const source = sources.get(node.name);
      return {
        ...node,
        answers: node.state === 'running' && source?.answers === true,
        asking: sources.isAwaitingFirstResponse(node.name),
        report: source?.report ?? null,
        lastAnswerAt: source?.lastAnswerAt ?? null,
      };
    });
}

/**
 * Builds the record of whether and when a source last responded.
 * @param sourceName what was queried, e.g. `PostgreSQL`
 */
export function toObserved(
  sourceName: string,
  { answers, asking, lastAnswerAt }: Pick<NodePollResult<unknown>, 'answers' | 'asking' | 'lastAnswerAt'>,
): Observed {
  return { source: sourceName, observedAt: lastAnswerAt, answers, ...(asking ? { asking } : {}) };
}

/** The source on one node: runs the query at regular intervals, and keeps the last report. */
class NodePollSource<Report> extends PolledSource {
  report: Report | null = null;

  constructor(
    private readonly options: SourceOptions,
    private readonly nodePoll: NodePoll<Report>,
  ) {
    super(options.now, options.sockets.pace);
    void this.poll();
  }

  protected async pollOnce(): Promise<void> {
    const { node, sockets } = this.options;
    try {
      this.report = await this.nodePoll.query({ node, sockets });
      this.recordResponse();
    } catch (error) {
      if (!(error instanceof LabError)) throw error;
      this.recordNoResponse();
    }
  }

  protected afterPoll(): void {
    if (this.hasResultChanged(this.answers, this.report)) this.options.onChange();
  }

  protected getPollIntervalMs(): number {
    return this.nodePoll.intervalMs ?? 1000;
  }
}
