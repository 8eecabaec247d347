import type { Millis } from '../../../../shared/model/observed.ts';
import type { Warning } from '../../../../shared/model/warning.ts';
import type { FoundNode } from '../../../engines/found-resources.ts';
import { adviseUnknownCause } from '../../recipes/causes.ts';
import { patienceMs } from '../evidence-poll.ts';
import type { EvidenceContext } from '../evidence-source.ts';
import type { KindTally } from './kind-tally.ts';
import type { LabLogs } from './lab-logs.ts';
import { listRepeatedErrors, maxGapMs } from './repeated-errors.ts';
import { formatLineText } from './telling-lines.ts';

/** The pause between two checks: usually, and while a warning is shown, so that it ends soon after its error. */
const intervalsMs = { quiet: 60_000, warned: 5000 };
/** The most warnings of this kind in a lab. */
const maxWarnings = 3;
/** The most further nodes whose baseline is read. */
const maxComparedNodes = 3;

/** Looks for errors that keep repeating in the logs of a lab in which nothing else seems to be wrong. */
export class RepeatedErrorWatch {
  /** By the key of their kind of line. */
  #warningByKey: ReadonlyMap<string, Warning> = new Map();
  #nodes: readonly FoundNode[] = [];
  /** When the lab was last seen with a fault, or being changed. */
  #disturbedAt: Millis = 0;
  #isDisturbed = false;
  #isPending = false;
  #isClosed = false;
  #timer: NodeJS.Timeout | null = null;

  constructor(
    private readonly context: EvidenceContext,
    private readonly logs: LabLogs,
  ) {}

  /** True during the first check. */
  get isPending(): boolean {
    return this.#isPending && !this.#isDisturbed;
  }

  get warnings(): readonly Warning[] {
    return [...this.#warningByKey.values()];
  }

  /** Takes note of the lab's state, and starts the checks. They pause while the lab has a fault or is being changed. */
  follow(nodes: readonly FoundNode[], isDisturbed: boolean): void {
    this.#nodes = nodes.filter(({ state }) => state === 'running');
    if (isDisturbed || this.#isDisturbed) this.#disturbedAt = this.context.now();
    if (isDisturbed) this.#warningByKey = new Map();
    this.#isDisturbed = isDisturbed;
    if (this.#timer !== null) return;
    this.#isPending = true;
    this.#timer = setTimeout(() => this.#publish(this.#warningByKey), patienceMs).unref();
    void this.#checkAndSchedule();
  }

  close(): void {
    this.#isClosed = true;
    clearTimeout(this.#timer ?? undefined);
  }

  async #checkAndSchedule(): Promise<void> {
    const disturbedAt = this.#disturbedAt;
    const warningByKey = this.#isDisturbed ? new Map() : await this.#check(this.#nodes);
    if (this.#isClosed) return;
    clearTimeout(this.#timer ?? undefined);
    const intervalMs = warningByKey.size > 0 ? intervalsMs.warned : intervalsMs.quiet;
    this.#timer = setTimeout(() => void this.#checkAndSchedule(), intervalMs).unref();
    this.#publish(this.#disturbedAt === disturbedAt ? warningByKey : new Map());
  }

  #publish(warningByKey: ReadonlyMap<string, Warning>): void {
    const hasChanged = this.#isPending || [...warningByKey.keys()].join() !== [...this.#warningByKey.keys()].join();
    this.#warningByKey = warningByKey;
    this.#isPending = false;
    if (hasChanged) this.context.onChange();
  }

  async #check(nodes: readonly FoundNode[]): Promise<ReadonlyMap<string, Warning>> {
    const { logs, context } = this;
    // Taken before the reads, so that a slow read does not look like a pause of an error.
    const now = context.now();
    await Promise.all(nodes.map((node) => logs.poll(node, now - maxGapMs)));
    const findErrors = (since: Millis) => {
      const lab = nodes.map((found) => ({
        found,
        node: found.node,
        startedAt: found.since ?? 0,
        kinds: logs.listKinds(found.node),
      }));
      return lab.flatMap((own) => {
        const kind = listRepeatedErrors(own, lab, { now, since }).find((one) => logs.isNew(one));
        return kind === undefined ? [] : [{ node: own.found, kind }];
      });
    };
    // The baseline and the history are only read if they matter.
    const suspects = findErrors(this.#disturbedAt);
    if (suspects.length === 0) return new Map();
    const [changedAt, deployTimes] = await Promise.all([
      context.readLastChangeTime(),
      // Without a baseline, it is unknown whether the error is normal.
      Promise.all(suspects.map(({ node }) => logs.loadBaseline(node).catch(() => null))),
      // The node may have taken over the role of another one, and its lines with it.
      Promise.allSettled(nodes.slice(0, maxComparedNodes).map((node) => logs.loadBaseline(node))),
    ]);
    const since = Math.max(this.#disturbedAt, changedAt, ...deployTimes.map((time) => time ?? Infinity));
    const warningByKey = new Map<string, Warning>();
    for (const { kind } of findErrors(since))
      if (!warningByKey.has(kind.key) && warningByKey.size < maxWarnings)
        // An existing warning keeps its quote, so that it does not change with each occurrence.
        warningByKey.set(kind.key, this.#warningByKey.get(kind.key) ?? buildWarning(kind));
    return warningByKey;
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
