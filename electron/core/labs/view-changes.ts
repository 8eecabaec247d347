import { formatLinkEnds, buildLinkOverview, summariseLinkOverview } from '../../../shared/links/overview.ts';
import type { DatabaseView } from '../../../shared/model/database.ts';
import type { Replica } from '../../../shared/model/replica.ts';
import type { LabEvent } from '../../../shared/model/event.ts';
import { findFencer } from '../../../shared/model/fencing.ts';
import { listEntityHolders } from '../../../shared/model/holders.ts';
import type { EntityView } from '../../../shared/model/entity.ts';
import type { LabView } from '../../../shared/model/lab.ts';
import { isUnobserved } from '../../../shared/model/observed.ts';
import type { Quorum } from '../../../shared/model/quorum.ts';
import { getQuorum } from '../../../shared/verdict/quorum.ts';
import { mapRouterAliases } from '../../../shared/model/logical-view.ts';

/** An event before the recorder gives it a timestamp. */
type EventDraft = Omit<LabEvent, 'timestamp'>;

/** Creates an event about one particular database. */
type CreateDatabaseEvent = (action: string, attributes: Record<string, string>) => EventDraft;

/**
 * Derives the flight recorder's events by comparing successive views of a lab.
 * - The first view only reports the leaders, the link faults, and where virtual addresses and gateways are.
 * - After that, every change is an event.
 * - If a source stops responding, its last values are remembered and compared with its next response.
 * - A source that is only unobserved causes no event.
 * In an event's attributes, `was` is the old value and `is` the new value. An empty string means none, e.g. no leader.
 */
export class ViewChanges {
  readonly #lastValues = new Map<string, string>();
  #lastRoleByMember: ReadonlyMap<string, string> | null = null;
  #lastReplicaNodesByDatabase = new Map<string, ReadonlySet<string>>();
  #lastNodeByGateway: ReadonlyMap<string, string> = new Map();
  #lastEntities: ReadonlyMap<string, EntityView> | null = null;

  /** Returns the events for what has changed since the previous view. */
  deriveEvents(view: LabView): readonly EventDraft[] {
    const entityEvents = [...this.#diffEntities(view), ...this.#diffGateways(view)];
    return [
      ...this.#diffLinks(view),
      ...this.#diffDatabases(view),
      ...this.#diffMembers(view),
      ...entityEvents,
      ...this.#diffNodes(view),
      ...this.#diffFencings(view),
    ];
  }

  /** Returns at most one event for all links, since a partition changes many at once. */
  #diffLinks(view: LabView): readonly EventDraft[] {
    const overview = buildLinkOverview(view);
    const faultsText = overview.allFaults.map((link) => `${formatLinkEnds(link)}: ${link.short}`).join('; ');
    const previousFaultsText = this.#replaceLastValue('links', faultsText) ?? '';
    if (previousFaultsText === faultsText) return [];
    const action = faultsText === '' ? 'heal' : 'change';
    const sideCountAttribute = overview.sides ? { sides: String(overview.sides.groups.length) } : {};
    const attributes = { is: faultsText, ...sideCountAttribute };
    return [
      {
        type: 'link',
        action,
        actor_id: 'links',
        actor_name: summariseLinkOverview(overview) || 'all links',
        attributes,
      },
    ];
  }

