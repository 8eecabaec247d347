import { LabError } from '../../../shared/errors.ts';
import type { Millis, Observed } from '../../../shared/model/observed.ts';
import type { NodeSockets } from '../../engines/nodes/node-sockets.ts';
import type { WatchedNode } from './node-sources.ts';
import type { ObservedLab, SourceOptions } from './observed-lab.ts';
import { PolledSource } from './polled-source.ts';

/** A question that is put to every running node again and again. */
export interface Poll<Report> {
  /**
   * Asks one node, and must end within a time limit, as `askSocket` does. Reports are compared as JSON.
   * @throws LabError if the node does not respond
   */
  probe(node: { readonly node: string; readonly sockets: NodeSockets }): Promise<Report>;
  /** Milliseconds between two questions; 1000 if absent. */
  readonly every?: number;
}

/** What is known about one node. */
export interface Seen<Report> extends WatchedNode {
  /** It is running, and has answered the last question. */
  readonly answers: boolean;
  /** It is too early to say that it does not respond. */
  readonly asking: boolean;
  /** The last one since the node started. It is kept while the node does not respond, and after it has stopped. */
  readonly report: Report | null;
  readonly lastAnswerAt: Millis | null;
}

/** Polls all nodes of a lab. @returns a function for what is known about each */
export function pollNodes<Report>(lab: ObservedLab, poll: Poll<Report>): () => readonly Seen<Report>[] {
  const sources = lab.sources((options) => new ProbeSource(options, poll));
  return () =>
    sources.nodes.map((node) => {
      const source = sources.of(node.name);
      return {
        ...node,
        answers: node.state === 'running' && source?.answers === true,
        asking: sources.asking(node.name),
        report: source?.report ?? null,
        lastAnswerAt: source?.lastAnswerAt ?? null,
      };
    });
}

/** @param source what was asked, e.g. `PostgreSQL` */
export function observedBy(
  source: string,
  { answers, asking, lastAnswerAt }: Pick<Seen<unknown>, 'answers' | 'asking' | 'lastAnswerAt'>,
): Observed {
  return { source, observedAt: lastAnswerAt, answers, ...(asking ? { asking } : {}) };
}

class ProbeSource<Report> extends PolledSource {
  report: Report | null = null;

  constructor(
    private readonly options: SourceOptions,
    private readonly question: Poll<Report>,
  ) {
    super(options.now);
    void this.poll();
  }

  protected async ask(): Promise<void> {
    const { node, sockets } = this.options;
    try {
      this.report = await this.question.probe({ node, sockets });
      this.heard();
    } catch (error) {
      if (!(error instanceof LabError)) throw error;
      this.silent();
    }
  }

  protected asked(): void {
    if (this.isNews(this.answers, this.report)) this.options.onChange();
  }

  protected pause(): number {
    return this.question.every ?? 1000;
  }
}
