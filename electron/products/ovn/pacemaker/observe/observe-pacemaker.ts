import type { DatabaseView } from '../../../../../shared/model/database.ts';
import type { EntityView, MemberView, Observed } from '../../../../../shared/model/lab.ts';
import { quorumOf } from '../../../../../shared/verdict/quorum.ts';
import type { FoundNode } from '../../../../engines/engine.ts';
import { detachedAddresses } from '../../../../nodes/addresses.ts';
import { LabSockets } from '../../../../nodes/lab-sockets.ts';
import { Leaderless } from '../../../../observe/leaderless.ts';
import type { Observations, ObserveContext, Observer } from '../../../../observe/observer.ts';
import { NodeSources, watchedNodes } from '../../../../observe/node-sources.ts';
import { blockerOf, withBlockers, type Blocker } from './blockers.ts';
import type { CrmMon } from './crm-mon.ts';
import { readEntities } from './entities.ts';
import { membershipView } from './membership.ts';
import { readMembers } from './members.ts';
import { bestReport, type NodeReport } from './node-reports.ts';
import { NodeSource } from './node-source.ts';
import { addressOutage } from './outages.ts';
import { ownRoles } from './own-roles.ts';
import type { Scores } from './scores.ts';
import { unmanagedIn } from './unmanaged.ts';
import { PacemakerWarnings } from './warnings.ts';

export interface PacemakerSources {
  /** The resource that manages the databases, e.g. `ovndb_servers`. */
  readonly resource: string;
  /** Observes what it manages. */
  readonly managed: (context: ObserveContext) => Observer;
}

/** Observes a lab with Pacemaker: Corosync and Pacemaker on each node, and the databases that they manage. */
export function observePacemaker(context: ObserveContext, sources: PacemakerSources): Observer {
  return new PacemakerObserver(context, sources);
}

class PacemakerObserver implements Observer {
  #found: readonly FoundNode[] = [];
  readonly #sockets: LabSockets;
  readonly #sources: NodeSources<NodeSource>;
  readonly #managed: Observer;
  readonly #warnings = new PacemakerWarnings(() => this.#changed());
  readonly #leaderless = new Leaderless();
  #isQuiet = false;
  #closed = false;

