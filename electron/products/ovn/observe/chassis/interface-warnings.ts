import { toReference, type Warning } from '../../../../../shared/model/warning.ts';
import { formatList, plural } from '../../../../../shared/text/sentences.ts';
import { formatShellLine } from '../../../../../shared/text/shell-line.ts';
import { advise, type Advice } from '../../../../../shared/verdict/remedy.ts';
import type { IsDue } from '../daemons/delays.ts';
import type { ChassisContext, ChassisFacts } from './facts.ts';
import type { SwitchInterface } from './interfaces.ts';

/**
 * Passes on what the Open vSwitch of a working chassis reports about its interfaces: errors, as `ovs-vsctl show` prints
 * them, and workloads that are down.
 */
export function listInterfaceDiagnoses(
  labName: string,
  chassis: ChassisFacts,
  tunnelWarnings: readonly Warning[],
  isDue: IsDue,
): readonly Warning[] {
  const { node, interfaces } = chassis;
  const isLasting = (what: string) => (one: SwitchInterface) =>
    isDue(`${node} ${one.name} ${what}`, 'absent', [chassis]);
  const tunnelWarning = tunnelWarnings.find((warning) => warning.node === node);
  const errors = interfaces.filter(({ error }) => error !== '').filter(isLasting('error'));
  const downWorkloads = interfaces.filter(({ use, isDown }) => use === 'workload' && isDown).filter(isLasting('down'));
  const downNames = downWorkloads.map(({ name }) => name);
  const downWarning: Warning = {
    code: 'product/diagnosis',
    message: `Open vSwitch on ${node} reports the ${plural(downNames.length, 'workload', 'workloads')} ${formatList(downNames)} as down.`,
    // Unlike `ip link set`, this script also restores the routes, which the kernel has deleted.
    ...advise(labName, 'Bring the interfaces up', { do: 'type', node, command: 'workload-ports' }),
    node,
    subjects: downNames,
  };
  return [
    ...errors.map(({ name, use, error }): Warning => ({
      code: 'product/diagnosis',
      message: `Open vSwitch on ${node} reports an error of the interface ${name}: ${error}.`,
      fix: `Correct the interface, or delete its port with \`${formatShellLine(['ovs-vsctl', 'del-port', name])}\`.`,
      node,
      subjects: [name],
      ...(tunnelWarning && (use === 'tunnel' || use === 'underlay') && { followsFrom: toReference(tunnelWarning) }),
    })),
    ...(downNames.length === 0 ? [] : [downWarning]),
  ];
}

/** Suggests a repair if a device through which a node's tunnels leave is down. Returns null if none is. */
export function suggestUnderlayRepair({ labName, allChassis }: ChassisContext, node: string): Advice | null {
  const names = (allChassis.find((chassis) => chassis.node === node)?.interfaces ?? []).flatMap(
    ({ name, use, isDown }) => (isDown && (use === 'underlay' || name === 'br-phy') ? name : []),
  );
  if (names.length === 0) return null;
  const command = names.map((name) => `ip link set ${name} up`).join(' && ');
  return advise(labName, `Open vSwitch reports ${formatList(names)} as down. Undo that`, { do: 'type', node, command });
}
