import type { Warning } from '../../../../shared/model/warning.ts';
import { upgradeId } from '../../../../shared/model/recipe.ts';
import { listed, plural } from '../../../../shared/text/sentences.ts';
import { advise, type Advice } from '../../../../shared/verdict/remedy.ts';
import { isOlder } from './schemas.ts';

const releaseOf = (version: string | null | undefined) => /^\d+\.\d+/.exec(version ?? '')?.[0];

/**
 * Whether a version is of an earlier release, e.g. `23.03.1` against `25.03.0-20.41.0-91.8`. False unless both are
 * known.
 */
export function isOlderRelease(version: string | null | undefined, other: string | null | undefined): boolean {
  const [own, others] = [releaseOf(version), releaseOf(other)];
  return own !== undefined && others !== undefined && isOlder(own, others);
}

/** Only a lab that was deployed with the previous version has two. */
export const upgradeAdvice = (lab: string, what: string, node: string, part: 'central' | 'chassis'): Advice =>
  advise(lab, what, { do: 'action', action: upgradeId, node, settings: { part } });

/** A conversion would make the older servers crash, so they come first. @param northds the version on each node */
export function withUpgradeFirst(lab: string, warning: Warning, northds: ReadonlyMap<string, string | null>): Warning {
  if (warning.code !== 'database/old-schema') return warning;
  const all = [...northds.values()];
  const older = [...northds].filter(([, own]) => all.some((other) => isOlderRelease(own, other))).map(([node]) => node);
  if (older[0] === undefined) return warning;
  const what = `The ${plural(older.length, 'server', 'servers')} on ${listed(older)} could not read a conversion. Upgrade ${older[0]} first`;
  return { ...warning, ...upgradeAdvice(lab, what, older[0], 'central') };
}