  constructor(
    private readonly context: ObserveContext,
    private readonly sources: PacemakerSources,
  ) {
    const { now, engine } = context;
    this.#sockets = new LabSockets(engine);
    this.#sources = new NodeSources(
      (node) =>
        new NodeSource({
          sockets: this.#sockets.of(node.id),
          node: node.name,
          now,
          onChange: () => this.#changed(),
          onMembers: () => this.#sources.all.forEach((source) => source.node !== node.name && source.news()),
        }),
    );
    this.#managed = sources.managed({ ...context, onChange: () => this.#changed() });
  }

  nodes(nodes: readonly FoundNode[]): void {
    this.#sockets.setPatience(nodes);
    this.#found = nodes;
    // Report all of this as one change, or a view in between would show a node in two states at once.
    this.#isQuiet = true;
    this.#sources.set(watchedNodes(nodes));
    for (const node of nodes) this.#sources.of(node.node)?.freeze(node.state === 'paused');
    this.#managed.nodes(nodes);
    this.#sockets.keep(nodes);
    this.#isQuiet = false;
    this.#changed();
  }

  current(): Observations {
    const managed = this.#managed.current();
    const reports = this.#reports();
    const best = bestReport(reports);
    for (const source of this.#sources.all) source.explain(source.node === best?.node);
    const source = best === null ? undefined : this.#sources.of(best.node);
    const observed: Observed = {
      source: best === null ? 'crm_mon' : `crm_mon on ${best.node}`,
      observedAt: source?.lastAnswerAt ?? null,
      answers: source !== undefined,
    };
    const reasons = source?.reasons ?? null;
    const entities = readEntities(reports, reasons);
    const mon = best?.opinion?.pacemaker ?? null;
    const members: readonly MemberView[] =
      mon === null ? [] : readMembers(mon, observed, (node) => this.#address(node));
    const blockers = this.#blockers(reports, mon, entities, reasons?.scores ?? null);
    const corosync = withBlockers(this.#membership(), blockers);
    // If Pacemaker does not manage the promoted server, or may not start anything, it promotes no other. Somebody has to do it by hand.
    const isFrozen = mon?.quorate === false && mon.noQuorumPolicy === 'freeze';
    const promotes = mon === null || (!isFrozen && unmanagedIn(mon, this.sources.resource)?.promoted !== true);
    const databases = managed.databases
      .map((database) => withBlockers(database, blockers))
      .map(({ promotedBy, ...database }): DatabaseView => {
        const outage = mon === null ? null : addressOutage(database, entities);
        return {
          ...database,
          ...(promotes && promotedBy !== undefined ? { promotedBy } : {}),
          ...(outage === null ? {} : { outage }),
        };
      });
    return {
      ...managed,
      clients: [],
      databases: [corosync, ...databases],
      members,
      entities: { ...observed, entities },
      services: new Map(
        this.#found.map(({ node }) => [node, [...this.#services(node), ...(managed.services.get(node) ?? [])]]),
      ),
      answers: new Map(this.#found.map((node) => [node.node, this.#answers(node, managed.answers.get(node.node))])),
      unfinished: new Set(
        reports
          .filter(({ opinion }) => opinion?.unstarted.includes('ovn-controller'))
          .map(({ node }) => node)
          // The Southbound database knows a new chassis immediately, the node only reports it with its next answer.
          .filter((node) => managed.services.get(node)?.includes('chassis') !== true),
      ),
      warnings: [
        ...this.#warnings.of({
          corosync,
          databases,
          reports,
          reasons,
          entities,
          roles: ownRoles(databases),
          resource: this.sources.resource,
          running: this.#found.filter(({ node }) => this.#sources.of(node)?.answers === true).map(({ node }) => node),
          now: this.context.now(),
        }),
        ...managed.warnings,
      ],
    };
  }

  settled(): boolean {
    const running = this.#found.filter(({ state }) => state === 'running');
    const open = running.flatMap(({ node }) => this.#sources.of(node) ?? []);
    return open.every(({ asking, explaining, late }) => !asking && !explaining && !late) && this.#managed.settled();
  }

  awaitsWarnings(): boolean {
    return this.#warnings.waiting || this.#managed.awaitsWarnings?.() === true;
  }

  close(): void {
    this.#closed = true;
    this.#warnings.close();
    this.#sources.close();
    this.#managed.close();
    this.#sockets.close();
  }

  #changed(): void {
    if (this.#closed || this.#isQuiet) return;
    const { state, leader } = quorumOf(this.#membership());
    // If nobody responds, it is unknown whether there is a DC.
    if (state !== 'unknown') this.#leaderless.see(leader !== null, this.context.now());
    this.context.onChange();
  }

  #reports(): readonly NodeReport[] {
    return this.#found.map((node) => {
      const source = this.#sources.of(node.node);
      return {
        node: node.node,
        answers: node.state === 'running' && source?.answers === true,
        cut: detachedAddresses(node).length > 0,
        opinion: source?.opinion ?? null,
      };
    });
  }

  /** Only for nodes that respond and are connected. For the others, the engine knows better than Pacemaker what is wrong. */
  #blockers(
    reports: readonly NodeReport[],
    mon: CrmMon | null,
    entities: readonly EntityView[],
    scores: Scores | null,
  ): ReadonlyMap<string, Blocker> {
    if (mon === null) return new Map();
    const addresses = entities.filter(({ kind }) => kind === 'address').map(({ name }) => name);
    return new Map(
      reports
        .filter(({ answers, cut }) => answers && !cut)
        .flatMap(({ node }) => {
          const blocker = blockerOf(mon, node, [this.sources.resource, ...addresses], scores);
          return blocker === null ? [] : [[node, blocker] as const];
        }),
    );
  }

  #membership(): DatabaseView {
    const reports = this.#reports();
    return membershipView(
      this.#found.map((node, index) => ({
        node: node.node,
        state: node.state,
        cut: isCut(node, reports[index]?.opinion?.links?.links[0]?.address),
        answers: reports[index]?.answers === true,
        asking: this.#sources.asking(node.node),
        lastAnswerAt: this.#sources.of(node.node)?.lastAnswerAt ?? null,
        opinion: reports[index]?.opinion ?? null,
      })),
      this.#leaderless.since,
    );
  }

  #services(node: string): readonly string[] {
    const report = this.#reports().find((one) => one.node === node);
    if (report?.answers !== true || report.opinion === null) return [];
    // Where Pacemaker runs, Corosync does too, and cards show it anyway.
    const { corosync, pacemaker, silent } = report.opinion;
    if (pacemaker !== null || silent.includes('pacemaker')) return ['pacemaker'];
    return corosync !== null || silent.includes('corosync') ? ['corosync'] : [];
  }

  #address(node: string): string {
    return this.#sources.of(node)?.opinion?.links?.links[0]?.address ?? '';
  }

  #answers(node: FoundNode, managed: Observed | undefined): Observed {
    const source = this.#sources.of(node.node);
    const at = Math.max(source?.lastAnswerAt ?? 0, managed?.observedAt ?? 0);
    const asking = at === 0 && this.#sources.asking(node.node);
    return {
      source: 'cluster-state',
      observedAt: at === 0 ? null : at,
      answers: (node.state === 'running' && source?.answers === true) || managed?.answers === true,
      ...(asking ? { asking: true as const } : {}),
    };
  }
}

/** Whether the node is disconnected from Corosync's network. If the address of its link is unknown, any disconnected network counts. */
function isCut(node: FoundNode, link: string | undefined): boolean {
  const detached = detachedAddresses(node);
  return link === undefined ? detached.length > 0 : detached.includes(link);
}
