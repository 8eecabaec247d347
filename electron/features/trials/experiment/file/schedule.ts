import type { TextPosition } from '../../../../../shared/errors.ts';
import type { LinkInput, Partition, PartitionShape } from '../../../../../shared/model/link.ts';
import type { NodeAction } from '../../../../../shared/model/node-action.ts';
import type { ActionInfo } from '../../../../../shared/model/recipe.ts';
import type { Setting } from '../../../../../shared/model/request.ts';
import { formatActionTitleWithNode } from '../../../../../shared/text/action-title.ts';
import {
  describeLinkEffect,
  formatNodeOrRole,
  describePartitionRequest,
} from '../../../../../shared/text/link-text.ts';
import { nodeVerbs } from '../../../../../shared/text/node-verbs.ts';
import { formatDiskFaultTitle, type DiskFault } from '../../../../../shared/model/disk.ts';
import { upgradeId } from '../../../../../shared/model/recipe.ts';
import { expandZones, type LabWithZones } from '../../../../../shared/verdict/targets.ts';
import { listDirectionsBetween } from '../../../../../shared/links/directions.ts';

/** The limits of an experiment's schedule. */
export const scheduleLimits = {
  maxSteps: 200,
  maxTotalWaitMs: 600_000,
  generatedFaults: { default: 3, max: 20 },
} as const;

/** What a step of an experiment does, without the nodes that it applies to. */
export type ScheduleStepAction =
  | { readonly kind: 'wait'; readonly ms: number }
  | { readonly kind: 'node'; readonly action: NodeAction }
  /** A network partition. With the shape `groups`, `sizes` says how many of the step's nodes are on each side. */
  | {
      readonly kind: 'partition';
      readonly shape: PartitionShape | 'groups';
      readonly sizes: readonly number[];
      readonly network?: string;
    }
  /** A link fault. If the step has no nodes, it applies to all links. */
  | { readonly kind: 'link'; readonly fault: Omit<LinkInput, 'from' | 'to'>; readonly oneWay: boolean }
  | { readonly kind: 'action'; readonly action: string; readonly settings: Readonly<Record<string, Setting>> }
  | { readonly kind: 'disk'; readonly fault: DiskFault }
  | { readonly kind: 'heal' | 'failover' | 'recover' };

/** One step of an experiment's schedule, with its nodes. */
export type ScheduleStep = ScheduleStepAction & {
  /** Each is a node, a zone, a role such as `leader`, or an alias that an earlier step defined with `as`. */
  readonly nodes: readonly string[];
  /** An alias by which later steps can refer to this step's node, whatever role it has by then. */
  readonly as?: string;
  /**
   * The step's positions in its file: `step`, `nodes`, and its other keys, e.g. `network` or `with.others`. Absent for
   * generated steps.
   */
  readonly positionsByKey?: Readonly<Record<string, TextPosition>>;
};

/** An experiment as its file describes it. */
export interface Experiment {
  readonly title: string;
  readonly description: string;
  /** Either explicit steps, or a seed from which steps are generated for the nodes of a lab. */
  readonly schedule: { readonly steps: readonly ScheduleStep[] } | { readonly seed: number; readonly faults: number };
}

/** Returns the total duration of the `wait` steps. */
export const sumWaitsMs = (steps: readonly ScheduleStep[]): number =>
  steps.reduce((sum, step) => sum + (step.kind === 'wait' ? step.ms : 0), 0);

/** Converts a `partition` step to the `Partition` that it requests. */
export function toStepPartition({ shape, sizes, nodes }: Extract<ScheduleStep, { kind: 'partition' }>): Partition {
  // `nodes` lists the sides one after the other, so sizes [1, 2] split [a, b, c] into [a] and [b, c].
  const remainingNodes = [...nodes];
  return shape === 'groups'
    ? { shape, groups: sizes.map((size) => remainingNodes.splice(0, size)) }
    : { shape, node: nodes[0] };
}

/**
 * Expands a `link` step into one fault for each direction of each link. With `oneWay`, only the first node's outgoing
 * link is affected.
 * @param allNodes the nodes to use if the step names none
 */
export function listStepLinks(
  step: Extract<ScheduleStep, { kind: 'link' }>,
  allNodes: readonly string[],
  lab: LabWithZones,
): LinkInput[] {
  const [senders = allNodes, receivers = allNodes] = step.nodes.map((target) => expandZones(lab, [target]));
  return listDirectionsBetween(senders, receivers, step.oneWay)
    .filter(({ from, to }) => from !== to)
    .map((direction) => ({ ...step.fault, ...direction }));
}

/**
 * Returns a step's title, e.g. `Isolate the leader`, or `Isolate node-1` once its nodes are resolved.
 * @param actions the recipe's actions
 */
export function describeScheduleStep(step: ScheduleStep, actions: readonly Pick<ActionInfo, 'id' | 'title'>[]): string {
  const nodes = step.nodes.map(formatNodeOrRole);
  const [firstNode = '', secondNode] = nodes;
  switch (step.kind) {
    case 'wait':
      return `Wait ${step.ms / 1000} s`;
    case 'node':
      return `${nodeVerbs[step.action]} ${firstNode}`;
    case 'disk':
      return formatDiskFaultTitle(step.fault, firstNode);
    case 'partition':
      return `${describePartitionRequest(toStepPartition(step))}${describeScope(step)}`;
    case 'link': {
      const linkTitle = step.oneWay
        ? `Link from ${firstNode} to ${secondNode}`
        : `Link between ${firstNode} and ${secondNode}`;
      const subject = secondNode === undefined ? 'All links' : linkTitle;
      return `${subject}${describeScope(step.fault)}: ${describeLinkEffect(step.fault)}`;
    }
    case 'action': {
      const title = formatActionTitleWithNode(
        actions.find(({ id }) => id === step.action) ?? { title: step.action },
        nodes[0] ?? null,
      );
      // A node can be upgraded in several steps, which only their settings tell apart.
      const settings = step.action === upgradeId ? Object.entries(step.settings).map((entry) => entry.join('=')) : [];
      return settings.length === 0 ? title : `${title} (${settings.join(', ')})`;
    }
    case 'heal':
      return 'Heal the links';
    case 'failover':
      return 'Let another node take over, if the leader is lost';
    case 'recover':
      return 'End all faults, and repair a split';
  }
}

/** Returns the suffix of a title that limits a fault to a network or port, e.g. ` in mgmt, port 6641`. */
const describeScope = ({ network, port }: Partial<Pick<LinkInput, 'network' | 'port'>>) =>
  `${network === undefined ? '' : ` in ${network}`}${port === undefined ? '' : `, port ${port}`}`;
