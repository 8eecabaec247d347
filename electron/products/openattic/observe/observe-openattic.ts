import type { FoundNode } from '../../../engines/engine.ts';
import { labelledAddresses } from '../../../nodes/addresses.ts';
import { LabSockets } from '../../../nodes/lab-sockets.ts';
import { NodeSources, watchedNodes } from '../../../observe/node-sources.ts';
import type { Observations, ObserveContext, Observer } from '../../../observe/observer.ts';
import { observePostgres, type PostgresSubject } from '../../postgres/observe/observe-postgres.ts';
import { AgentSource } from './agent-source.ts';
import { blindWarnings, readEntities, readMembers, type AgentFacts } from './inventory.ts';
import { mirrorEntities, mirrorWarnings } from './mirrors.ts';

/** Observes the agents of all hosts, and their shared database. */
export function observeOpenattic(context: ObserveContext, database: PostgresSubject): Observer {
  return new OpenatticObserver(context, database);
}

class OpenatticObserver implements Observer {
  #found: readonly FoundNode[] = [];
  readonly #sockets: LabSockets;
  readonly #agents: NodeSources<AgentSource>;
  readonly #database: Observer;
  #isQuiet = false;
  #closed = false;

  constructor(
    private readonly context: ObserveContext,
    database: PostgresSubject,
  ) {
    const { engine, now } = context;
    const onChange = () => this.#changed();
    this.#sockets = new LabSockets(engine);
    this.#agents = new NodeSources(
      ({ id, name }) => new AgentSource({ sockets: this.#sockets.of(id), node: name, now, onChange }),
    );
    this.#database = observePostgres({ ...context, onChange }, database);
  }

  nodes(nodes: readonly FoundNode[]): void {
    this.#sockets.setPatience(nodes);
    this.#found = nodes;
    // Report all of this as one change, or a view in between would show a node in two states at once.
    this.#isQuiet = true;
    this.#agents.set(watchedNodes(nodes));
    for (const { node, state } of nodes) this.#agents.of(node)?.freeze(state === 'paused');
    this.#database.nodes(nodes);
    this.#sockets.keep(nodes);
    this.#isQuiet = false;
    this.#changed();
  }

  current(): Observations {
    const database = this.#database.current();
    const facts = this.#facts();
    const members = readMembers(facts, (address) => this.#nodeAt(address));
    const nodeOf = (host: string) => members.find(({ address }) => address === host)?.name ?? null;
    const objects = readEntities(facts, nodeOf);
    const isMember = ({ node }: AgentFacts) => members.some(({ name }) => name === node);
    return {
      ...database,
      members,
      clients: members.map(({ name }) => name),
      entities: { ...objects, entities: [...objects.entities, ...mirrorEntities(facts)] },
      services: new Map(
        facts.map(({ node, answers, status }) => [
          node,
          [
            ...(answers ? ['openattic'] : []),
            ...(answers && status?.mirrors != null ? ['drbd'] : []),
            ...(database.services.get(node) ?? []),
          ],
        ]),
      ),
      warnings: [...blindWarnings(facts.filter(isMember)), ...database.warnings, ...mirrorWarnings(facts)],
    };
  }

  settled(): boolean {
    const running = this.#found.filter(({ state }) => state === 'running');
    return running.every(({ node }) => this.#agents.of(node)?.asking !== true) && this.#database.settled();
  }

  awaitsWarnings(): boolean {
    return this.#database.awaitsWarnings?.() === true;
  }

  close(): void {
    this.#closed = true;
    this.#agents.close();
    this.#database.close();
    this.#sockets.close();
  }

  #changed(): void {
    if (!this.#closed && !this.#isQuiet) this.context.onChange();
  }

  #facts(): readonly AgentFacts[] {
    return this.#found.map(({ node, state }) => {
      const source = this.#agents.of(node);
      return {
        node,
        answers: state === 'running' && source?.answers === true,
        status: source?.status ?? null,
        lastAnswerAt: source?.lastAnswerAt ?? null,
      };
    });
  }

  #nodeAt(address: string): string | null {
    return this.#found.find((node) => [...labelledAddresses(node).values()].includes(address))?.node ?? null;
  }
}
