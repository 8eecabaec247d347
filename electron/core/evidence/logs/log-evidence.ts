import { setMaxListeners } from 'node:events';
import type { LabView } from '../../../../shared/model/lab.ts';
import type { Millis } from '../../../../shared/model/observed.ts';
import type { Warning } from '../../../../shared/model/warning.ts';
import { explainUnhealthy } from '../../../../shared/verdict/health.ts';
import type { FoundNode } from '../../../engines/found-resources.ts';
import type { EvidenceSource } from '../evidence-poll.ts';
import type { EvidenceContext, EvidencePart } from '../evidence-source.ts';
import { isLeftToItself } from '../troubled-nodes.ts';
import type { KindTally } from './kind-tally.ts';
import { LabLogs } from './lab-logs.ts';
import { HealthyLogWatch } from './healthy-log-watch.ts';
import { chooseTellingLines } from './telling-lines.ts';

/** How long a fault can be in the logs before a view shows it. */
const detectionDelayMs = 60_000;
/** The most nodes without a trouble whose logs are read for comparison. */
const maxBystanders = 2;

/** Finds what is new in the logs of a lab: the lines of its nodes in trouble, and the errors of a healthy lab. */
export class LogEvidence implements EvidenceSource {
  readonly subject = 'logs';
  readonly intervalMs = 5000;
  readonly #abortController = new AbortController();
  readonly #logs: LabLogs;
  readonly #healthyWatch: HealthyLogWatch;
  #nodes: readonly FoundNode[] = [];
  #troubledNodes: readonly string[] = [];
  /** When this process last saw the lab without any trouble. */
  #healthyAt: Millis = 0;

  constructor(private readonly context: EvidenceContext) {
    // Each running command listens to the signal, and all nodes are read at once.
    setMaxListeners(Infinity, this.#abortController.signal);
    this.#logs = new LabLogs(context.engine, context.recipe.logs ?? [], this.#abortController.signal);
    this.#healthyWatch = new HealthyLogWatch(context, this.#logs);
  }

  /** True while the logs of a healthy lab are checked for the first time. */
  get isPending(): boolean {
    return this.#healthyWatch.isPending;
  }

  /**
   * Takes note of the lab's state, and returns the warnings about errors that keep repeating.
   * @param isSettled false while the view still lacks the first responses, so that it only seems to have faults
   */
  follow(view: LabView, nodes: readonly FoundNode[], isSettled: boolean): readonly Warning[] {
    if ((this.context.recipe.logs ?? []).length === 0) return [];
    this.#nodes = nodes;
    this.#logs.keepOnly(nodes);
    const isHealthy = isLeftToItself(view) && explainUnhealthy(view) === null;
    this.#healthyWatch.follow(nodes, view.state === 'forming' || (isSettled && !isHealthy));
    const warnings = isHealthy ? this.#healthyWatch.warnings : [];
    if (isHealthy && isSettled && warnings.length === 0 && !this.isPending) this.#healthyAt = view.at;
    return warnings;
  }

  /** Returns the new errors of a node, as long as nothing is wrong with the lab. */
  getNewErrors(node: string): EvidencePart {
    return this.#healthyWatch.get(node);
  }

  /** Takes note of the nodes in trouble. The others are bystanders, whose lines are probably routine. */
  setTroubledNodes(nodes: readonly string[]): void {
    this.#troubledNodes = nodes;
  }

  readonly read = async (node: FoundNode): Promise<EvidencePart> => {
    if ((this.context.recipe.logs ?? []).length === 0) return {};
    const logs = this.#logs;
    const running = this.#nodes.filter(({ state }) => state === 'running');
    const bystanders = running.filter((one) => !this.#troubledNodes.includes(one.node)).slice(0, maxBystanders);
    const troubled = running.filter((one) => this.#troubledNodes.includes(one.node));
    const readOwnLogs = async () => ({ gaps: await logs.poll(node), deployedAt: await logs.loadBaseline(node) });
    const [{ gaps, deployedAt }, baselines] = await Promise.all([
      readOwnLogs(),
      // The other nodes only serve for comparison, so this node's lines are shown even if they cannot be read.
      Promise.allSettled([...troubled, ...bystanders].map((one) => logs.loadBaseline(one))),
      Promise.allSettled(bystanders.map((one) => logs.poll(one))),
    ]);
    if (deployedAt === null)
      return {
        gaps: [`What is new in the logs of ${node.node} is not known, because the end of its deploy was not recorded.`],
      };
    const healthyUntil = this.#healthyAt - detectionDelayMs;
    // Until another node had joined or was upgraded, this one logged about Quorate's own work.
    const joinTimes = baselines.map((result) => (result.status === 'fulfilled' ? (result.value ?? 0) : 0));
    const newLogLines = chooseTellingLines(logs.listKinds(node.node), {
      now: node.state === 'running' ? this.context.now() : (node.since ?? this.context.now()),
      since: Math.max(deployedAt, healthyUntil, ...joinTimes),
      isNew: (kind) => logs.isNew(kind),
      isCommon: ({ key }: KindTally) => bystanders.some((one) => logs.hasLogged(one.node, key)),
    });
    return { newLogLines, gaps };
  };

  close(): void {
    this.#abortController.abort();
    this.#healthyWatch.close();
  }
}
