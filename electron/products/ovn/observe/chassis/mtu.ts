import { advise, type Advice } from '../../../../../shared/verdict/remedy.ts';
import { tunnelOverheadBytes } from '../../workloads/mtu.ts';
import type { ChassisContext } from './facts.ts';
import type { SwitchInterface } from './interfaces.ts';

/**
 * Returns the size in bytes of the largest packets that a node's workloads send, or 0 if that is unknown. The MTU at
 * the far end of a veth pair is not visible, so the one that `br-int` requests is assumed, also for future workloads.
 */
export function findWorkloadMtu(interfaces: readonly SwitchInterface[]): number {
  const bridgeMtu = interfaces.find(({ name }) => name === 'br-int')?.requestedMtu ?? 0;
  const mtus = interfaces.flatMap(({ use, mtu }) => {
    if (use === 'workload') return mtu;
    return use === 'attached' ? Math.min(mtu, bridgeMtu) : [];
  });
  return mtus.length === 0 ? bridgeMtu : Math.max(...mtus);
}

/**
 * Suggests a repair if the MTUs on a node leave no room for the headers of a tunnel: its underlay device has a smaller
 * one than the network, or its workloads have too large a one. Returns null if they are correct or unknown.
 */
export function suggestMtuRepair({ labName, allChassis }: ChassisContext, node: string): Advice | null {
  const own = allChassis.find((chassis) => chassis.node === node)?.interfaces ?? [];
  const underlay = own.find(({ use, mtu }) => use === 'underlay' && mtu > 0);
  if (underlay === undefined) return null;
  // `provider-wire` gets the network's MTU when the node starts. Older images do not have it.
  const networkMtu =
    own.find(({ name, mtu }) => name === 'provider-wire' && mtu > 0)?.mtu ??
    Math.max(
      ...allChassis.flatMap(({ interfaces }) => interfaces.map(({ use, mtu }) => (use === 'underlay' ? mtu : 0))),
    );
  const fittingMtu = networkMtu - tunnelOverheadBytes;
  const neededMtu = Math.max(...allChassis.map(({ interfaces }) => findWorkloadMtu(interfaces))) + tunnelOverheadBytes;
  const formatRequest = (name: string, mtu: number) => `set interface ${name} mtu_request=${mtu}`;
  const reasons: string[] = [];
  const commands: string[] = [];
  if (underlay.mtu < Math.min(networkMtu, neededMtu)) {
    reasons.push(`its ${underlay.name} has the MTU ${underlay.mtu}, instead of the network's ${networkMtu}`);
    commands.push(
      underlay.requestedMtu > 0
        ? `ovs-vsctl ${formatRequest(underlay.name, networkMtu)}`
        : `ip link set ${underlay.name} mtu ${networkMtu}`,
    );
  }
  if (findWorkloadMtu(own) > fittingMtu) {
    // The others inherit their MTU from the bridge.
    const pinned = own.filter(({ use, requestedMtu }) => use === 'workload' && requestedMtu > fittingMtu);
    const names = ['br-int', ...pinned.map(({ name }) => name)];
    reasons.push(`its workloads have the MTU ${findWorkloadMtu(own)}, where the network has room for ${fittingMtu}`);
    commands.push(`ovs-vsctl ${names.map((name) => formatRequest(name, fittingMtu)).join(' -- ')}`);
  }
  if (commands.length === 0) return null;
  const instruction = `A tunnel adds ${tunnelOverheadBytes} bytes, but ${reasons.join(', and ')}. Correct the MTU`;
  return advise(labName, instruction, { do: 'type', node, command: commands.join(' && ') });
}
