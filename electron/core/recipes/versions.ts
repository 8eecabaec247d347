import type { LabRequest, Parameter } from '../../../shared/model/request.ts';
import type { NodeCommand, Step } from '../steps/step.ts';
import type { ActionRequest, NodeActionRequest } from './lab.ts';

type Version = 'previous' | 'current';

/** The upgrade of one node within the upgrade of a whole lab. */
export interface NodeUpgrade {
  readonly node: string;
  readonly settings?: ActionRequest['settings'];
}

/**
 * The two versions of a product that a lab can have, and how to upgrade from `previous` to `current`. The key
 * `versions` of a recipe.
 */
export interface ProductVersions extends Readonly<Record<Version, string>> {
  /** E.g. `OVN`. */
  readonly product: string;
  /** `Recipe.image` has one of the two versions. This is the other version, and its image. */
  readonly secondImage: { readonly version: Version; readonly image: string };
  /** What the upgrade of a node does, in one or two sentences. */
  readonly help: string;
  readonly parameters?: readonly Parameter[];
  /** The nodes that have the previous version. By default, those on which a program is not of the release `current`. */
  listOutdatedNodes?(request: ActionRequest): readonly string[];
  /** Whether work remains although the node already has the current version, e.g. converting a schema. */
  hasRemainingWork?(request: NodeActionRequest): boolean;
  /** What goes wrong if this node is upgraded now, in whole sentences. Null if the order is right. */
  describeRisk?(request: NodeActionRequest, outdatedNodes: readonly string[]): string | null;
  /** Returns the steps that upgrade one node. They must be idempotent. @throws LabError 'input/invalid' */
  planSteps(request: NodeActionRequest, outdatedNodes: readonly string[]): readonly Step[];
  /**
   * Returns the order for a whole lab, if that is not simply one node after the other.
   * @param outdatedNodes the nodes to upgrade, with the leaders last
   */
  orderUpgrades?(request: ActionRequest, outdatedNodes: readonly string[]): readonly NodeUpgrade[];
  /** Returns commands that install the current version in a new node, before it joins a lab whose upgrade has begun. */
  buildInstallCommands?(node: string): readonly NodeCommand[];
}

export const versionKey = 'version';

/** Returns the version of a lab that does not set one: the version in `Recipe.image`. */
export const getDefaultVersion = ({ secondImage }: ProductVersions): Version =>
  secondImage.version === 'previous' ? 'current' : 'previous';

/** Returns the version with which a lab was deployed. */
export const getDeployedVersion = (versions: ProductVersions, { settings }: Pick<LabRequest, 'settings'>): Version =>
  settings[versionKey] === versions.secondImage.version ? versions.secondImage.version : getDefaultVersion(versions);

/** Builds the deploy setting that selects the version. */
export const buildVersionParameter = (versions: ProductVersions): Parameter => ({
  key: versionKey,
  title: 'Version to start on',
  help: 'Start on the previous one to rehearse an upgrade. Its image is built at its first use.',
  type: 'choice',
  default: getDefaultVersion(versions),
  rare: true,
  choices: (['current', 'previous'] as const).map((value) => ({ value, title: `${value}: ${versions[value]}` })),
});

/** Whether a version belongs to a release, e.g. `3.5.16` to `3.5`. */
export const belongsToRelease = (version: string | undefined, release: string): boolean =>
  `${version}.`.startsWith(`${release}.`);
