import { LabError } from '../../../../shared/errors.ts';
import type { ObservedLab, SourceOptions } from '../../../core/observers/observed-lab.ts';
import { PolledSource } from '../../../core/observers/polled-source.ts';

/** A ping from an instance. */
export interface TrafficPath {
  /** The instance's network namespace. */
  readonly from: string;
  readonly address: string;
}

const outcomes = ['arrives', 'small', 'lost', 'no-address', 'absent'] as const;

/** What `instance-traffic` says about a path. */
export type PathOutcome = (typeof outcomes)[number];

/** More pings at once would load the node that they test. Further paths take turns. */
const maxPathsPerPoll = 8;

const getKey = ({ from, address }: TrafficPath) => `${from}=${address}`;

/** Sends pings from the instances of one node, and reads whether that node is connected to the uplink. */
export class TrafficSource extends PolledSource {
  /** The bridge that has the interface to the uplink: null if none has, and undefined while that is unknown. */
  uplinkBridge: string | null | undefined;
  isUplinkDown = false;
  /** The interfaces that are ports of OVN's bridge. */
  ovnInterfaces: readonly string[] = [];
  /** The MTU of each interface of the node, in bytes. */
  mtus: ReadonlyMap<string, number> = new Map();
  /** By network namespace, the MTU that an instance had when its packets of full size were last lost. */
  readonly instanceMtus = new Map<string, number>();
  #paths: readonly TrafficPath[] = [];
  /** The least recently tested path comes first. */
  readonly #outcomes = new Map<string, PathOutcome>();
  /** The paths that carried small packets until their last test, which lost those too. */
  readonly #doubtfulKeys = new Set<string>();

  constructor(
    private readonly options: SourceOptions,
    private readonly lab: Pick<ObservedLab, 'engine' | 'links'>,
    private readonly nodeId: string,
  ) {
    super(options.now, options.sockets.pace);
    void this.poll();
  }

  /** A node that does not respond has no outcomes to wait for. */
  override get settled(): boolean {
    return !this.asking && (!this.answers || this.#paths.every((path) => this.#outcomes.has(getKey(path))));
  }

  /** Sets the paths to test. New ones are tested at once. */
  setPaths(paths: readonly TrafficPath[]): void {
    const keys = paths.map(getKey);
    const isNew = keys.some((key) => this.#paths.every((known) => getKey(known) !== key));
    this.#paths = paths;
    for (const key of this.#outcomes.keys()) if (!keys.includes(key)) this.#outcomes.delete(key);
    if (isNew) void this.poll();
  }

  getOutcome(path: TrafficPath): PathOutcome | undefined {
    return this.answers ? this.#outcomes.get(getKey(path)) : undefined;
  }

  /** Whether the last test has found this network namespace. */
  hasFound(namespace: string): boolean {
    return this.#paths.some((path) => path.from === namespace && (this.getOutcome(path) ?? 'absent') !== 'absent');
  }

  protected override async pollOnce(): Promise<void> {
    const untested = this.#paths.map(getKey).filter((key) => !this.#outcomes.has(key));
    const keys = [...untested, ...this.#outcomes.keys()].slice(0, maxPathsPerPoll);
    // A packet to the uplink crosses two links in each direction.
    const waitSeconds = 1 + Math.ceil((4 * this.lab.links.worstDelayMs) / 1000);
    try {
      const argv = ['env', `WAIT_SECONDS=${waitSeconds}`, 'instance-traffic', ...keys];
      const timeoutMs = (3 * waitSeconds + 4) * 1000;
      const { stdout } = await this.lab.engine.exec(this.nodeId, argv, { timeoutMs, isPoll: true });
      const lines = stdout.split('\n').map((line) => line.split(' '));
      for (const [from = '', address = '', word, mtu] of lines) {
        const [key, outcome] = [getKey({ from, address }), outcomes.find((one) => one === word)];
        if (outcome === undefined || this.#paths.every((path) => getKey(path) !== key)) continue;
        this.#recordOutcome(key, outcome);
        if (mtu !== undefined) this.instanceMtus.set(from, Number(mtu));
      }
      const bridges = lines.flatMap(([word, name = '', ...ports]) => (word === '#' ? [{ name, ports }] : []));
      const bridge = bridges.find(({ ports }) => ports.includes('provider'));
      this.uplinkBridge = bridges.length === 0 ? undefined : (bridge?.name ?? null);
      this.mtus = new Map(lines.flatMap(([word, name = '', mtu]) => (word === '=' ? [[name, Number(mtu)]] : [])));
      this.isUplinkDown = lines.some(([word]) => word === '!');
      this.ovnInterfaces = bridges.find(({ name }) => name === 'br-int')?.ports ?? [];
      if (keys.every((key) => lines.some(([from, address]) => `${from}=${address}` === key))) this.recordResponse();
      else this.recordNoResponse();
    } catch (error) {
      if (!(error instanceof LabError)) throw error;
      this.uplinkBridge = undefined;
      this.recordNoResponse();
    }
  }

  /** A busy machine can lose one ping. On a path with too small an MTU, that must not show as another fault. */
  #recordOutcome(key: string, outcome: PathOutcome): void {
    const wasDoubtful = this.#doubtfulKeys.delete(key);
    const isDoubtful = !wasDoubtful && outcome === 'lost' && this.#outcomes.get(key) === 'small';
    if (isDoubtful) this.#doubtfulKeys.add(key);
    this.#outcomes.delete(key);
    this.#outcomes.set(key, isDoubtful ? 'small' : outcome);
  }

  protected override getPollIntervalMs(): number {
    if (!this.settled) return 0;
    return [...this.#outcomes.values()].every((outcome) => outcome === 'arrives' || outcome === 'absent') ? 2500 : 1000;
  }

  protected override afterPoll(): void {
    const results = [...this.#outcomes].map((entry) => entry.join()).toSorted();
    const mtus = [...this.mtus, ...this.instanceMtus];
    if (this.hasResultChanged(this.answers, this.uplinkBridge, this.isUplinkDown, this.ovnInterfaces, mtus, results))
      this.options.onChange();
  }
}
