import type { DatabaseView } from '../../../../shared/model/database.ts';
import type { Observed } from '../../../../shared/model/lab.ts';
import { quorumOf } from '../../../../shared/verdict/quorum.ts';
import type { FoundNode } from '../../../engines/engine.ts';
import { labelledAddresses } from '../../../nodes/addresses.ts';
import { LabSockets } from '../../../nodes/lab-sockets.ts';
import { Lasting } from '../../../observe/lasting.ts';
import { Leaderless } from '../../../observe/leaderless.ts';
import { NodeSources, watchedNodes } from '../../../observe/node-sources.ts';
import type { Observations, ObserveContext, Observer } from '../../../observe/observer.ts';
import { readEntities } from './entities.ts';
import { readCommits, readReplicas, type AddressBook, type ServerFacts } from './database-view.ts';
import { ServerSource } from './server-source.ts';
import { withStalls } from './stalls.ts';
import { linkCommands } from './stream.ts';
import { PostgresWarnings } from './warnings.ts';
import { streaming } from '../traits.ts';

/** How a recipe calls its database. */
export type PostgresSubject = Pick<DatabaseView, 'id' | 'title' | 'short'>;

/** Observes a primary and its standbys. */
export function observePostgres(context: ObserveContext, subject: PostgresSubject): Observer {
  return new PostgresObserver(context, subject);
}

class PostgresObserver implements Observer {
  #found: readonly FoundNode[] = [];
  readonly #sockets: LabSockets;
  readonly #sources: NodeSources<ServerSource>;
  readonly #warnings: PostgresWarnings;
  readonly #leaderless = new Leaderless();
  readonly #stalls = new Lasting(() => this.#changed());
  #isQuiet = false;
  #closed = false;

  constructor(
    private readonly context: ObserveContext,
    private readonly subject: PostgresSubject,
  ) {
    const { engine, now, request } = context;
    const onChange = () => this.#changed();
    this.#sockets = new LabSockets(engine);
    this.#sources = new NodeSources(({ id }) => new ServerSource({ sockets: this.#sockets.of(id), now, onChange }));
    this.#warnings = new PostgresWarnings(request.name, onChange);
  }

  nodes(nodes: readonly FoundNode[]): void {
    this.#sockets.setPatience(nodes);
    this.#found = nodes;
    // Report all of this as one change, or a view in between would show a node in two states at once.
    this.#isQuiet = true;
    this.#sources.set(watchedNodes(nodes));
    for (const { node, state } of nodes) this.#sources.of(node)?.freeze(state === 'paused');
    this.#sockets.keep(nodes);
    this.#isQuiet = false;
    this.#changed();
  }

  current(): Observations {
    const database = this.#database();
    const facts = this.#facts();
    return {
      databases: [database],
      members: [],
      tunnels: [],
      logical: null,
      entities: readEntities(facts),
      services: new Map(
        this.#found.map(({ node }) => [node, this.#sources.of(node)?.answers === true ? ['postgresql'] : []]),
      ),
      answers: new Map(this.#found.map(({ node }) => [node, this.#answers(node)])),
      warnings: this.#warnings.of(database, facts, this.context.now()),
    };
  }

  settled(): boolean {
    const running = this.#found.filter(({ state }) => state === 'running');
    return running.every(({ node }) => {
      const source = this.#sources.of(node);
      return source === undefined || (!source.asking && !source.late);
    });
  }

  awaitsWarnings(): boolean {
    return this.#warnings.waiting || this.#stalls.waiting;
  }

  close(): void {
    this.#closed = true;
    this.#warnings.close();
    this.#stalls.close();
    this.#sources.close();
    this.#sockets.close();
  }

  #changed(): void {
    if (this.#closed || this.#isQuiet) return;
    const { state } = quorumOf(this.#database());
    // If nobody responds, it is unknown whether there is a primary.
    if (state !== 'unknown') this.#leaderless.see(state !== 'no-leader', this.context.now());
    this.context.onChange();
  }

  #database(): DatabaseView {
    const place = this.#place();
    const facts = withStalls(this.#facts(), place, this.#stalls, this.context.now());
    const { since } = this.#leaderless;
    return {
      ...this.subject,
      ...streaming,
      electionTimer: null,
      linkCommands,
      ...readCommits(facts, place),
      ...(since === null ? {} : { leaderlessSince: since }),
      replicas: readReplicas(facts, place),
    };
  }

  #facts(): readonly ServerFacts[] {
    return watchedNodes(this.#found).map((node) => {
      const source = this.#sources.of(node.name);
      return {
        node,
        answers: node.state === 'running' && source?.answers === true,
        asking: this.#sources.asking(node.name),
        absence: source?.absence ?? 'unknown',
        startsAsPrimary: source?.startsAsPrimary ?? null,
        refusal: source?.refusal ?? null,
        report: source?.report ?? null,
        lastAnswerAt: source?.lastAnswerAt ?? null,
      };
    });
  }

  #place(): AddressBook {
    const byHost = new Map(
      this.#found.flatMap((node) => [node.node, ...labelledAddresses(node).values()].map((host) => [host, node.node])),
    );
    return {
      nodeAt: (host) => byHost.get(host) ?? byHost.get(host.split('.')[0] ?? '') ?? null,
      addressOf: (name) => {
        const node = this.#found.find((one) => one.node === name);
        return node === undefined ? null : ([...labelledAddresses(node).values()][0] ?? null);
      },
    };
  }

  #answers(node: string): Observed {
    const source = this.#sources.of(node);
    return {
      source: 'PostgreSQL',
      observedAt: source?.lastAnswerAt ?? null,
      answers: source !== undefined && (source.answers || source.absence !== 'unknown'),
      ...(this.#sources.asking(node) ? { asking: true as const } : {}),
    };
  }
}
