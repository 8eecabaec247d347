import { LabError } from '../../../../../shared/errors.ts';
import type { ObservedLab, SourceOptions, ProductWatch } from '../../../../core/observers/observed-lab.ts';
import type { Observations } from '../../../../core/observers/observer.ts';
import { PolledSource } from '../../../../core/observers/polled-source.ts';
import { hasOlderImage } from '../../../../core/recipes/service-commands.ts';
import { readNodeFile } from '../../../../engines/nodes/read-file.ts';
import { addDaemonWarnings, findClusterReplica, type StoppedDaemon } from './daemon-warnings.ts';
import { readRunitWantedState } from '../../../../core/observers/runit-state.ts';

const pollTimeoutMs = 3000;
const pollIntervalMs = 2000;
/**
 * How long a daemon must stay stopped before it is reported. This is longer than a restart takes, and shorter than the
 * delay of the generic warning about its stopped server.
 */
const debounceMs = 1500;

/** The file that exists during `snap disable` (resources/images/microovn/src/snap/activation.ts). */
const disabledMarkerPath = '/var/lib/microovn-snap/disabled';

/** Wraps the observer of a MicroOVN lab to add a warning for each node whose MicroOVN daemon was stopped. */
export function withStoppedDaemons(lab: ObservedLab, watch: ProductWatch): ProductWatch {
  const sources = lab.openSources((options) => new DaemonStateSource(options));
  return {
    reactToChange: () => watch.reactToChange?.(),
    getObservations: (hasPersisted) => {
      const observations = watch.getObservations(hasPersisted);
      const stoppedDaemons = lab.nodes.names.flatMap((node): readonly StoppedDaemon[] => {
        const source = sources.get(node);
        source?.setSeemsToRun(seemsToRun(observations, node));
        if (source?.isStopped !== true || !hasPersisted(`daemon ${node}`, debounceMs)) return [];
        return [{ node, isSnapDisabled: source.isSnapDisabled, hasOlderImage: hasOlderImage(lab.nodes.all, node) }];
      });
      return addDaemonWarnings(lab.request.name, observations, stoppedDaemons);
    },
  };
}

/** Whether the cluster lists a member as online. That can be some seconds old, so a stopped server overrules it. */
function seemsToRun(observations: Observations, node: string): boolean {
  const member = observations.members?.find((one) => (one.node ?? one.name) === node);
  const replica = findClusterReplica(observations, node);
  const hasServerEnded = replica?.answers === false && replica.votes !== null && replica.kind !== 'spare';
  return member?.status === 'ONLINE' && !hasServerEnded;
}

/** Polls whether runit has been told to keep a node's MicroOVN daemon down, unless the daemon seems to run. */
class DaemonStateSource extends PolledSource {
  isSnapDisabled = false;
  #isDown = false;
  #seemsToRun = false;

  constructor(private readonly options: SourceOptions) {
    super(options.now, options.sockets.pace);
    void this.poll();
  }

  get isStopped(): boolean {
    return this.isActive && this.#isDown;
  }

  /** Polls at once if this changes, so that the cause is known before its effects are reported. */
  setSeemsToRun(isLikelyRunning: boolean): void {
    if (isLikelyRunning === this.#seemsToRun) return;
    this.#seemsToRun = isLikelyRunning;
    void this.poll();
  }

  protected async pollOnce(): Promise<void> {
    const { sockets } = this.options;
    const timeoutMs = pollTimeoutMs * sockets.timeoutFactor;
    try {
      // runit's wanted state is `d` for down, or `u` for up.
      const isDown = !this.#seemsToRun && (await readRunitWantedState(sockets, 'daemon', timeoutMs)) === 'd';
      this.isSnapDisabled = isDown && (await readNodeFile(sockets, `file:${disabledMarkerPath}`, timeoutMs)) !== null;
      this.#isDown = isDown;
    } catch (error) {
      // The other sources report a node that does not respond.
      if (!(error instanceof LabError)) throw error;
    }
  }

  protected getPollIntervalMs(): number {
    return pollIntervalMs;
  }

  protected afterPoll(): void {
    if (this.hasResultChanged(this.#isDown, this.isSnapDisabled)) this.options.onChange();
  }
}
