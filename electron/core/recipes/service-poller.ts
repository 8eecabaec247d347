import type { Millis } from '../../../shared/model/observed.ts';
import type { LogLine } from '../../../shared/model/logs.ts';
import type { Quote } from '../../../shared/model/quote.ts';
import { nodeTimers } from '../../lib/node-timers.ts';
import { tryRead } from '../../lib/try-read.ts';
import type { WatchedNode } from '../observers/node-sources.ts';
import type { ObservedLab, ObserverPart } from '../observers/observed-lab.ts';
import { quoteLogLine } from './causes.ts';
import { parseLogLines, type LogFile } from './log-file.ts';
import { CrashLoopDetector, parseServiceStates, type ServiceState } from './service-states.ts';

/** The poll interval while it is not yet clear whether a service keeps crashing. */
const quickIntervalMs = 600;
const normalIntervalMs = 2000;
const pollTimeoutMs = 3000;

/** How long polling continues after the last request, because a crashing server can seem healthy between crashes. */
const lingerMs = 8000;

/** After this many polls, the poller stops waiting to see whether a service that has just started exits again. */
const maxQuickPolls = 10;

/** A service that has run for less than this has only just started. */
const justStartedSeconds = 3;

/**
 * Prints the status of the services under runit, the process supervisor. The arguments are pairs of a log's owner (or
 * an empty string) and its path. For each pair, prints an ASCII record separator and the last 24 KiB of the log, which
 * is twice what one start of etcd logs.
 */
const statusAndLogsScript = `sv status /etc/service/* 2>/dev/null
while [ $# -gt 0 ]; do printf '\\036'; \${1:+as-user "$1"} tail -c 24576 "$2" 2>/dev/null; shift 2; done; :`;

/** The services and logs of a node at one moment. */
export interface ServiceReport {
  readonly at: Millis;
  readonly services: ReadonlyMap<string, ServiceState & { readonly isCrashing: boolean }>;
  /** The last lines of all logs, oldest first. */
  readonly logLines: readonly LogLine[];
}

/** One failed start logs fewer lines than this, so earlier errors are about something else. */
const linesPerStart = 40;

/** Matches the last words of a program, which only sum up the errors before them. */
const summaryPattern = /\bexiting\b/i;

/**
 * Finds the last error in the log of a service that keeps exiting, or returns null. An error in its configuration may
 * have no level, because a program reads that before it sets up its logging.
 */
export function findExitError({ logLines }: ServiceReport, log: LogFile): Quote | null {
  const line = logLines
    .filter(({ file }) => file === log.name)
    .slice(-linesPerStart)
    .findLast(({ level, text }) => (level === 'error' || /\berror\b/i.test(text)) && !summaryPattern.test(text));
  return line === undefined ? null : quoteLogLine(line);
}

interface PolledNode {
  /** Identifies one start of the node's container. */
  readonly startKey: string;
  readonly crashLoopDetector: CrashLoopDetector;
  lastRequestedAt: Millis;
  pollCount: number;
  report: ServiceReport | null;
  cancelNextPoll: () => void;
}

/**
 * Polls the runit services and the logs of nodes that have a problem, so that warnings can name the cause.
 *
 * Polling of a node starts with the first call of `requestReport`, so a healthy lab costs nothing. It stops when the
 * node stops or restarts, or when no report has been requested for `lingerMs`.
 */
export class ServicePoller implements ObserverPart {
  readonly #polledNodes = new Map<string, PolledNode>();
  #runningNodes: readonly WatchedNode[] = [];

  constructor(
    private readonly lab: ObservedLab,
    private readonly logs: readonly LogFile[],
  ) {}

