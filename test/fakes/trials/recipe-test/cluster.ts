import type { DatabaseView } from '../../../../shared/model/database.ts';
import type { Replica } from '../../../../shared/model/replica.ts';
import type { LabView } from '../../../../shared/model/lab.ts';
import type { NodeView } from '../../../../shared/model/node.ts';
import type { LabRequest } from '../../../../shared/model/request.ts';
import { activeBackup, database, replica } from '../../shared/replicas.ts';
import { withMissingWarnings } from '../../../../electron/core/labs/status/explain/missing-warnings.ts';

/**
 * Defects that a test injects into the simulated product or its recipe, to check that `quorate recipe test` detects
 * them. With none set, both are correct.
 */
export interface SimulatedFlaws {
  /** The status of a running node is always that of a healthy lab, in which node-1 leads. */
  readonly alwaysHealthy?: true;
  /** The status claims that a quorum needs this many votes. */
  readonly needed?: number;
  /** The status does not report that a replica is ineligible for promotion. */
  readonly hidesPassedOver?: true;
  /**
   * False acknowledgements. With `everything`, the `write` script always succeeds. With `refusals`, it succeeds
   * whenever the server on its node is running.
   */
  readonly acknowledges?: 'everything' | 'refusals';
  /** Milliseconds for which a leader keeps accepting writes after it has lost its quorum. */
  readonly writesOn?: number;
  /** A new leader has none of the earlier writes. */
  readonly losesWrites?: true;
  /** Each action erases all writes. */
  readonly actionsErase?: true;
  /** Removed members still count towards the cluster size, although the status does not list them. */
  readonly neverForgets?: true;
  /**
   * Restarting a node, which is the remedy for a stopped server, has no effect (`fails`) or erases all writes
   * (`erases`).
   */
  readonly restart?: 'fails' | 'erases';
  /** After all nodes were stopped, none starts its server. */
  readonly cannotStartCold?: true;
}

/** How long the cluster is without a leader before it elects a new one. */
const electionMs = 1500;

interface Node {
  state: 'running' | 'paused' | 'stopped';
  cut: boolean;
  serves: boolean;
  promotable: boolean;
  crashes?: boolean;
}

/**
 * A simulated leader-based cluster, used as a lab when `quorate recipe test` itself is tested. With the kind `majority`
 * it needs a quorum; with `primary`, any promotable node can take over. Elections depend on the clock, so tests use
 * fake timers.
 */
export class SimulatedCluster {
  readonly nodes = new Map<string, Node>();
  /** The stored writes, each as `DRILL N`. */
  rows = new Set<string>();
  #leader: string | null = 'node-1';
  #lastNumber = 0;
  #phantomMembers = 0;
  #brokenSince: number | null = null;

  constructor(
    readonly request: LabRequest,
    private readonly kind: 'majority' | 'primary',
    private readonly flaws: SimulatedFlaws,
  ) {
    while (this.nodes.size < request.nodes) this.add();
  }

  get isFormed(): boolean {
    return this.request.settings['form'] !== false;
  }

  add(): string {
    const name = `node-${++this.#lastNumber}`;
    this.nodes.set(name, { state: 'running', cut: false, serves: true, promotable: true });
    return name;
  }

  remove(name: string): void {
    this.nodes.delete(name);
    if (this.flaws.neverForgets) this.#phantomMembers += 1;
  }

  change(name: string, change: Partial<Node>): void {
    const node = this.nodes.get(name);
    if (node === undefined) throw new Error(`There is no ${name}.`);
    Object.assign(node, change);
    this.tick();
  }

  isServing(name: string | null): boolean {
    const node = this.nodes.get(name ?? '');
    return node?.state === 'running' && !node.cut && node.serves;
  }

