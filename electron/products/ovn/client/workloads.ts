import type { GatewayView, LabView } from '../../../../shared/model/lab.ts';

/** The gateways on a node that another chassis can take over. */
export const gatewaysOn = ({ logical }: LabView, node: string): readonly GatewayView[] =>
  logical.gateways?.filter((one) => one.node === node && one.standby.length > 0) ?? [];

/** Null once the Southbound names another node than the broken one for each of these gateway ports. */
export function gatewayLeft({ logical }: LabView, ports: readonly string[], broken: string): string | null {
  const stays = logical.gateways?.find(({ port, node }) => ports.includes(port) && (node === null || node === broken));
  return stays === undefined ? null : `The gateway ${stays.port} has not moved yet.`;
}
