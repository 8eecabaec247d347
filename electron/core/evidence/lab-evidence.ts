import type { NodeEvidence } from '../../../shared/model/evidence.ts';
import type { LabView } from '../../../shared/model/lab.ts';
import type { FoundNode } from '../../engines/found-resources.ts';
import { EvidencePoll, type EvidenceSource } from './evidence-poll.ts';
import type { EvidenceContext } from './evidence-source.ts';
import { listTroubledNodes } from './troubled-nodes.ts';

/** Gathers the evidence of the nodes in trouble while a lab is watched, and adds it to the lab's views. */
export class LabEvidence {
  readonly #polls: readonly EvidencePoll[];

  constructor({ onChange }: EvidenceContext) {
    const sources: readonly EvidenceSource[] = [];
    this.#polls = sources.map((source) => new EvidencePoll(source, onChange));
  }

  /** True while the last view lacks evidence that is being read. */
  get isPending(): boolean {
    return this.#polls.some(({ isPending }) => isPending);
  }

  /** Returns the view with the evidence that is known, and starts reading that of the nodes in trouble. */
  annotateView(view: LabView, nodes: readonly FoundNode[]): LabView {
    const troubledNodes = listTroubledNodes(view).flatMap((name) => nodes.find(({ node }) => node === name) ?? []);
    for (const poll of this.#polls) poll.setNodes(troubledNodes);
    const evidence = troubledNodes
      .map(({ node }) => this.#merge(node))
      .filter(({ newLogLines, changes, gaps = [] }) => newLogLines.length + changes.length + gaps.length > 0);
    return evidence.length === 0 ? view : { ...view, evidence };
  }

  close(): void {
    for (const poll of this.#polls) poll.close();
  }

  #merge(node: string): NodeEvidence {
    const parts = this.#polls.map((poll) => poll.get(node));
    const gaps = parts.flatMap((part) => part.gaps ?? []);
    return {
      node,
      newLogLines: parts.flatMap(({ newLogLines = [] }) => newLogLines),
      changes: parts.flatMap(({ changes = [] }) => changes),
      ...(gaps.length > 0 && { gaps }),
    };
  }
}
