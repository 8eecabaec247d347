import type { LabRequest, Parameter } from '../../../shared/model/request.ts';
import type { NodeCommand, Step } from '../steps/step.ts';
import type { ActionRequest, NodeActionRequest } from './lab.ts';

type Version = 'previous' | 'current';

/** The upgrade of one node, as part of that of a whole lab. */
export interface NodeUpgrade {
  readonly node: string;
  readonly settings?: ActionRequest['settings'];
}

/**
 * The two versions of a product that a lab can have, and the way from one to the other. The key `versions` of a recipe.
 */
export interface Versions extends Readonly<Record<Version, string>> {
  /** E.g. `OVN`. */
  readonly product: string;
  /** The version that `Recipe.image` does not have, and its image. */
  readonly other: { readonly is: Version; readonly image: string };
  /** What the upgrade of a node does, in one or two sentences. */
  readonly help: string;
  readonly parameters?: readonly Parameter[];
  /**
   * The nodes that have the previous version. By default, those with a program whose version does not begin with
   * `current`.
   */
  older?(asked: ActionRequest): readonly string[];
  /** Whether something is left to do although the node is not older, e.g. to convert a schema. */
  isUnfinished?(asked: NodeActionRequest): boolean;
  /** What goes wrong if this node is upgraded now, in whole sentences. Null if the order is right. */
  caution?(asked: NodeActionRequest, older: readonly string[]): string | null;
  /** They can be repeated. @throws LabError 'input/invalid' */
  steps(asked: NodeActionRequest, older: readonly string[]): readonly Step[];
  /** The order for a whole lab, if that is not one node after the other. @param older the leaders last */
  order?(asked: ActionRequest, older: readonly string[]): readonly NodeUpgrade[];
  /** Gives a new node the current version, before it joins a lab whose upgrade has begun. */
  install?(node: string): readonly NodeCommand[];
}

export const versionKey = 'version';

/** The version of a lab that does not ask for one. */
export const usualOf = ({ other }: Versions): Version => (other.is === 'previous' ? 'current' : 'previous');

/** The version with which a lab was deployed. */
export const versionOf = (versions: Versions, { settings }: Pick<LabRequest, 'settings'>): Version =>
  settings[versionKey] === versions.other.is ? versions.other.is : usualOf(versions);

/** The setting of a deploy. */
export const versionParameter = (versions: Versions): Parameter => ({
  key: versionKey,
  title: 'Version to start on',
  help: 'Start on the previous one to rehearse an upgrade. Its image is built at its first use.',
  type: 'choice',
  default: usualOf(versions),
  choices: (['current', 'previous'] as const).map((value) => ({ value, title: `${value}: ${versions[value]}` })),
});

/** Whether a program reports a version of this release, e.g. `3.5.16` of `3.5`. */
export const isRelease = (version: string | undefined, release: string): boolean =>
  `${version}.`.startsWith(`${release}.`);