  /** Whether the polls of some node are still inconclusive. */
  get waiting(): boolean {
    return [...this.#polledNodes.values()].some(isInconclusive);
  }

  /** Takes note of the lab's current nodes, and stops polling those that have stopped or restarted. */
  follow(nodes: readonly WatchedNode[]): void {
    this.#runningNodes = nodes.filter(({ state }) => state === 'running');
    for (const [name, { startKey }] of this.#polledNodes) if (this.#getStartKey(name) !== startKey) this.#forget(name);
  }

  close(): void {
    this.#runningNodes = [];
    for (const name of this.#polledNodes.keys()) this.#forget(name);
  }

  /** Returns the latest report on a node if it is being polled, without starting or extending the polling. */
  peekReport(node: string): ServiceReport | null {
    return this.#polledNodes.get(node)?.report ?? null;
  }

  /** Returns the latest report on a node that has a problem. Each call starts or extends the polling of that node. */
  requestReport(node: string): ServiceReport | null {
    const startKey = this.#getStartKey(node);
    const existing = this.#polledNodes.get(node);
    if (existing !== undefined) existing.lastRequestedAt = this.lab.now();
    else if (startKey !== null) {
      const polled = {
        startKey,
        crashLoopDetector: new CrashLoopDetector(),
        lastRequestedAt: this.lab.now(),
        pollCount: 0,
        report: null,
        cancelNextPoll: () => {},
      };
      this.#polledNodes.set(node, polled);
      void this.#poll(node, polled);
    }
    return this.peekReport(node);
  }

  /** Identifies one start of a node's container. Null if the node is not running. */
  #getStartKey(node: string): string | null {
    const { id, startedAt } = this.#runningNodes.find(({ name }) => name === node) ?? {};
    return id === undefined ? null : `${id} ${startedAt}`;
  }

  #forget(node: string): void {
    this.#polledNodes.get(node)?.cancelNextPoll();
    this.#polledNodes.delete(node);
  }

  /** Polls a node once, stores the report, and schedules the next poll. */
  async #poll(node: string, polled: PolledNode): Promise<void> {
    const { lab } = this;
    const output = await this.#runScript(node);
    const wasForgottenMeanwhile = this.#polledNodes.get(node) !== polled;
    if (wasForgottenMeanwhile) return;
    const at = lab.now();
    // The script prints the record separator (0x1e) before each log.
    const [serviceStatesText = '', ...logTails] = output?.split('\x1e') ?? [];
    const lines = this.logs.flatMap((log, index) =>
      parseLogLines(logTails[index] ?? '', log, { node, previousLine: null, modifiedAt: at }),
    );
    const services = polled.crashLoopDetector.record(parseServiceStates(serviceStatesText), at);
    if (output !== null) polled.report = { at, services, logLines: lines.toSorted((a, b) => a.at - b.at) };
    // An unresponsive node gets no more quick polls, so count them all as used.
    polled.pollCount = output === null ? maxQuickPolls : polled.pollCount + 1;
    const pollAgain = () => {
      const isStillRequested = lab.now() - polled.lastRequestedAt <= lingerMs + lab.pace.maxDelayMs;
      if (isStillRequested) return void this.#poll(node, polled);
      this.#forget(node);
      lab.reportChange();
    };
    // A crash loop only shows to frequent polls.
    const isSteady = !isInconclusive(polled) && ![...services.values()].some(({ isCrashing }) => isCrashing);
    const timers = isSteady ? lab.pace : nodeTimers;
    polled.cancelNextPoll = timers.after(isInconclusive(polled) ? quickIntervalMs : normalIntervalMs, pollAgain);
    lab.reportChange();
  }

  /** Runs the script in a node. Returns null if the node does not respond, which its status already shows. */
  async #runScript(node: string): Promise<string | null> {
    const { engine, nodes } = this.lab;
    const { id = '', timeoutFactor = 1 } = nodes.findByName(node) ?? {};
    const ownerAndPathArgs = this.logs.flatMap(({ owner = '', path }) => [owner, path]);
    const argv = ['sh', '-c', statusAndLogsScript, 'sh', ...ownerAndPathArgs];
    const result = await tryRead(engine.exec(id, argv, { timeoutMs: pollTimeoutMs * timeoutFactor }));
    return result === undefined || result.timedOut ? null : result.stdout;
  }
}

/**
 * Whether the next poll can still change a warning: there is no report yet, or a service has only just started and may
 * exit again.
 */
const isInconclusive = ({ report, pollCount }: PolledNode): boolean =>
  pollCount < maxQuickPolls &&
  (report === null ||
    [...report.services.values()].some(
      ({ isWantedUp, secondsInState: uptimeSeconds, isCrashing }) =>
        isWantedUp && uptimeSeconds < justStartedSeconds && !isCrashing,
    ));
