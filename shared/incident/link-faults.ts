import { buildLinkOverview, summariseLinkOverview } from '../links/overview.ts';
import type { LabEvent } from '../model/event.ts';
import type { LabView } from '../model/lab.ts';
import { plural } from '../text/sentences.ts';
import { formatNodesOrZones, listWholeZones } from './node-names.ts';
import { findOnsetEvent, findOnsetTime, dropRepeatedLinkEvents } from './onset.ts';
import type { IncidentFault, FaultInput } from './incident-fault.ts';

/** The number of characters that fit in a title. */
const maxStateLength = 44;

/** Builds a fault for each warning about links. All of these faults are dated by the last change of links. */
export function buildLinkFaults(lab: FaultInput, events: readonly LabEvent[]): readonly IncidentFault[] {
  const warnings = lab.warnings.filter(({ code }) => code === 'link/cut' || code === 'link/slow');
  if (warnings.length === 0) return [];
  const linkEvents = dropRepeatedLinkEvents(events).filter(({ type }) => type === 'link');
  const change = findOnsetEvent(linkEvents, 'change', ['heal']);
  const hasOneCutWarning = warnings.filter(({ code }) => code === 'link/cut').length === 1;
  const cutTopology = hasOneCutWarning ? describeCutTopology(lab) : null;
  return warnings.map((warning, index) => {
    const isCut = warning.code === 'link/cut';
    const message = warning.message.replace(/\.$/, '');
    const sides = isCut ? findTwoSides(lab) : null;
    const describeLinks = (verb: string) => `Links ${verb} ${isCut ? 'cut' : 'degraded'}`;
    return {
      key: `links ${index}`,
      kind: 'links',
      nodes: [],
      stateText:
        describeCutOff(sides?.[0], lab, ['is', 'are']) ??
        (message.length < maxStateLength ? message : describeLinks('are')),
      pastText: describeCutOff(sides?.[0], lab, ['was', 'were']) ?? describeLinks('were'),
      ...(sides !== null && { sides }),
      eventText: (isCut ? cutTopology : null) ?? message,
      at: findOnsetTime(change, events),
      warnings: [warning],
    };
  });
}

/** Returns the sides of a partition into two, the smaller first. Null if the lab has no cuts, or any others. */
function findTwoSides(lab: Pick<LabView, 'nodes' | 'networks'>): readonly (readonly string[])[] | null {
  const { sides, otherFaults } = buildLinkOverview(lab);
  if (sides?.groups.length !== 2 || otherFaults.some(({ loss }) => loss === 100)) return null;
  const isComplete = sides.bridges.length + sides.limitedToNetworks.length === 0;
  return isComplete ? sides.groups.toSorted((a, b) => a.length - b.length) : null;
}

function describeCutOff(
  side: readonly string[] | undefined,
  { nodes }: FaultInput,
  verbs: [string, string],
): string | null {
  if (side === undefined) return null;
  return `${formatNodesOrZones(side, nodes)} ${plural(listWholeZones(side, nodes).length || side.length, ...verbs)} cut off`;
}

/**
 * Names the topology of a ring or a complex partition, which a list of cuts would not convey. Null for two plain sides,
 * and for single links.
 */
function describeCutTopology(lab: FaultInput): string | null {
  const overview = buildLinkOverview(lab);
  const { sides, ring, otherFaults } = overview;
  if (ring !== undefined) return `Links were cut to a ring of ${ring.length} nodes`;
  if (sides === null) return null;
  const hasOtherCuts = otherFaults.some(({ loss }) => loss === 100);
  const isComplex = sides.groups.length > 2 || sides.bridges.length > 0;
  return isComplex && !hasOtherCuts ? summariseLinkOverview({ ...overview, otherFaults: [] }) : null;
}
