import { randomUUID } from 'node:crypto';
import { chooseLocalPort, listLabConnections } from '../../../shared/connections.ts';
import { LabError } from '../../../shared/errors.ts';
import type { ForwardChoices, ForwardRequest, ForwardView } from '../../../shared/model/forward.ts';
import { readRequestOrGuess } from '../../core/labs/lab-view.ts';
import type { Labs } from '../../core/labs/labs.ts';
import { findLabRecipe, type Catalogue } from '../../core/recipes/catalogue.ts';
import { listForwardChoices } from './forward-choices.ts';
import { allNodesArgument, anyFreePort } from './forward-target.ts';
import { openForward, type ForwardContext, type OpenForward } from './open-forward.ts';

interface ForwardsDependencies extends Pick<ForwardContext, 'client' | 'engine'> {
  readonly labs: Pick<Labs, 'requireResources'>;
  readonly recipes: Catalogue;
}

/** The forwards that the app has opened. They outlast the page, and end with their lab or with the backend. */
export class Forwards {
  readonly #entriesById = new Map<string, { readonly forward: OpenForward; getView(): ForwardView }>();
  readonly #listeners = new Set<(forwards: readonly ForwardView[]) => void>();
  #isClosed = false;

  constructor(private readonly deps: ForwardsDependencies) {}

  /** Lists the ports that a lab's recipe knows. @throws LabError 'input/unknown' if there is no such lab */
  async listChoices(lab: string): Promise<ForwardChoices> {
    const { recipe, request } = await this.#readLab(lab);
    return listForwardChoices(recipe, request);
  }

  /** Opens a forward. @throws LabError 'input/*' | 'node/not-running' | 'cancelled' */
  async open(forwardRequest: ForwardRequest, signal: AbortSignal): Promise<ForwardView> {
    const { lab, port } = forwardRequest;
    if (forwardRequest.target === allNodesArgument)
      throw new LabError('input/invalid', 'A forward of the app leads to one node or role.', { field: 'target' });
    const { recipe } = await this.#readLab(lab);
    const view = await this.deps.client.call('lab.inspect', { lab, usage: false, warnings: false }, signal);
    const forward = await this.#listen(forwardRequest, signal);
    const [forwardedPort] = forward.ports;
    if (signal.aborted || this.#isClosed || forwardedPort === undefined) {
      forward.close();
      throw new LabError('cancelled', 'Cancelled.');
    }
    const { address, localPort } = forwardedPort;
    // A command can read a password from a node. After a failover, the node that it first named may be down.
    const listCommands = (node: string | null) => {
      const target = view.nodes.find(({ name, auxiliary }) => name === node && auxiliary === undefined);
      const nodes = target === undefined ? view.nodes : [{ ...target, state: 'running' as const }];
      const connections = listLabConnections(recipe?.info.connections ?? [], { ...view, nodes }, () => localPort);
      return connections.find((connection) => connection.port === port)?.commands ?? [];
    };
    const followedRole = forward.target.kind === 'leader' ? forward.target.name : null;
    const id = randomUUID();
    const getView = () => {
      const route = forwardedPort.getRoute();
      return { id, lab, port, address, localPort, followedRole, commands: listCommands(route.node), ...route };
    };
    this.#entriesById.set(id, { forward, getView });
    void forward.ended.then(() => {
      this.#entriesById.delete(id);
      this.#publish();
    });
    this.#publish();
    return getView();
  }

  /** Closes a forward and its connections. Does nothing if it has already ended. */
  async close(id: string): Promise<void> {
    const forward = this.#entriesById.get(id)?.forward;
    forward?.close();
    await forward?.ended;
  }

  /**
   * Passes the open forwards, oldest first, to `listener` now and after each change.
   * @returns a function that unsubscribes
   */
  watch(listener: (forwards: readonly ForwardView[]) => void): () => void {
    this.#listeners.add(listener);
    listener(this.#list());
    return () => void this.#listeners.delete(listener);
  }

  /** Closes all forwards, including those that are still being opened. */
  closeAll(): void {
    this.#isClosed = true;
    for (const { forward } of this.#entriesById.values()) forward.close();
  }

  /** Listens on the requested local port. Without one, it tries the usual port, and then takes any free one. */
  async #listen({ lab, target, port, localPort }: ForwardRequest, signal: AbortSignal): Promise<OpenForward> {
    const { client, engine } = this.deps;
    // The app shows each forward's present state, not its events. But an event can mean that the state has changed.
    const context = { client, engine, signal, report: this.#publish, onChange: this.#publish };
    const openOn = (chosenPort: number) => openForward(context, lab, target, [{ port, localPort: chosenPort }]);
    try {
      return await openOn(localPort ?? chooseLocalPort(port));
    } catch (error) {
      if (!(error instanceof LabError) || error.code !== 'input/taken') throw error;
      if (localPort === undefined) return openOn(anyFreePort);
      const fix = 'Choose another one, or leave this empty.';
      throw new LabError('input/taken', error.message, { field: 'localPort', fix, cause: error });
    }
  }

  async #readLab(lab: string) {
    const resources = await this.deps.labs.requireResources(lab);
    const request = readRequestOrGuess(lab, resources);
    return { request, recipe: findLabRecipe(this.deps.recipes, request, resources) };
  }

  #list(): readonly ForwardView[] {
    return [...this.#entriesById.values()].map((entry) => entry.getView());
  }

  readonly #publish = (): void => {
    const forwards = this.#list();
    for (const listener of this.#listeners) listener(forwards);
  };
}
