import type { TextPosition } from '../../../../../shared/errors.ts';
import type { LinkInput, Partition, PartitionShape } from '../../../../../shared/model/link.ts';
import type { NodeAction } from '../../../../../shared/model/node-action.ts';
import type { ActionInfo } from '../../../../../shared/model/recipe.ts';
import type { Setting } from '../../../../../shared/model/request.ts';
import { actionTitle } from '../../../../../shared/text/action-title.ts';
import { faultWords, nodeOrRole, partitionWords } from '../../../../../shared/text/link-words.ts';
import { nodeVerbs } from '../../../../../shared/text/node-verbs.ts';
import { diskTitle, type DiskFault } from '../../../../../shared/model/disk.ts';
import { upgradeId } from '../../../../../shared/model/recipe.ts';

/** `waits`: of all steps together, in ms. `faults`: that are drawn from a seed. */
export const scheduleLimits = { steps: 200, waits: 600_000, faults: { usual: 3, most: 20 } } as const;

/** What a step does, apart from its nodes. */
export type StepWork =
  | { readonly kind: 'wait'; readonly ms: number }
  | { readonly kind: 'node'; readonly action: NodeAction }
  /** With `groups`, `sizes` says how many of the step's nodes are on each side. */
  | {
      readonly kind: 'partition';
      readonly shape: PartitionShape | 'groups';
      readonly sizes: readonly number[];
      readonly network?: string;
    }
  /** Without nodes, it is for all links. */
  | { readonly kind: 'link'; readonly fault: Omit<LinkInput, 'from' | 'to'>; readonly oneWay: boolean }
  | { readonly kind: 'action'; readonly action: string; readonly settings: Readonly<Record<string, Setting>> }
  | { readonly kind: 'disk'; readonly fault: DiskFault }
  | { readonly kind: 'heal' | 'failover' | 'recover' };

export type ScheduleStep = StepWork & {
  /** Each is the name of a node, a role such as `leader`, or the `as` of an earlier step. */
  readonly nodes: readonly string[];
  /** The name by which later steps mean its node, whatever role that has then. */
  readonly as?: string;
  /**
   * Where it is in its file: `step`, `nodes`, and its other keys, e.g. `network` or `with.others`. Missing if it was
   * drawn.
   */
  readonly places?: Readonly<Record<string, TextPosition>>;
};

/** An experiment as its file describes it. */
export interface Experiment {
  readonly title: string;
  readonly description: string;
  /** Written by hand, or to be drawn for the nodes of a lab. */
  readonly schedule: { readonly steps: readonly ScheduleStep[] } | { readonly seed: number; readonly faults: number };
}

/** The sum of the waits, in ms. */
export const waitsOf = (steps: readonly ScheduleStep[]): number =>
  steps.reduce((sum, step) => sum + (step.kind === 'wait' ? step.ms : 0), 0);

/** The partition of a step. */
export function partitionOf({ shape, sizes, nodes }: Extract<ScheduleStep, { kind: 'partition' }>): Partition {
  const rest = [...nodes];
  return shape === 'groups' ? { shape, groups: sizes.map((size) => rest.splice(0, size)) } : { shape, node: nodes[0] };
}

/** The directions of a step that sets links. @param all the nodes that are meant if it names none */
export function linksOf(step: Extract<ScheduleStep, { kind: 'link' }>, all: readonly string[]): LinkInput[] {
  const ends = step.nodes.length > 0 ? step.nodes : all;
  return (step.oneWay ? ends.slice(0, 1) : ends).flatMap((from) =>
    ends.flatMap((to) => (to === from ? [] : [{ ...step.fault, from, to }])),
  );
}

/** E.g. `Isolate the leader`, or `Isolate node-1` if its nodes are names. @param actions of the recipe */
export function stepWords(step: ScheduleStep, actions: readonly Pick<ActionInfo, 'id' | 'title'>[]): string {
  const nodes = step.nodes.map(nodeOrRole);
  const [first = '', second] = nodes;
  switch (step.kind) {
    case 'wait':
      return `Wait ${step.ms / 1000} s`;
    case 'node':
      return `${nodeVerbs[step.action]} ${first}`;
    case 'disk':
      return diskTitle(step.fault, first);
    case 'partition':
      return `${partitionWords(partitionOf(step))}${whereWords(step)}`;
    case 'link': {
      const pair = step.oneWay ? `Link from ${first} to ${second}` : `Link between ${first} and ${second}`;
      return `${second === undefined ? 'All links' : pair}${whereWords(step.fault)}: ${faultWords(step.fault)}`;
    }
    case 'action': {
      const title = actionTitle(
        actions.find(({ id }) => id === step.action) ?? { title: step.action },
        nodes[0] ?? null,
      );
      // A node can be upgraded in several parts.
      const settings = step.action === upgradeId ? Object.entries(step.settings).map((one) => one.join('=')) : [];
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

const whereWords = ({ network, port }: Partial<Pick<LinkInput, 'network' | 'port'>>) =>
  `${network === undefined ? '' : ` in ${network}`}${port === undefined ? '' : `, port ${port}`}`;
