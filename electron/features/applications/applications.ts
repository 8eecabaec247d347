import type { ApplicationRequest } from '../../../shared/model/application.ts';
import { DirectEntry } from '../../core/runs/history/direct-entry.ts';
import type { CommandHistory } from '../../core/runs/history/history.ts';
import type { AttachedProcess } from '../../engines/node-access.ts';
import { Application } from './application.ts';
import { planClientNode, type ClientDependencies } from './client-node.ts';

/** Gets the streams of an application as soon as it runs. */
type StreamListener = (process: AttachedProcess, application: Application) => void;

/** The service that runs the user's applications in client nodes, alone or for an experiment. */
export class Applications {
  readonly #listenersByLab = new Map<string, StreamListener>();

  constructor(
    private readonly getLabDeps: (lab: string) => Promise<ClientDependencies>,
    private readonly history: Pick<CommandHistory, 'store'>,
  ) {}

  /**
   * Passes the streams of this process's applications in a lab to a listener. They bypass the RPC contract, because
   * their reader can be slow.
   */
  followStreams(lab: string, listener: StreamListener): void {
    this.#listenersByLab.set(lab, listener);
  }

  /** Checks a request, and returns its application, which has created nothing yet. @throws as `planClientNode` */
  async plan(lab: string, request: ApplicationRequest, signal = new AbortController().signal): Promise<Application> {
    const deps = await this.getLabDeps(lab);
    const planned = await planClientNode(deps, lab, request, signal);
    const application: Application = new Application(deps, planned, (process) =>
      this.#listenersByLab.get(lab)?.(process, application),
    );
    return application;
  }

  /** Starts an application outside any run, and records that in the command history. @throws LabError */
  start(lab: string, application: Application, signal: AbortSignal): Promise<void> {
    const entry = new DirectEntry('', (updatedEntry) => this.history.store(lab, updatedEntry));
    return entry.completeWith(
      application.start(signal, (line, completion) => {
        entry.rename(`Run the client ${application.client.name}`);
        entry.addRow([line], completion);
      }),
    );
  }
}
