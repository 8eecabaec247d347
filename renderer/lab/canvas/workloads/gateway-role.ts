import type { UplinkGateway } from '../../../../shared/model/workloads.ts';
import { labWords } from '../../words.ts';

const words = labWords.workloads.uplink;

/** What a node does for the gateways of all networks, for the label of its line to the uplink. */
export interface GatewayRole {
  /** Whether at least one gateway is active on it. Otherwise it is a standby. */
  readonly isActive: boolean;
  /** Only the long title is shown with `detail`. So the others name the networks, or the best place in a takeover. */
  readonly title: { readonly long: string; readonly short: string; readonly tiny: string };
  /** The networks for which it is active, or its place in each order of takeover. */
  readonly detail: string;
  /** All of it in sentences. */
  readonly label: string;
}

/** Describes a node's role as a gateway. Null if it is neither active nor a standby for any network. */
export function describeGatewayRole(gateways: readonly UplinkGateway[], node: string): GatewayRole | null {
  const active = gateways.filter((gateway) => gateway.node === node);
  const standby = gateways
    .map(({ network, standby: order }) => ({ network, index: order.indexOf(node) }))
    .filter(({ index }) => index >= 0)
    .toSorted((a, b) => a.index - b.index);
  const label = [
    ...active.map(({ network }) => words.activeLabel(node, network)),
    ...standby.map(({ network, index }) => words.standbyLabel(node, index, network)),
  ].join('. ');
  if (active.length > 0) {
    const names = active.map(({ network, address }) =>
      active.length === 1 && address !== null ? `${network} · ${address}` : network,
    );
    const title = gateways.length === 1 ? words.active : words.activeFor(active.map((one) => one.network).join(', '));
    return { isActive: true, title, detail: names.join(', '), label };
  }
  const [best] = standby;
  if (best === undefined) return null;
  const detail =
    gateways.length === 1
      ? words.takesOver(best.index)
      : standby.map(({ network, index }) => words.standbyFor(index, network)).join(', ');
  return { isActive: false, title: words.standby(best.index), detail, label };
}
