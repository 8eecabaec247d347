import type { NodeEvidence } from '../../../shared/model/evidence.ts';
import type { LabView } from '../../../shared/model/lab.ts';
import { isInformationalWarning } from '../../../shared/verdict/health.ts';
import type { FoundNode } from '../../engines/found-resources.ts';
import { listDetachedAddresses } from '../../engines/nodes/addresses.ts';
import { readFileChanges } from './changes/read-file-changes.ts';
import { buildInterfaceWarning, readDownInterfaces } from './down-interfaces.ts';
import { EvidencePoll, type EvidenceSource } from './evidence-poll.ts';
import type { EvidenceContext, EvidencePart, ReadEvidence } from './evidence-source.ts';
import { LogEvidence } from './logs/log-evidence.ts';
import { SuppliedQuotes } from './logs/supplied-quotes.ts';
import { isLeftToItself, listTroubledNodes } from './troubled-nodes.ts';

/**
 * Gathers evidence while a lab is watched, and adds it to the lab's views: that of the nodes in trouble, or else the
 * changed files and new errors of all nodes.
 */
export class LabEvidence {
  readonly #polls: readonly EvidencePoll[];
  readonly #logs: LogEvidence;
  readonly #healthyFiles: EvidencePoll;
  readonly #quotes = new SuppliedQuotes();
  #hasSettled = false;

  constructor(context: EvidenceContext) {
    this.#logs = new LogEvidence(context);
    const files: EvidenceSource = {
      subject: 'files',
      intervalMs: 10_000,
      read: async (node, signal) => {
        const { changes, gaps } = await readFileChanges(context.engine, node, context.recipe, signal);
        // The engine takes the node's own address out of this file when it disconnects the node.
        const isDisconnected = listDetachedAddresses(node).length > 0;
        return { changes: changes.filter(({ path }) => !isDisconnected || path !== '/etc/hosts'), gaps };
      },
    };
    const interfaces: EvidenceSource = {
      subject: 'network interfaces',
      intervalMs: 3000,
      read: (node, signal) => readDownInterfaces(context.engine, node, signal),
    };
    const sources = [this.#logs, files, interfaces];
    this.#polls = sources.map((source) => new EvidencePoll(source, context.onChange, context.pace));
    // What a program rewrites by itself needs no explanation as long as nothing is wrong.
    const read: ReadEvidence = (node, signal) =>
      readFileChanges(context.engine, node, context.recipe, signal, { omitsRewrites: true });
    this.#healthyFiles = new EvidencePoll(
      { subject: 'files', intervalMs: 60_000, read },
      context.onChange,
      context.pace,
    );
  }

  /** True while the last view lacks evidence that is being read. */
  get isPending(): boolean {
    return [this.#logs, this.#healthyFiles, ...this.#polls].some(({ isPending }) => isPending);
  }

  /**
   * Returns the view with a warning about each interface that is known to be down. Only the nodes that `annotateView`
   * has found to be in trouble are read, so a healthy lab costs nothing.
   */
  withInterfaceWarnings(view: LabView): LabView {
    const warnings = view.nodes
      // An engine may disconnect a node by setting its interface down, which `reconnect` undoes.
      .filter(({ state, cut }) => state === 'running' && !cut)
      .flatMap(({ name }) =>
        this.#polls
          .flatMap((poll) => poll.get(name).downInterfaces ?? [])
          .map((one) => buildInterfaceWarning(view.name, name, one)),
      );
    if (warnings.length === 0 || !isLeftToItself(view)) return view;
    return { ...view, warnings: [...warnings, ...view.warnings] };
  }

  /**
   * Returns the view with the evidence that is known, and with the warnings and quotes that follow from it. Also
   * starts reading the evidence of the nodes in trouble.
   * @param isSettled whether every observer has responded. Before that, each node seems to be in trouble
   */
  annotateView(plainView: LabView, nodes: readonly FoundNode[], isSettled: boolean): LabView {
    this.#hasSettled ||= isSettled;
    const logWarnings = this.#logs.follow(plainView, nodes, this.#hasSettled);
    const view =
      logWarnings.length === 0 ? plainView : { ...plainView, warnings: [...plainView.warnings, ...logWarnings] };
    // An observer that hangs must not hold back the evidence of a fault that another one has reported.
    const isFaultCertain = this.#hasSettled || view.warnings.some((warning) => !isInformationalWarning(warning));
    const troubledNames = isFaultCertain ? listTroubledNodes(view) : [];
    const troubledNodes = troubledNames.flatMap((name) => nodes.find(({ node }) => node === name) ?? []);
    this.#logs.setTroubledNodes(troubledNames);
    for (const poll of this.#polls) poll.setNodes(troubledNodes);
    const isQuiet = troubledNodes.length === 0 && isLeftToItself(view);
    const quietNodes = isQuiet ? nodes.filter(({ state }) => state === 'running') : [];
    this.#healthyFiles.setNodes(quietNodes);
    if (isQuiet) return isFaultCertain ? this.#withOpenPoints(view, quietNodes) : view;
    const evidence = troubledNodes
      .map(({ node }) =>
        mergeParts(
          node,
          this.#polls.map((poll) => poll.get(node)),
        ),
      )
      .filter(hasContent);
    return evidence.length === 0 ? view : this.#quotes.supply({ ...view, evidence });
  }

  close(): void {
    for (const source of [this.#logs, this.#healthyFiles, ...this.#polls]) source.close();
  }

  /** Adds what a healthy lab does not explain, and names the checks that could not run. */
  #withOpenPoints(view: LabView, nodes: readonly FoundNode[]): LabView {
    const readParts = (node: string) => ({ logs: this.#logs.getNewErrors(node), files: this.#healthyFiles.get(node) });
    const evidence = nodes.map(({ node }) => mergeParts(node, Object.values(readParts(node)))).filter(hasContent);
    const unchecked = nodes.flatMap(({ node }) =>
      Object.entries(readParts(node)).flatMap(([subject, { changes = [], gaps = [] }]) =>
        // Beside changes, a gap says that there are more of them.
        changes.length > 0 ? [] : gaps.map((reason) => ({ subject, reason })),
      ),
    );
    return {
      ...view,
      ...(evidence.length > 0 && { evidence }),
      ...(unchecked.length > 0 && { unchecked: [...(view.unchecked ?? []), ...unchecked] }),
    };
  }
}

function mergeParts(node: string, parts: readonly EvidencePart[]): NodeEvidence {
  const gaps = parts.flatMap((part) => part.gaps ?? []);
  return {
    node,
    newLogLines: parts.flatMap(({ newLogLines = [] }) => newLogLines),
    changes: parts.flatMap(({ changes = [] }) => changes),
    ...(gaps.length > 0 && { gaps }),
  };
}

const hasContent = ({ newLogLines, changes, gaps = [] }: NodeEvidence): boolean =>
  newLogLines.length + changes.length + gaps.length > 0;
