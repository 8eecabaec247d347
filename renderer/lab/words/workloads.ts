import { formatList, plural } from '../../../shared/text/sentences.ts';
import { formatInstances } from '../../../shared/verdict/workload-forecast.ts';

/** @param index counted from 0, and below 20 */
const formatRank = (index: number): string => `${index + 1}${['st', 'nd', 'rd'][index] ?? 'th'}`;

const conjugate = (one: string, many: string) => (names: readonly string[], maxNames?: number) =>
  `${formatInstances(names, maxNames)} ${plural(names.length, one, many)}`;

/** The texts about instances, their gateways and the uplink. */
export const workloadWords = {
  workloads: {
    noInstances: 'No instances',
    hidden: 'Instances hidden',
    instanceStates: { stopped: 'stopped', unknown: 'state unknown' },
    cannotReach: (destinations: readonly string[]) => `cannot reach ${formatList(destinations, 'or')}`,
    isUnreachable: (senders: readonly string[]) => `is not reached by ${formatList(senders, 'or')}`,
    ifItFails: (effects: readonly string[]) => `If it fails: ${effects.join(', and ') || 'no instance stops'}`,
    bothStop: 'both stop',
    ifNodeFails: (node: string) => `If ${node} fails`,
    fates: {
      stop: conjugate('stops', 'stop'),
      freeze: conjugate('freezes', 'freeze'),
      cut: conjugate('is cut off', 'are cut off'),
      erase: conjugate('is erased', 'are erased'),
    },
    localDisks: (count: number) =>
      plural(count, 'Its disk is local: no other node can run it', 'Their disks are local: no other node can run them'),
    gatewayMoves: (count: number) => plural(count, 'the gateway moves', `${count} gateways move`),
    gatewayIsLost: 'the gateway is lost',
    untilTakeover: (network: string, host: string) => `Until then, instances in ${network} cannot reach ${host}`,
    withoutGateway: (network: string, host: string) => `Instances in ${network} cannot reach ${host}`,
    losesOutside: 'instances lose the outside',
    losesOutsideDetail: 'They keep running, and their traffic to each other does not pass through it',
    zoneInstancesStop: (text: string) => `${text}; its instances stop`,
    gatewayLane: 'Gateway',
    uplink: {
      title: 'Uplink',
      hostLabel: 'on the uplink',
      active: { long: 'Active gateway', short: 'Active gateway', tiny: 'Active' },
      activeFor: (networks: string) => ({ long: 'Active gateway', short: `Active: ${networks}`, tiny: networks }),
      standby: (index: number) => ({ long: 'Standby gateway', short: `Standby ${index + 1}`, tiny: formatRank(index) }),
      takesOver: (index: number) => `takes over ${formatRank(index)}`,
      standbyFor: (index: number, network: string) => `${formatRank(index)} for ${network}`,
      activeLabel: (node: string, network: string) => `${node} is the active gateway of ${network}`,
      standbyLabel: (node: string, index: number, network: string) =>
        `${node} takes over ${formatRank(index)} for ${network}`,
      noGateway: (networks: readonly string[]) => `No active gateway for ${formatList(networks, 'or')}`,
    },
  },
} as const;
