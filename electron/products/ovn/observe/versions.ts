import type { Warning } from '../../../../shared/model/warning.ts';
import { upgradeId } from '../../../../shared/model/recipe.ts';
import { formatList, plural } from '../../../../shared/text/sentences.ts';
import { advise, type Advice } from '../../../../shared/verdict/remedy.ts';
import { isOlderVersion } from './schemas.ts';

const parseRelease = (version: string | null | undefined) => /^\d+\.\d+/.exec(version ?? '')?.[0];

/**
 * Whether a version is of an earlier release, e.g. `23.03.1` against `25.03.0-20.41.0-91.8`. False unless both are
 * known.
 */
export function isOlderRelease(version: string | null | undefined, other: string | null | undefined): boolean {
  const [release, otherRelease] = [parseRelease(version), parseRelease(other)];
  return release !== undefined && otherRelease !== undefined && isOlderVersion(release, otherRelease);
}

/**
 * Returns advice to upgrade the central services or the chassis of a node.
 * @param introduction the text before the command
 */
export const upgradeAdvice = (lab: string, introduction: string, node: string, part: 'central' | 'chassis'): Advice =>
  advise(lab, introduction, { do: 'action', action: upgradeId, node, settings: { part } });

/**
 * Replaces the advice of an old-schema warning with advice to upgrade first, if some nodes run an older release: a
 * schema conversion would make their servers crash.
 * @param northdVersions the version of northd on each node
 */
export function adviseUpgradeBeforeConversion(
  lab: string,
  warning: Warning,
  northdVersions: ReadonlyMap<string, string | null>,
): Warning {
  if (warning.code !== 'database/old-schema') return warning;
  const versions = [...northdVersions.values()];
  const outdatedNodes = [...northdVersions]
    .filter(([, version]) => versions.some((other) => isOlderRelease(version, other)))
    .map(([node]) => node);
  const [firstOutdatedNode] = outdatedNodes;
  if (firstOutdatedNode === undefined) return warning;
  const introduction = `The ${plural(outdatedNodes.length, 'server', 'servers')} on ${formatList(outdatedNodes)} could not read a conversion. Upgrade ${firstOutdatedNode} first`;
  return { ...warning, ...upgradeAdvice(lab, introduction, firstOutdatedNode, 'central') };
}
