import type { LabView } from '../../../shared/model/lab.ts';
import { describeGatewayMove, forecastWorkloadLoss } from '../../../shared/verdict/workload-forecast.ts';
import { capitaliseFirstLetter } from '../../lib/format.ts';
import { labWords } from '../words.ts';
import type { FaultOutlook } from './outlook.ts';
import type { FaultForecast } from './takeover.ts';

const words = labWords.workloads;

/** What a fault does to the instances on its nodes. */
export type InstanceFate = keyof typeof words.fates;

/** One consequence of a fault for instances. Its texts have no full stop. */
export interface WorkloadEffect {
  readonly mark: 'warn' | 'danger';
  /** E.g. `The gateway moves to node-3`. */
  readonly title: string;
  /** A few words for the middle of a sentence, e.g. `the gateway moves`. */
  readonly clause: string;
  readonly detail: string;
}

/** Lists what the loss of nodes does to their instances, to their gateways, and to the way to the uplink's host. */
export function listWorkloadEffects(
  { workloads }: LabView,
  nodes: readonly string[],
  fate: InstanceFate = 'stop',
): readonly WorkloadEffect[] {
  if (workloads === undefined) return [];
  const { instances: running, gateways, host } = forecastWorkloadLoss(workloads, nodes);
  const stored = workloads.instances.filter(({ node }) => nodes.includes(node)).map(({ name }) => name);
  const instances = fate === 'erase' ? stored : running;
  const hostName = workloads.uplink?.host.node ?? '';
  const isGatewayLost = gateways.some(({ successor }) => successor === null);
  const instanceEffect: WorkloadEffect = {
    mark: fate === 'erase' ? 'danger' : 'warn',
    title: words.fates[fate](instances),
    clause: words.fates[fate](instances, /* maxNames */ 2),
    detail: words.localDisks(instances.length),
  };
  const gatewayEffects = gateways.map((gateway): WorkloadEffect => ({
    mark: gateway.successor === null ? 'danger' : 'warn',
    title: describeGatewayMove(workloads, gateway),
    clause: isGatewayLost ? words.gatewayIsLost : words.gatewayMoves(gateways.length),
    detail: (gateway.successor === null ? words.withoutGateway : words.untilTakeover)(gateway.network, hostName),
  }));
  const hostEffect: WorkloadEffect = {
    mark: 'warn',
    title: capitaliseFirstLetter(words.losesOutside),
    clause: words.losesOutside,
    detail: words.losesOutsideDetail,
  };
  return [
    ...(instances.length === 0 ? [] : [instanceEffect]),
    ...gatewayEffects,
    ...(host === null ? [] : [hostEffect]),
  ];
}

/** Lists the distinct clauses of some effects. */
export const listClauses = (effects: readonly WorkloadEffect[]): readonly string[] => [
  ...new Set(effects.map(({ clause }) => clause)),
];

/**
 * Adds the instances of isolated nodes to the forecast for the databases. It names no gateway, because both sides still
 * reach the uplink, and each may claim it.
 */
export function addIsolatedInstances(view: LabView, nodes: readonly string[], outlook: FaultOutlook): FaultForecast {
  const withoutUplink = view.workloads && { workloads: { ...view.workloads, uplink: null } };
  const effects = listWorkloadEffects({ ...view, ...withoutUplink }, nodes, 'cut');
  return addWorkloadEffects({ outlook, sentences: [] }, effects);
}

/** Adds effects on instances to the forecast for the databases, which is then no longer green. */
export function addWorkloadEffects(forecast: FaultForecast, effects: readonly WorkloadEffect[]): FaultForecast {
  if (effects.length === 0) return forecast;
  const { outlook, sentences } = forecast;
  const isSevere = outlook.mark === 'danger' || effects.some(({ mark }) => mark === 'danger');
  const mark: FaultOutlook['mark'] = isSevere ? 'danger' : 'warn';
  return {
    // The note would make the row three lines high.
    outlook: { mark, text: `${outlook.text}; ${listClauses(effects).join(', and ')}` },
    sentences: [...sentences, ...effects.map(({ title }) => title)],
  };
}