  /**
   * Returns the events of each database, in this order: its leader (or its quorum, if it has no leader by design),
   * its term, the role of each replica, the state of each server, and its set of replicas.
   */
  #diffDatabases(view: LabView): readonly EventDraft[] {
    return view.databases.flatMap((database) => {
      const { id, title } = database;
      const quorum = getQuorum(database);
      const termAttribute = quorum.term === null ? {} : { term: String(quorum.term) };
      const createEvent = (action: string, attributes: Record<string, string>): EventDraft => ({
        type: 'database',
        action,
        actor_id: id,
        actor_name: title,
        attributes: { database: id, ...termAttribute, ...attributes },
      });
      const isQuorumKnown = quorum.state !== 'unknown';
      // No server reports anything once all are down, but none of them leads either.
      const isLeaderKnown = (isQuorumKnown && !mayLeadUnobserved(database, quorum)) || areAllServersDown(database);
      const isLeaderless = database.traits.leaderless === true;
      return [
        ...(isLeaderKnown && isLeaderless ? this.#diffQuorum(id, quorum, createEvent) : []),
        ...(isLeaderKnown && !isLeaderless ? this.#diffLeader(id, quorum, createEvent) : []),
        ...this.#diffTerm(id, quorum, createEvent),
        ...this.#diffRoles(database, createEvent),
        ...this.#diffServerStates(database, createEvent),
        ...(isQuorumKnown ? this.#diffReplicaNodes(id, new Set(quorum.members), createEvent) : []),
      ];
    });
  }

  /** Returns an event if a database without a leader by design has gained or lost its quorum. */
  #diffQuorum(databaseId: string, quorum: Quorum, createEvent: CreateDatabaseEvent): readonly EventDraft[] {
    const action = quorum.state === 'quorum' ? 'quorum' : 'no-quorum';
    // A group that has never formed has lost no quorum, so an initial `no-quorum` is no event.
    const previousAction = this.#replaceLastValue(`quorum ${databaseId}`, action) ?? 'no-quorum';
    return previousAction === action ? [] : [createEvent(action, {})];
  }

  /**
   * Returns an event if a database has a new leader, has several (a split brain), or has lost its leader. In a database
   * without elections, the leader is the primary, which events call `active`.
   */
  #diffLeader(databaseId: string, quorum: Quorum, createEvent: CreateDatabaseEvent): readonly EventDraft[] {
    const isSplit = quorum.state === 'split';
    const leaderNames = isSplit ? quorum.leaders.join(', ') : (quorum.leader ?? '');
    const previousNames = this.#replaceLastValue(`leader ${databaseId}`, leaderNames);
    if (previousNames === leaderNames) return [];
    const was = previousNames ?? '';
    const hasElections = quorum.votes;
    if (isSplit) return [createEvent('split', { nodes: leaderNames, was })];
    if (leaderNames !== '') return [createEvent(hasElections ? 'leader' : 'active', { node: leaderNames, was })];
    // A database that has no leader when it is first observed has not lost one.
    return previousNames === undefined ? [] : [createEvent(hasElections ? 'no-leader' : 'none-active', { was })];
  }

