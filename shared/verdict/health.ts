import { needsOf } from './can-write.ts';
import type { Judged } from './judged.ts';
import type { WarningCode } from '../model/warning-codes.ts';
import { obstaclesOf, type Obstacle } from './needs.ts';
import { cellOf, isSound, type StripCell } from './strip-cell.ts';

/** Warnings about how a lab was built. Nothing is broken. */
const hints: readonly WarningCode[] = ['database/even-voters', 'database/one-domain'];

const unfinished = {
  forming: 'a run is changing the lab',
  incomplete: 'the lab is incomplete',
  unknown: 'its members are not known',
} as const;

/**
 * The first thing that keeps a lab from being healthy, without a full stop. Null if there is none. A healthy lab can be too small to lose a node.
 */
export function whyUnhealthy(
  lab: Judged,
  cells: readonly StripCell[] = lab.databases.map((database) => cellOf(database, 0, false)),
  obstacles: readonly Obstacle[] = obstaclesOf(needsOf(lab), []),
): string | null {
  const down = lab.nodes.find(({ state, cut }) => state !== 'running' || cut === true);
  if (down !== undefined) return `${down.name} is ${down.state === 'running' ? 'disconnected' : down.state}`;
  if (obstacles[0] !== undefined) return obstacles[0].why;
  if (lab.state !== 'complete') return unfinished[lab.state];
  const weak = cells.find((cell) => !isSound(cell));
  if (weak !== undefined) return weak.quorum.impaired[0] ?? `${weak.short}: ${weak.words}`;
  const silent = lab.nodes.find(({ answers, outside }) => answers?.answers === false && outside !== true);
  if (silent !== undefined) return `${silent.name} does not respond`;
  const warning = lab.warnings?.find(({ code }) => !hints.includes(code));
  if (warning !== undefined) return warning.message.replace(/\.$/, '');
  return lab.unsettled === true ? 'some checks have not ended' : null;
}
