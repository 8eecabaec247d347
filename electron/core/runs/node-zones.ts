import { chooseDefaultZone, noZone, toZoneField } from '../../../shared/model/zone-layout.ts';
import { buildZoneLabel, getLabelledZone, labelKeys } from '../../engines/labels.ts';
import type { NodeSpec } from '../../engines/specs.ts';
import type { CurrentLabState, LabContext } from '../recipes/lab.ts';
import type { Step } from '../steps/step.ts';

/** Returns the present zone of each node of a lab, or `noZone`. */
export const mapCurrentZones = ({ resources, view }: CurrentLabState): ReadonlyMap<string, string> =>
  new Map([
    ...resources.nodes.map(({ node, labels }) => [node, getLabelledZone(labels)] as const),
    ...(view?.nodes ?? []).map(({ name, zone = noZone }) => [name, zone] as const),
  ]);

/** Chooses the zone of a joining node for which none is requested. A join that is repeated keeps its first choice. */
export function chooseJoinZone(lab: LabContext, node: string): string {
  const container = lab.resources.nodes.find((one) => one.node === node);
  if (container !== undefined) return getLabelledZone(container.labels);
  const nodes = [...mapCurrentZones(lab)].map(([name, zone]) => ({ name, ...toZoneField(zone) }));
  return chooseDefaultZone(lab.request, nodes, node);
}

/** Labels the containers that a plan creates with these zones. Other nodes keep the zone that the deploy gives them. */
export function withNodeZones(steps: readonly Step[], zonesByNode: ReadonlyMap<string, string>): readonly Step[] {
  const withZone = (spec: NodeSpec): NodeSpec => {
    const zone = zonesByNode.get(spec.node);
    if (zone === undefined) return spec;
    const otherLabels = Object.entries(spec.labels).filter(([key]) => key !== labelKeys.zone);
    return { ...spec, labels: { ...Object.fromEntries(otherLabels), ...buildZoneLabel(zone) } };
  };
  return steps.map((step) => {
    if (step.kind === 'nodes') return { ...step, nodes: step.nodes.map(withZone) };
    if (step.kind !== 'remove-nodes' || step.recreateOnUndo === undefined) return step;
    return { ...step, recreateOnUndo: step.recreateOnUndo.map(withZone) };
  });
}