  /**
   * Advances the simulation to the current time: a leader without a quorum steps down, and with a quorum a failed
   * leader is replaced after `electionMs`.
   */
  tick(): void {
    const working = [...this.nodes.keys()].filter((name) => this.isServing(name));
    const hasQuorum = this.kind === 'primary' || working.length > (this.nodes.size + this.#phantomMembers) / 2;
    if (hasQuorum && this.isServing(this.#leader)) return void (this.#brokenSince = null);
    const brokenForMs = Date.now() - (this.#brokenSince ??= Date.now());
    if (!hasQuorum && brokenForMs >= (this.flaws.writesOn ?? 0)) this.#leader = null;
    const next = working.find((name) => this.nodes.get(name)?.promotable);
    if (!hasQuorum || brokenForMs < electionMs || next === undefined) return;
    this.#leader = next;
    if (this.flaws.losesWrites) this.rows.clear();
  }

  get acceptsWrites(): boolean {
    return this.isServing(this.#leader);
  }

  /** Returns the role that a running node's status script prints. */
  getRole(name: string): string {
    if (!this.isFormed) return 'none';
    if (this.flaws.alwaysHealthy) return name === 'node-1' ? 'leader' : 'follower';
    if (this.nodes.get(name)?.serves !== true) return 'stopped';
    if (name === this.#leader && this.isServing(name)) return 'leader';
    return this.kind === 'primary' || (this.acceptsWrites && this.isServing(name)) ? 'follower' : 'candidate';
  }

  view(): LabView {
    const nodes = [...this.nodes].map(([name, { state, cut }]) => {
      const answers = { source: 'test', observedAt: 0, answers: state === 'running' };
      const addresses = [{ network: 'net', address: name, connected: !cut }];
      return { name, id: name, state, cut, answers, addresses } as Partial<NodeView>;
    });
    const databases = [this.kind === 'majority' ? this.#buildMajorityDatabase() : this.#buildPrimaryDatabase()];
    const { request } = this;
    const warnings = [...this.nodes]
      .filter(([, { crashes }]) => crashes)
      .map(([node]) => ({ code: 'replica/crashing', message: '', node, quote: { node, text: 'missing.conf' } }));
    const view = { name: request.name, request, state: 'complete', observed: true, nodes, databases, warnings, at: 0 };
    return withMissingWarnings(view as unknown as LabView, [], () => true);
  }

  #unresponsiveOverrides(name: string): Partial<Replica> | null {
    const { state } = this.nodes.get(name) ?? {};
    if (state !== 'running') return { kind: state === 'paused' ? 'frozen' : 'gone', answers: false, leads: null };
    return this.getRole(name) === 'stopped' ? { kind: 'stopped', answers: false, leads: null } : null;
  }

  #buildMajorityDatabase(): DatabaseView {
    const names = [...this.nodes.keys()];
    const servers = names.map((node) => ({ id: node, address: node, node }));
    const leader =
      names.find((name) => this.getRole(name) === 'leader' && this.#unresponsiveOverrides(name) === null) ?? null;
    const replicas = names.map((node) => {
      const role = this.getRole(node);
      const kind = role === 'leader' ? 'leader' : role === 'follower' ? 'voter' : 'candidate';
      const facts = { node, serverId: node, role, kind, servers, leads: role === 'leader', connected: null } as const;
      return replica(1, {
        ...facts,
        leader: role === 'candidate' ? null : leader,
        ...(this.nodes.get(node)?.cut === true ? { cut: true } : {}),
        ...this.#unresponsiveOverrides(node),
      });
    });
    const { needed } = this.flaws;
    return database(replicas, { id: 'db', short: 'db', ...(needed === undefined ? {} : { needed }) });
  }

  #buildPrimaryDatabase(): DatabaseView {
    const { replicas, ...databaseFields } = activeBackup(['active', 'backup'], 1, {
      promotedBy: 'Manager',
      promotesInSync: true,
    });
    const [active, backup] = replicas as [Replica, Replica];
    const nodeReplicas = [...this.nodes].map(([node, { cut, promotable }]): Replica => {
      const sync = { from: '', node: this.#leader, connected: this.acceptsWrites, behind: null, exclude: [] };
      const passedOver = promotable || this.flaws.hidesPassedOver ? {} : { passedOver: `${node} has priority 0` };
      const template = this.getRole(node) === 'leader' ? active : { ...backup, sync, ...passedOver };
      return { ...template, node, leader: this.#leader, ...(cut ? { cut } : {}), ...this.#unresponsiveOverrides(node) };
    });
    return { ...databaseFields, id: 'db', short: 'db', replicas: nodeReplicas };
  }
}
