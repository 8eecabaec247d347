import { advisePlacement } from '../../../shared/verdict/placement.ts';
import type { VerdictInput } from '../../../shared/verdict/verdict-types.ts';
import { computeVerdict } from '../../../shared/verdict/verdict.ts';
import { forecastGroupLosses, type GroupForecast } from '../../../shared/verdict/zones.ts';
import { formatTable } from '../cli.ts';

/**
 * Formats what the loss of each zone would do, and which placement would survive it. Returns no lines unless the
 * headline answers for zones, which it does only while clients can write.
 */
export function formatZones(lab: VerdictInput): string[] {
  if (computeVerdict(lab, /* now */ 0).expendableZones === undefined) return [];
  const rows = forecastGroupLosses(lab, 'zone').map((zone) => [zone.name, zone.nodes.join(' '), describeLoss(zone)]);
  const advice = advisePlacement(lab)?.advice;
  const isInWarning = lab.warnings?.some(({ fix }) => advice !== undefined && fix?.includes(advice)) === true;
  return [
    '',
    ...formatTable([['ZONE', 'NODES', 'WITHOUT IT'], ...rows]),
    ...(advice === undefined || isInWarning ? [] : [advice]),
  ];
}

function describeLoss({ isDown, obstacles: [obstacle] }: GroupForecast): string {
  if (isDown) return 'down already';
  return obstacle === undefined ? 'clients can write' : `writes stop: ${obstacle.why}`;
}
