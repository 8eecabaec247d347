import type { Quote } from '../../../../../shared/model/quote.ts';
import type { ObservedLab, ObserverPart } from '../../../../core/observers/observed-lab.ts';
import { tryRead } from '../../../../lib/try-read.ts';

const configFile = '/etc/haproxy/haproxy.cfg';
const timingMs = { interval: 3000, timeout: 3000 };

/**
 * Runs `haproxy -c` while HAProxy is stopped. Its unit runs the same check before each start, and logs no error. The
 * first `[ALERT]` line of HAProxy 2.6 is the error, and the later ones sum up.
 */
export class HaproxyConfigCheck implements ObserverPart {
  /** Undefined until the first check of a stopped HAProxy has ended. */
  #error: Quote | null | undefined;
  #checkedAt = Number.NEGATIVE_INFINITY;
  #isChecking = false;

  constructor(
    private readonly lab: Pick<ObservedLab, 'engine' | 'nodes' | 'now' | 'reportChange'>,
    private readonly node: string,
  ) {}

  /** Tells the observer that a warning may still get other advice. */
  get waiting(): boolean {
    return this.#isChecking && this.#error === undefined;
  }

  /** Returns the error in the configuration, or null if none is known. Also starts the next check if that is due. */
  findError(isHaproxyStopped: boolean): Quote | null {
    if (!isHaproxyStopped) [this.#error, this.#checkedAt] = [undefined, Number.NEGATIVE_INFINITY];
    else if (!this.#isChecking && this.lab.now() - this.#checkedAt >= timingMs.interval) void this.#check();
    return this.#error ?? null;
  }

  async #check(): Promise<void> {
    const { lab, node } = this;
    const { id = '', timeoutFactor = 1 } = lab.nodes.findByName(node) ?? {};
    this.#isChecking = true;
    const options = { timeoutMs: timingMs.timeout * timeoutFactor };
    // This fails if the node has stopped in the meantime, which the view shows anyway.
    const result = await tryRead(lab.engine.exec(id, ['haproxy', '-c', '-f', configFile], options));
    const text = result && result.exitCode !== 0 ? /^\[ALERT\] +\(\d+\) : (.*)/m.exec(result.stderr)?.[1] : undefined;
    this.#error = text === undefined ? null : { node, text };
    this.#checkedAt = lab.now();
    this.#isChecking = false;
    lab.reportChange();
  }
}
