import type { EntitiesView } from '../../../shared/model/entity.ts';
import { labWords } from '../words.ts';
import { formatEntityCounts } from './entities.ts';
import { hasEntityFailed } from './failed.ts';

const words = labWords.entities;

/**
 * A summary of the product's objects (such as instances) that are specific to one node. A node that is drawn small
 * shows only their number.
 */
export interface NodeEntitySummary {
  readonly count: number;
  /** Whether any object is defined but not yet created. */
  readonly pending: boolean;
  /** Whether any object has failed. */
  readonly failed: boolean;
  /** Whether these are the last known values, because their source is unresponsive. */
  readonly isStale: boolean;
  /** The full description, e.g. `2 instances, 1 storage volume; c1 Error`. */
  readonly label: string;
}

/**
 * Summarises a node's objects for its card, leaving out healthy objects that every node has. Returns null if none
 * remain, or if the objects are the contents of a replicated database.
 */
export function summariseNodeEntities(
  entitiesView: EntitiesView | null,
  node: string,
  nodeCount: number,
): NodeEntitySummary | null {
  // An object's `on` lists the nodes that have it.
  const onNode = (entitiesView?.entities ?? []).filter(({ on }) => on.some((one) => one.node === node));
  const notableEntities = onNode.filter(
    (one) => one.on.length < nodeCount || nodeCount === 1 || one.pending || hasEntityFailed(one, node),
  );
  if (notableEntities.length === 0 || entitiesView === null || entitiesView.replicated === true) return null;
  const abnormal = notableEntities.filter((one) => one.pending || hasEntityFailed(one, node));
  const problems = abnormal.map((one) => {
    const state = one.on.find((at) => at.node === node)?.state ?? one.state ?? '';
    return `${one.kind} ${one.name} ${state}`.trim();
  });
  const parts = [formatEntityCounts(notableEntities), ...problems];
  return {
    count: notableEntities.length,
    pending: notableEntities.some(({ pending }) => pending),
    failed: notableEntities.some((one) => hasEntityFailed(one, node)),
    isStale: !entitiesView.answers,
    label: words.holds(parts.join('; '), entitiesView.answers ? null : entitiesView.observedAt),
  };
}
