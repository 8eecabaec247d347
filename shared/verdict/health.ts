import { needsOf } from './can-write.ts';
import type { Judged } from './judged.ts';
import type { WarningCode } from '../model/warning-codes.ts';
import { obstaclesOf, type Obstacle } from './needs.ts';
import { cellOf, isSound, type StripCell } from './strip-cell.ts';

/**
 * Warnings about how a lab was built, about nodes that are not part of the cluster, and about what the nodes or the
 * headline show anyway.
 */
const hints: readonly WarningCode[] = [
  'database/even-voters',
  'database/one-domain',
  'lab/at-risk',
  'node/away',
  'node/not-a-member',
  'node/removed',
  'replica/paused',
  'status/ignored',
];

/** Whether a warning adds no fault to what the lab's nodes and databases say. */
export const isHint = ({ code }: { readonly code: WarningCode }): boolean => hints.includes(code);

/** What the first warning about something broken says, without a full stop. Null if there is none. */
export function faultOf({ warnings = [] }: Judged): string | null {
  return (
    warnings
      .find((warning) => !isHint(warning))
      ?.message.split(/\.(?: |$)/)[0]
      ?.replaceAll('`', '') ?? null
  );
}

/** The same for the warnings about links with this code. Empty if there is none. */
export const linkFaultOf = (lab: Judged, wanted: WarningCode): string =>
  faultOf({ ...lab, warnings: (lab.warnings ?? []).filter(({ code }) => code === wanted) }) ?? '';

const unfinished = {
  forming: 'a run is changing the lab',
  incomplete: 'the lab is incomplete',
  unknown: 'its members are not known',
} as const;

/**
 * The first thing that keeps a lab from being healthy, without a full stop. Null if there is none. A healthy lab can be
 * too small to lose a node.
 */
export function whyUnhealthy(
  lab: Judged,
  cells: readonly StripCell[] = lab.databases.map((database) => cellOf(database, 0, false)),
  obstacles: readonly Obstacle[] = obstaclesOf(needsOf(lab), []),
): string | null {
  if (lab.concealed === true) return 'a challenge hides its status';
  if (lab.saving !== undefined) return 'a snapshot is being taken';
  const down = lab.nodes.find(({ state, cut }) => state !== 'running' || cut === true);
  if (down !== undefined) return `${down.name} is ${down.state === 'running' ? 'disconnected' : down.state}`;
  if (obstacles[0] !== undefined) return obstacles[0].why;
  if (lab.state !== 'complete') return unfinished[lab.state];
  const weak = cells.find((cell) => !isSound(cell));
  if (weak !== undefined) return weak.quorum.impaired[0] ?? `${weak.short}: ${weak.words}`;
  const silent = lab.nodes.find(({ answers, outside }) => answers?.answers === false && outside !== true);
  if (silent !== undefined) return `${silent.name} does not respond`;
  return faultOf(lab) ?? (lab.unsettled === true ? 'some checks have not ended' : null);
}
