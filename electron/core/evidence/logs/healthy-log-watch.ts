import type { Millis } from '../../../../shared/model/observed.ts';
import type { Warning } from '../../../../shared/model/warning.ts';
import type { FoundNode } from '../../../engines/found-resources.ts';
import { Poller } from '../../../lib/poller.ts';
import { adviseUnknownCause } from '../../recipes/causes.ts';
import { patienceMs } from '../evidence-poll.ts';
import type { EvidenceContext, EvidencePart } from '../evidence-source.ts';
import type { KindTally } from './kind-tally.ts';
import type { LabLogs } from './lab-logs.ts';
import { isRecentError, isUnexplainedError, maxErrorAgeMs } from './new-errors.ts';
import { listRepeatedErrors } from './repeated-errors.ts';
import { chooseTellingLines, formatLineText } from './telling-lines.ts';

/** The pause between two checks: usually, and while a warning is shown, so that it ends soon after its error. */
const intervalsMs = { quiet: 60_000, warned: 5000 };
/** The most warnings about repeated errors in a lab. */
const maxWarnings = 3;
/** The most further nodes whose baseline is read. */
const maxComparedNodes = 3;

interface Findings {
  /** About the errors that keep repeating, by the key of their kind of line. */
  readonly warningByKey: ReadonlyMap<string, Warning>;
  readonly partByNode: ReadonlyMap<string, EvidencePart>;
}

const nothing: Findings = { warningByKey: new Map(), partByNode: new Map() };

/** Looks for new errors, and for those that keep repeating, in the logs of a lab in which nothing else is wrong. */
export class HealthyLogWatch {
  #findings = nothing;
  #nodes: readonly FoundNode[] = [];
  /** When the lab was last seen with a fault, or being changed. */
  #disturbedAt: Millis = 0;
  #isDisturbed = false;
  #isPending = false;
  #patienceTimer: NodeJS.Timeout | undefined;
  readonly #poller: Poller;

  constructor(
    private readonly context: EvidenceContext,
    private readonly logs: LabLogs,
  ) {
    this.#poller = new Poller((signal) => this.#poll(signal), undefined, context.pace);
  }

  /** True during the first check. */
  get isPending(): boolean {
    return this.#isPending && !this.#isDisturbed;
  }

  get warnings(): readonly Warning[] {
    return [...this.#findings.warningByKey.values()];
  }

  /** Returns a node's new errors, and why its logs could not be read. */
  get(node: string): EvidencePart {
    return this.#findings.partByNode.get(node) ?? {};
  }

  /** Takes note of the lab's state, and starts the checks. They pause while the lab has a fault or is being changed. */
  follow(nodes: readonly FoundNode[], isDisturbed: boolean): void {
    this.#nodes = nodes.filter(({ state }) => state === 'running');
    if (isDisturbed || this.#isDisturbed) this.#disturbedAt = this.context.now();
    if (isDisturbed) this.#findings = nothing;
    this.#isDisturbed = isDisturbed;
    if (this.#patienceTimer !== undefined) return;
    this.#isPending = true;
    const reportDelay = () => {
      const parts = this.#nodes.map(
        ({ node }) => [node, { gaps: [`The logs of ${node} have not been read yet.`] }] as const,
      );
      this.#publish({ ...nothing, partByNode: new Map(parts) });
    };
    this.#patienceTimer = setTimeout(reportDelay, patienceMs).unref();
    this.#poller.request();
  }

  close(): void {
    this.#poller.close();
    clearTimeout(this.#patienceTimer);
  }

  async #poll(signal: AbortSignal): Promise<number> {
    const disturbedAt = this.#disturbedAt;
    const findings = this.#isDisturbed ? nothing : await this.#check(this.#nodes);
    clearTimeout(this.#patienceTimer);
    if (!signal.aborted) this.#publish(this.#disturbedAt === disturbedAt ? findings : nothing);
    return findings.warningByKey.size > 0 ? intervalsMs.warned : intervalsMs.quiet;
  }

  #publish(findings: Findings): void {
    const fingerprint = ({ warningByKey, partByNode }: Findings) =>
      JSON.stringify([...warningByKey.keys(), ...partByNode]);
    const hasChanged = this.#isPending || fingerprint(findings) !== fingerprint(this.#findings);
    this.#findings = findings;
    this.#isPending = false;
    if (hasChanged) this.context.onChange();
  }

  async #check(nodes: readonly FoundNode[]): Promise<Findings> {
    const { logs, context } = this;
    // Taken before the reads, so that a slow read does not look like a pause of an error.
    const now = context.now();
    const gaps = await Promise.all(nodes.map((node) => logs.poll(node, now - maxErrorAgeMs)));
    const partByNode = new Map<string, EvidencePart>(
      nodes.map(({ node }, index) => [node, { gaps: gaps[index] ?? [] }]),
    );
    const lab = nodes.map((found) => ({
      found,
      node: found.node,
      startedAt: found.since ?? 0,
      kinds: logs.listKinds(found.node),
    }));
    // The baseline and the history are only read if they matter.
    const mayBeNew = (kind: KindTally) =>
      isRecentError(kind, now) &&
      kind.latestLine.at > this.#disturbedAt &&
      !logs.isFromDeploy(kind.latestLine) &&
      logs.isNew(kind);
    const suspects = lab.filter(({ kinds }) => kinds.some(mayBeNew));
    if (suspects.length === 0) return { ...nothing, partByNode };
    const [lastChangeAt, deployTimes] = await Promise.all([
      context.readLastChangeTime(),
      // Without a baseline, it is unknown whether the error is normal.
      Promise.all(suspects.map(({ found }) => logs.loadBaseline(found).catch(() => null))),
      // The node may have taken over the role of another one, and its lines with it.
      Promise.allSettled(nodes.slice(0, maxComparedNodes).map((node) => logs.loadBaseline(node))),
    ]);
    const deployedAt = Math.max(...deployTimes.map((time) => time ?? Infinity));
    const changedAt = Math.max(this.#disturbedAt, lastChangeAt);
    const startedAt = Math.max(...lab.map((node) => node.startedAt));
    const warningByKey = new Map<string, Warning>();
    for (const own of suspects) {
      const since = Math.max(deployedAt, changedAt);
      const kind = listRepeatedErrors(own, lab, { now, since }).find((one) => logs.isNew(one));
      if (kind !== undefined && !warningByKey.has(kind.key) && warningByKey.size < maxWarnings)
        // An existing warning keeps its quote, so that it does not change with each occurrence.
        warningByKey.set(kind.key, this.#findings.warningByKey.get(kind.key) ?? buildWarning(kind));
      const newLogLines = chooseTellingLines(own.kinds, {
        now,
        since,
        isNew: (one) => logs.isNew(one) && isUnexplainedError(one, { now, deployedAt, changedAt, startedAt }),
        isCommon: () => false,
      });
      partByNode.set(own.node, { ...partByNode.get(own.node), newLogLines });
    }
    return { warningByKey, partByNode };
  }
}

function buildWarning({ latestLine }: KindTally): Warning {
  const { node, file, at } = latestLine;
  return {
    code: 'log/repeated-error',
    informational: true,
    node,
    message: `${node} keeps logging an error that the healthy lab did not log.`,
    ...adviseUnknownCause(),
    quote: { node, text: formatLineText(latestLine), log: { file, at } },
  };
}
