import { formatLinkEnds, buildLinkOverview, summariseLinkOverview } from '../../../shared/links/overview.ts';
import type { Replica } from '../../../shared/model/database.ts';
import type { LabEvent } from '../../../shared/model/event.ts';
import { listEntityHolders } from '../../../shared/model/holders.ts';
import type { EntityView } from '../../../shared/model/entity.ts';
import type { LabView } from '../../../shared/model/lab.ts';
import { getQuorum } from '../../../shared/verdict/quorum.ts';

/** An event before the recorder gives it a timestamp. */
type EventDraft = Omit<LabEvent, 'timestamp'>;

/**
 * Derives the flight recorder's events by comparing successive views of a lab.
 * - The first view only reports the leaders, the link faults, and where virtual addresses and gateways are.
 * - After that, every change is an event.
 * - If a source stops responding, its last values are remembered and compared with its next response.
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
      const { id, title, replicas } = database;
      const quorum = getQuorum(database);
      const termAttribute = quorum.term === null ? {} : { term: String(quorum.term) };
      const createEvent = (action: string, attributes: Record<string, string>): EventDraft => ({
        type: 'database',
        action,
        actor_id: id,
        actor_name: title,
        attributes: { database: id, ...termAttribute, ...attributes },
      });
      const events: EventDraft[] = [];
      if (quorum.state !== 'unknown' && database.traits.leaderless === true) {
        const action = quorum.state === 'quorum' ? 'quorum' : 'no-quorum';
        // A group that has never formed has lost no quorum, so an initial `no-quorum` is no event.
        const previousAction = this.#replaceLastValue(`quorum ${id}`, action) ?? 'no-quorum';
        if (previousAction !== action) events.push(createEvent(action, {}));
      } else if (quorum.state !== 'unknown') {
        const isSplit = quorum.state === 'split';
        const leaderNames = isSplit ? quorum.leaders.join(', ') : (quorum.leader ?? '');
        const previousNames = this.#replaceLastValue(`leader ${id}`, leaderNames);
        const { votes: hasElections } = quorum;
        const [leaderAction, noLeaderAction] = hasElections ? ['leader', 'no-leader'] : ['active', 'none-active'];
        const hasChanged = previousNames !== leaderNames;
        const hasLeader = leaderNames !== '';
        const isFirstValue = previousNames === undefined;
        const was = previousNames ?? '';
        if (hasChanged && isSplit) events.push(createEvent('split', { nodes: leaderNames, was }));
        else if (hasChanged && hasLeader) events.push(createEvent(leaderAction, { node: leaderNames, was }));
        if (hasChanged && !hasLeader && !isFirstValue) events.push(createEvent(noLeaderAction, { was }));
      }
      if (quorum.term !== null) {
        const was = this.#replaceLastValue(`term ${id}`, String(quorum.term));
        if (was !== undefined && was !== String(quorum.term)) events.push(createEvent('term', { was }));
      }
      for (const replica of replicas) {
        if (!replica.answers || replica.role === null) continue;
        const was = this.#replaceLastValue(`role ${id} ${replica.node}`, replica.role);
        const replicaTerm = replica.term === null ? {} : { term: String(replica.term) };
        if (was !== undefined && was !== replica.role)
          events.push(createEvent('role', { node: replica.node, was, is: replica.role, ...replicaTerm }));
      }
      for (const replica of replicas) {
        const state = getServerState(replica);
        if (state === null) continue;
        const was = this.#replaceLastValue(`server ${id} ${replica.node}`, state);
        if (was !== undefined && was !== state)
          events.push(createEvent('server', { node: replica.node, was, is: state }));
      }
      if (quorum.state !== 'unknown') events.push(...this.#diffReplicaNodes(id, new Set(quorum.members), createEvent));
      return events;
    });
  }

  /** Returns an event for each node that has joined or left a database. */
  #diffReplicaNodes(
    databaseId: string,
    nodes: ReadonlySet<string>,
    createEvent: (action: string, attributes: Record<string, string>) => EventDraft,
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
    return [
      ...movedGateways.map(([key, node]) =>
        createEntityEvent('on', key, { was: previousGateways.get(key) ?? '', is: node }),
      ),
      ...[...previousGateways.keys()]
        .filter((key) => !currentGateways.has(key))
        .map((key) => createEntityEvent('removed', key, {})),
    ];
  }

  /** Returns events for nodes that stop or start responding. Starts and stops are reported by the engine. */
  #diffNodes(view: LabView): readonly EventDraft[] {
    return view.nodes.flatMap((node): readonly EventDraft[] => {
      const { observedAt: lastResponseAt, answers: isResponding } = node.answers;
      if (lastResponseAt === null) return [];
      const state = isResponding ? 'answers' : 'silent';
      const was = this.#replaceLastValue(`node ${node.name}`, state);
      if (was === undefined || was === state) return [];
      return [{ type: 'node', action: state, actor_id: node.id, actor_name: node.name, attributes: {} }];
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
 * Returns a server's state for events. Null if the node has no replica, before the server's first response, and while
 * the node is not running, which the engine reports.
 */
function getServerState({ answers, asking, kind, observedAt }: Replica): string | null {
  if (kind === 'none' || observedAt === null || asking === true) return null;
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
