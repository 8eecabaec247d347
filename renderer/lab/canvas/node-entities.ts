import type { EntitiesView } from '../../../shared/model/entity.ts';
import { labWords } from '../words.ts';
import { formatEntityCounts } from './entities.ts';
import { hasEntityFailed } from './failed.ts';

const words = labWords.entities;

/**
 * A summary of the entities (the product's objects, such as instances) that are specific to one node. A node that is
 * drawn small shows only their number.
 */
export interface NodeEntitySummary {
  readonly count: number;
  /** Whether any entity is defined but not yet created. */
  readonly hasPending: boolean;
  readonly hasFailed: boolean;
  /** Whether these are the last known values, because their source is unresponsive. */
  readonly isStale: boolean;
  /** The full description, e.g. `2 instances, 1 storage volume; c1 Error`. */
  readonly label: string;
}

/**
 * Summarises a node's entities for its card, leaving out healthy entities that every node has. Returns null if none
 * remain, or if the entities are the contents of a replicated database.
 */
export function summariseNodeEntities(
  entitiesView: EntitiesView | null,
  node: string,
  nodeCount: number,
): NodeEntitySummary | null {
  const entitiesOnNode = (entitiesView?.entities ?? []).filter(({ on: locations }) =>
    locations.some((location) => location.node === node),
  );
  const notableEntities = entitiesOnNode.filter((entity) => {
    const isNodeSpecific = entity.on.length < nodeCount || nodeCount === 1;
    return isNodeSpecific || entity.pending || hasEntityFailed(entity, node);
  });
  if (notableEntities.length === 0 || entitiesView === null || entitiesView.replicated === true) return null;
  const unhealthyEntities = notableEntities.filter((one) => one.pending || hasEntityFailed(one, node));
  const problems = unhealthyEntities.map((one) => {
    const state = one.on.find((location) => location.node === node)?.state ?? one.state ?? '';
    return `${one.kind} ${one.name} ${state}`.trim();
  });
  const labelPhrases = [formatEntityCounts(notableEntities), ...problems];
  return {
    count: notableEntities.length,
    hasPending: notableEntities.some(({ pending }) => pending),
    hasFailed: notableEntities.some((one) => hasEntityFailed(one, node)),
    isStale: !entitiesView.answers,
    label: words.nodeSummary(labelPhrases.join('; '), entitiesView.answers ? null : entitiesView.observedAt),
  };
}
