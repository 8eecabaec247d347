import { LabError } from '../../../../../shared/errors.ts';
import type { Warning } from '../../../../../shared/model/warning.ts';
import { advise } from '../../../../../shared/verdict/remedy.ts';
import type { ObservedLab, SourceOptions, Watch } from '../../../../core/observers/observed-lab.ts';
import { PolledSource } from '../../../../core/observers/polled-source.ts';
import { wantedState } from '../../observe/daemons/daemon-link.ts';

/**
 * Milliseconds. `answer`: the time limit of a question. `again`: until the next one. `lasting`: a restart takes less.
 */
const limits = { answer: 3000, again: 2000, lasting: 3000 };

/** Adds a warning for each node whose MicroOVN daemon was stopped. Its databases go on, so nothing else shows that. */
export function withStoppedDaemons(lab: ObservedLab, watch: Watch): Watch {
  let online: readonly string[] = [];
  const sources = lab.sources((options) => new DaemonService(options, () => online.includes(options.node)));
  const warningOf = (node: string): Warning => ({
    code: 'daemon/stopped',
    message: `The MicroOVN daemon is not running on ${node}, so its commands fail there. OVN goes on.`,
    ...advise(lab.request.name, 'Start it', { do: 'type', node, command: 'snap start microovn.daemon' }),
    node,
  });
  return {
    react: () => watch.react?.(),
    current: (lasts) => {
      const seen = watch.current(lasts);
      online = (seen.members ?? []).flatMap(({ node, name, status }) => (status === 'ONLINE' ? (node ?? name) : []));
      const stopped = lab.nodes.names.filter(
        (node) => sources.of(node)?.isStopped === true && lasts(`daemon ${node}`, limits.lasting),
      );
      return stopped.length === 0 ? seen : { ...seen, warnings: [...seen.warnings, ...stopped.map(warningOf)] };
    },
  };
}

/** Only asks about a member that the cluster does not call online. */
class DaemonService extends PolledSource {
  #isDown = false;

  constructor(
    private readonly options: SourceOptions,
    private readonly isOnline: () => boolean,
  ) {
    super(options.now);
    void this.poll();
  }

  get isStopped(): boolean {
    return this.open && this.#isDown;
  }

  protected async ask(): Promise<void> {
    const { sockets } = this.options;
    try {
      this.#isDown =
        !this.isOnline() && (await wantedState(sockets, 'daemon', limits.answer * sockets.timeoutFactor)) === 'd';
    } catch (error) {
      // The other sources report a node that does not respond.
      if (!(error instanceof LabError)) throw error;
    }
  }

  protected pause(): number {
    return limits.again;
  }

  protected asked(): void {
    if (this.isNews(this.#isDown)) this.options.onChange();
  }
}
