import { LabError } from '../../../../../shared/errors.ts';
import type { Warning } from '../../../../../shared/model/warning.ts';
import { advise } from '../../../../../shared/verdict/remedy.ts';
import type { ObservedLab, SourceOptions, ProductWatch } from '../../../../core/observers/observed-lab.ts';
import { PolledSource } from '../../../../core/observers/polled-source.ts';
import { readRunitWantedState } from '../../observe/daemons/daemon-connection.ts';

const pollTimeoutMs = 3000;
const pollIntervalMs = 2000;
/** How long a daemon must stay stopped before it is reported. This is longer than a restart takes. */
const debounceMs = 3000;

/**
 * Wraps the observer of a MicroOVN lab to add a warning for each node whose MicroOVN daemon was stopped. The node's
 * databases keep running, so nothing else would show it.
 */
export function withStoppedDaemons(lab: ObservedLab, watch: ProductWatch): ProductWatch {
  let onlineNodes: readonly string[] = [];
  const sources = lab.openSources(
    (options) => new DaemonStateSource(options, () => onlineNodes.includes(options.node)),
  );
  const buildWarning = (node: string): Warning => ({
    code: 'daemon/stopped',
    message: `The MicroOVN daemon is not running on ${node}, so its commands fail there. OVN keeps running.`,
    ...advise(lab.request.name, 'Start it', { do: 'type', node, command: 'snap start microovn.daemon' }),
    node,
  });
  return {
    reactToChange: () => watch.reactToChange?.(),
    getObservations: (hasPersisted) => {
      const observations = watch.getObservations(hasPersisted);
      onlineNodes = (observations.members ?? []).flatMap(({ node, name, status }) =>
        status === 'ONLINE' ? (node ?? name) : [],
      );
      const nodesWithStoppedDaemon = lab.nodes.names.filter(
        (node) => sources.get(node)?.isStopped === true && hasPersisted(`daemon ${node}`, debounceMs),
      );
      return nodesWithStoppedDaemon.length === 0
        ? observations
        : { ...observations, warnings: [...observations.warnings, ...nodesWithStoppedDaemon.map(buildWarning)] };
    },
  };
}

/**
 * Polls whether runit has been told to keep a node's MicroOVN daemon down. It skips members that the cluster lists as
 * online.
 */
class DaemonStateSource extends PolledSource {
  #isDown = false;

  constructor(
    private readonly options: SourceOptions,
    private readonly isOnline: () => boolean,
  ) {
    super(options.now);
    void this.poll();
  }

  get isStopped(): boolean {
    return this.isActive && this.#isDown;
  }

  protected async pollOnce(): Promise<void> {
    const { sockets } = this.options;
    try {
      // runit's wanted state is `d` for down, or `u` for up.
      this.#isDown =
        !this.isOnline() &&
        (await readRunitWantedState(sockets, 'daemon', pollTimeoutMs * sockets.timeoutFactor)) === 'd';
    } catch (error) {
      // The other sources report a node that does not respond.
      if (!(error instanceof LabError)) throw error;
    }
  }

  protected getPollIntervalMs(): number {
    return pollIntervalMs;
  }

  protected afterPoll(): void {
    if (this.hasResultChanged(this.#isDown)) this.options.onChange();
  }
}