  #diffTerm(databaseId: string, { term }: Quorum, createEvent: CreateDatabaseEvent): readonly EventDraft[] {
    if (term === null) return [];
    const was = this.#replaceLastValue(`term ${databaseId}`, String(term));
    return was === undefined || was === String(term) ? [] : [createEvent('term', { was })];
  }

  #diffRoles({ id, replicas }: DatabaseView, createEvent: CreateDatabaseEvent): readonly EventDraft[] {
    return replicas.flatMap(({ node, answers, role, term }) => {
      if (!answers || role === null) return [];
      const was = this.#replaceLastValue(`role ${id} ${node}`, role);
      const replicaTerm = term === null ? {} : { term: String(term) };
      return was === undefined || was === role ? [] : [createEvent('role', { node, was, is: role, ...replicaTerm })];
    });
  }

  #diffServerStates({ id, replicas }: DatabaseView, createEvent: CreateDatabaseEvent): readonly EventDraft[] {
    return replicas.flatMap((replica) => {
      const state = getServerState(replica);
      if (state === null) return [];
      const was = this.#replaceLastValue(`server ${id} ${replica.node}`, state);
      return was === undefined || was === state ? [] : [createEvent('server', { node: replica.node, was, is: state })];
    });
  }

  /** Returns an event for each node that has joined or left a database. */
  #diffReplicaNodes(
    databaseId: string,
    nodes: ReadonlySet<string>,
    createEvent: CreateDatabaseEvent,
  ): readonly EventDraft[] {
    const previousNodes = this.#lastReplicaNodesByDatabase.get(databaseId);
    this.#lastReplicaNodesByDatabase.set(databaseId, nodes);
    if (previousNodes === undefined) return [];
    return [
      ...[...nodes].filter((node) => !previousNodes.has(node)).map((node) => createEvent('replica-added', { node })),
      ...[...previousNodes].filter((node) => !nodes.has(node)).map((node) => createEvent('replica-removed', { node })),
    ];
  }

  /** Returns events for members that were added or removed, or whose role or status has changed. */
  #diffMembers(view: LabView): readonly EventDraft[] {
    if (!view.members.some((member) => member.answers)) return [];
    const previousRoles = this.#lastRoleByMember;
    const roles = new Map(view.members.map((member) => [member.name, member.role]));
    this.#lastRoleByMember = roles;
    const createEvent = (action: string, name: string, attributes: Record<string, string>): EventDraft => ({
      type: 'member',
      action,
      actor_id: name,
      actor_name: name,
      attributes,
    });
    const statusEvents = view.members.flatMap((member) => {
      if (member.status === null) return [];
      const was = this.#replaceLastValue(`status ${member.name}`, member.status);
      return was === undefined || was === member.status
        ? []
        : [createEvent('status', member.name, { was, is: member.status })];
    });
    if (previousRoles === null) return statusEvents;
    return [
      ...[...roles].flatMap(([name, role]) => {
        const previousRole = previousRoles.get(name);
        if (previousRole === undefined) return [createEvent('added', name, { is: role })];
        return previousRole === role ? [] : [createEvent('role', name, { was: previousRole, is: role })];
      }),
      ...[...previousRoles.keys()].filter((name) => !roles.has(name)).map((name) => createEvent('removed', name, {})),
      ...statusEvents,
    ];
  }

  /**
   * Returns events for the product's objects (entities), e.g. instances and virtual addresses. The action `on` means
   * that an entity has moved to other nodes. The first view only reports where the addresses are.
   */
  #diffEntities({ entities }: LabView): readonly EventDraft[] {
    if (entities?.answers !== true) return [];
    const previousEntities = this.#lastEntities;
    const currentEntities = new Map(
      entities.entities.map((entity) => {
        const key = `${entity.kind} ${entity.name}`;
        // While an entity's state is unknown, its previous state is kept, so that no event results.
        return [key, { ...entity, state: entity.state ?? previousEntities?.get(key)?.state ?? null }];
      }),
    );
    this.#lastEntities = currentEntities;
    const eventIfChanged = (action: string, key: string, was: string, is: string) =>
      was === is ? [] : [createEntityEvent(action, key, { was, is })];
    if (previousEntities === null) {
      const addresses = [...currentEntities].filter(([, { kind }]) => kind === 'address');
      return addresses.map(([key, entity]) => createEntityEvent('on', key, { was: '', is: formatHolders(entity) }));
    }
    return [
      ...[...currentEntities].flatMap(([key, entity]) => {
        const previousEntity = previousEntities.get(key);
        if (previousEntity === undefined)
          return [createEntityEvent('added', key, { is: entity.state ?? '', on: formatHolders(entity) })];
        return [
          ...eventIfChanged('state', key, previousEntity.state ?? '', entity.state ?? ''),
          ...eventIfChanged('on', key, formatHolders(previousEntity), formatHolders(entity)),
        ];
      }),
      ...[...previousEntities.keys()]
        .filter((key) => !currentEntities.has(key))
        .map((key) => createEntityEvent('removed', key, {})),
    ];
  }

  /** Returns events for OVN gateways that have moved or were removed. Both OVN databases must respond. */
  #diffGateways({ logical: logicalNetwork }: LabView): readonly EventDraft[] {
    if (!logicalNetwork.nb.answers || !logicalNetwork.sb.answers) return [];
    const previousGateways = this.#lastNodeByGateway;
    const currentGateways = new Map(logicalNetwork.gateways?.map(({ port, node }) => [`gateway ${port}`, node ?? '']));
    this.#lastNodeByGateway = currentGateways;
    const movedGateways = [...currentGateways].filter(([key, node]) => node !== (previousGateways.get(key) ?? ''));
    const aliasByPort = movedGateways.length === 0 ? null : mapRouterAliases(logicalNetwork);
    return [
      ...movedGateways.map(([key, node]) => {
        const alias = aliasByPort?.get(key.replace('gateway ', ''));
        const title = alias === undefined ? {} : { title: `gateway of ${alias}` };
        return createEntityEvent('on', key, { was: previousGateways.get(key) ?? '', is: node, ...title });
      }),
      ...[...previousGateways.keys()]
        .filter((key) => !currentGateways.has(key))
        .map((key) => createEntityEvent('removed', key, {})),
    ];
  }

  /** Returns events for nodes that stop or start responding. Starts and stops are reported by the engine. */
  #diffNodes(view: LabView): readonly EventDraft[] {
    return view.nodes.flatMap((node): readonly EventDraft[] => {
      const { observedAt: lastResponseAt, answers: isResponding } = node.answers;
      if (lastResponseAt === null || isUnobserved(node.answers)) return [];
      const state = isResponding ? 'answers' : 'silent';
      const was = this.#replaceLastValue(`node ${node.name}`, state);
      if (was === undefined || was === state) return [];
      return [{ type: 'node', action: state, actor_id: node.id, actor_name: node.name, attributes: {} }];
    });
  }

  /** Returns an event for each node that has been fenced. To the engine, that is an ordinary exit. */
  #diffFencings(view: LabView): readonly EventDraft[] {
    return view.nodes.flatMap(({ id, name }): readonly EventDraft[] => {
      const by = findFencer(view, name) ?? '';
      const was = this.#replaceLastValue(`fencer ${name}`, by);
      if (by === '' || by === was) return [];
      return [{ type: 'node', action: 'fenced', actor_id: id, actor_name: name, attributes: { by } }];
    });
  }

  /** Stores a value, and returns the previous one for this key. */
  #replaceLastValue(key: string, value: string): string | undefined {
    const previousValue = this.#lastValues.get(key);
    this.#lastValues.set(key, value);
    return previousValue;
  }
}

