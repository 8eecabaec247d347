import type { LabView } from '../../../../shared/model/lab.ts';
import { getRowTitle, type LogicalNetwork } from '../../../../shared/network/network.ts';
import type { TraceHop } from '../../../../shared/network/trace.ts';
import type { TraceProbe } from './probe.ts';

/**
 * A trace ends where a packet leaves OVN, and presumes that it is answered. In a lab that has the uplink's host, more
 * is known. Returns what speaks against that answer, as a clause, or null.
 */
export function findDoubtBeyondOvn(
  { view, network }: { readonly view: LabView; readonly network: LogicalNetwork },
  { receiver, sender, destination }: TraceProbe,
  hops: readonly TraceHop[],
  ignoresLabState: boolean,
): string | null {
  const { uplink, traffic = [] } = view.workloads ?? {};
  const lastPort = network.switches.flatMap(({ ports }) => ports).find(({ id }) => id === hops.at(-1)?.id);
  if (uplink == null || lastPort?.type !== 'localnet') return null;
  if (receiver?.kind === 'switch') return `${getRowTitle(receiver.port)} is not in ${uplink.name}`;
  const { node: host, address } = uplink.host;
  if (ignoresLabState || destination !== address) return null;
  if (view.nodes.some(({ name, state, cut }) => name === host && (state !== 'running' || cut)))
    return `${host} is down`;
  const isFailing = traffic.some(
    ({ from, to, state }) => from === sender.port.alias && to === host && state === 'fails',
  );
  return isFailing ? `pings get no answer from ${host}` : null;
}
