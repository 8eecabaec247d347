import { LabError } from '../../../../../shared/errors.ts';
import { listLabLinks } from '../../../../../shared/links/reach.ts';
import type { LabView } from '../../../../../shared/model/lab.ts';
import type { Millis } from '../../../../../shared/model/observed.ts';
import type { Warning } from '../../../../../shared/model/warning.ts';
import { isEffectWarning } from '../../../../../shared/incident/faults.ts';
import { formatRoughDuration } from '../../../../../shared/text/duration.ts';
import { isInformationalWarning } from '../../../../../shared/verdict/health.ts';
import { isLinkSymptom } from '../../../../../shared/verdict/link-warnings.ts';
import type { FoundNode } from '../../../../engines/found-resources.ts';
import type { NodeAccess } from '../../../../engines/node-access.ts';
import { nodeTimers } from '../../../../lib/node-timers.ts';
import { suspensions } from '../../../../lib/suspensions.ts';

/** A command that does nothing takes milliseconds. If it takes this long, a poll has no chance. */
const slowCommandMs = 2000;
/** Evidence of overload explains timeouts for this long, which gives the next polls time to respond. */
const evidenceLifetimeMs = 5000;
/** One node can be slow for reasons of its own, so the command runs in this many. */
const probedNodeCount = { min: 2, max: 3 };

/**
 * Finds out whether polls time out because the servers hang, or because the computer or the engine is overloaded.
 * While a lab's only trouble is timeouts, it runs a control experiment: a command that does nothing, in several nodes.
 * It reports overload if that is slow in all of them, or if this process itself was just held up.
 * Once the command has been fast, the timeouts are the servers' own, and stay so until all servers respond again. Load
 * that comes later therefore hides nothing.
 */
export class OverloadCheck {
  #evidence: { readonly at: Millis; readonly sentence: string } | null = null;
  #isProbing = false;
  #isUndecided = false;
  #areServersAtFault = false;
  #stopTimer: () => void = () => {};
  readonly #closed = new AbortController();

  constructor(
    private readonly engine: Pick<NodeAccess, 'exec'>,
    private readonly now: () => Millis,
    private readonly onChange: () => void,
  ) {}

  /** True if the last view had timeouts for which the control experiment has no result yet. That takes 2 s at most. */
  get isUndecided(): boolean {
    return this.#isUndecided;
  }

  /** Returns the warning about overload, or null if the view shows the cluster's real state. Call it for each view. */
  findWarning(view: LabView, nodes: readonly FoundNode[]): Warning | null {
    this.#isUndecided = false;
    if (!hasTimeouts(view)) {
      this.#areServersAtFault = false;
      return null;
    }
    if (!hasOnlyTimeouts(view)) this.#areServersAtFault = true;
    if (this.#areServersAtFault) return null;
    const stall = suspensions.findLatestStall();
    if (stall !== null && stall.at > (this.#evidence?.at ?? 0))
      this.#evidence = { at: stall.at, sentence: `Quorate itself was held up for ${formatRoughDuration(stall.ms)}` };
    if (!this.#isProbing) void this.#probe(nodes);
    this.#isUndecided = !this.#hasFreshEvidence();
    if (this.#evidence === null || this.#isUndecided) return null;
    return {
      code: 'computer/overloaded',
      message: `This computer or the engine is overloaded. ${this.#evidence.sentence}, so the timeouts of polls say nothing about the servers.`,
      fix: 'Stop other labs or programs, or give the engine more processors and memory.',
    };
  }

  close(): void {
    this.#closed.abort();
    this.#stopTimer();
  }

  #hasFreshEvidence(): boolean {
    return this.#evidence !== null && this.now() - this.#evidence.at < evidenceLifetimeMs;
  }

  async #probe(nodes: readonly FoundNode[]): Promise<void> {
    const probedNodes = nodes.slice(0, probedNodeCount.max);
    const limitMs = slowCommandMs * Math.max(1, ...probedNodes.map(({ timeoutFactor = 1 }) => timeoutFactor));
    this.#isProbing = true;
    const isSlow = await this.#isSlowInAll(probedNodes, limitMs);
    if (this.#closed.signal.aborted) return;
    if (isSlow) {
      const sentence = `A command that does nothing took more than ${limitMs / 1000} s in ${probedNodes.length} nodes`;
      this.#evidence = { at: this.now(), sentence };
    } else if (this.#hasFreshEvidence()) {
      // The load has just ended. Give the polls the rest of the time before the servers are blamed.
      await new Promise<void>((resolve) => (this.#stopTimer = nodeTimers.after(slowCommandMs / 2, resolve)));
    } else this.#areServersAtFault = true;
    this.#isProbing = false;
    this.onChange();
  }

  /** Resolves with false as soon as the command has ended or failed in any node, and with true after `limitMs`. */
  #isSlowInAll(nodes: readonly FoundNode[], limitMs: number): Promise<boolean> {
    if (nodes.length < probedNodeCount.min) return Promise.resolve(false);
    // Commands pile up in an engine that stands still, and one signal takes only ten listeners without a warning.
    const options = { timeoutMs: 2 * limitMs, isPoll: true, signal: AbortSignal.any([this.#closed.signal]) };
    return new Promise((resolve, reject) => {
      const stopTimer = nodeTimers.after(limitMs, () => resolve(true));
      const onEnd = () => {
        stopTimer();
        resolve(false);
      };
      for (const { id } of nodes)
        this.engine
          .exec(id, ['true'], options)
          .then(onEnd, (error: unknown) => (error instanceof LabError ? onEnd() : reject(error as Error)));
    });
  }
}

const hasTimeouts = ({ databases }: LabView): boolean =>
  databases.some(({ replicas }) =>
    replicas.some(({ kind, answers, asking }) => kind === 'unknown' && !answers && asking !== true),
  );

/** Whether nothing is known to be broken: timeouts can explain all that the view shows. */
function hasOnlyTimeouts(view: LabView): boolean {
  const canFollowFromTimeouts = (warning: Warning) =>
    ['replica/stopped', 'status/failed'].includes(warning.code) ||
    isEffectWarning(warning) ||
    isLinkSymptom(warning) ||
    isInformationalWarning(warning);
  return (
    view.nodes.every(({ state, cut, disk }) => state === 'running' && !cut && disk === undefined) &&
    listLabLinks(view).length === 0 &&
    view.databases.every(({ replicas }) => replicas.every(({ kind }) => kind !== 'stopped')) &&
    view.warnings.every(canFollowFromTimeouts)
  );
}