/**
 * Returns a server's state for events: `responding`, `stopped` (its node runs, but the server does not) or `silent` (it
 * has not responded in time). Returns null if the node has no replica, while the server is unobserved, and while
 * the node is not running, which the engine reports.
 */
function getServerState(replica: Replica): string | null {
  const { answers, kind, observedAt } = replica;
  if (kind === 'none' || observedAt === null || isUnobserved(replica)) return null;
  if (answers) return 'responding';
  if (kind === 'stopped') return 'stopped';
  return kind === 'unknown' ? 'silent' : null;
}

function createEntityEvent(action: string, key: string, attributes: Record<string, string>): EventDraft {
  return { type: 'entity', action, actor_id: key, actor_name: key, attributes };
}

/** Lists the nodes that have an entity, e.g. `node-1, node-2`. */
function formatHolders(entity: EntityView): string {
  return listEntityHolders(entity).join(', ');
}

/** Whether a database only seems to lack its leader or its quorum, because some of its replicas are unobserved. */
const mayLeadUnobserved = ({ replicas, leaderlessSince }: DatabaseView, { state }: Quorum): boolean =>
  state !== 'quorum' && state !== 'split' && leaderlessSince === undefined && replicas.some(isUnobserved);

const areAllServersDown = ({ replicas }: DatabaseView): boolean =>
  replicas.length > 0 && replicas.every(({ kind }) => ['gone', 'stopped', 'none'].includes(kind));
