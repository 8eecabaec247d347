import { memberActions, pickRequestedZone } from '../../../shared/model/member-actions.ts';
import type { LabRequest, NextAction } from '../../../shared/model/request.ts';
import { findDeployedZone, noZone } from '../../../shared/model/zone-layout.ts';
import { compareNames } from '../../../shared/text/name-order.ts';

/** A node with its zone, which can be `noZone`. */
export interface NodeInZone {
  readonly node: string;
  readonly zone: string;
}

/**
 * Lists the members that the key `zones` of a lab file describes: the present ones, without those that the follow-ups
 * have added, and with those that they have removed.
 */
export function listMembersBeforeFollowUps(lab: {
  readonly request: LabRequest;
  readonly members: readonly string[];
  readonly zonesByNode?: ReadonlyMap<string, string>;
  readonly actions: readonly NextAction[];
}): readonly NodeInZone[] {
  const members = lab.members.map((node) => ({ node, zone: lab.zonesByNode?.get(node) ?? noZone }));
  for (const { do: action, on: node = '', with: settings } of lab.actions.toReversed()) {
    if (action === memberActions.remove.id) members.push({ node, zone: findDeployedZone(lab.request, node) ?? noZone });
    // If the follow-up names no zone, the index is -1, which removes the last member.
    if (action === memberActions.add.id)
      members.splice(
        members.findLastIndex(({ zone }) => zone === pickRequestedZone(settings).zone),
        1,
      );
    members.sort((a, b) => compareNames(a.node, b.node));
  }
  return members;
}

/**
 * Compares the sizes of a lab's zones with the desired ones. Returns the zone of each missing node, and the surplus
 * nodes, which have the highest numbers in their zones.
 */
export function diffZoneSizes(
  members: readonly NodeInZone[],
  desiredZones: readonly string[],
): { readonly missingZones: readonly string[]; readonly surplusNodes: readonly string[] } {
  const missingZones = [...desiredZones];
  const surplusNodes: string[] = [];
  for (const { node, zone } of members) {
    if (missingZones.includes(zone)) missingZones.splice(missingZones.indexOf(zone), 1);
    else surplusNodes.unshift(node);
  }
  return { missingZones, surplusNodes };
}
