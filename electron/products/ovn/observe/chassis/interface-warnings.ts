import { toReference, type Warning } from '../../../../../shared/model/warning.ts';
import { formatList, plural } from '../../../../../shared/text/sentences.ts';
import { formatShellLine } from '../../../../../shared/text/shell-line.ts';
import { advise } from '../../../../../shared/verdict/remedy.ts';
import type { IsDue } from '../daemons/delays.ts';
import type { ChassisFacts } from './facts.ts';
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
      // Another program owns that device. After a crash, its old port stays until that program has started again.
      ...(use === 'attached' && { isCauseUnknown: true as const }),
      ...(tunnelWarning && (use === 'tunnel' || use === 'underlay') && { followsFrom: toReference(tunnelWarning) }),
    })),
    ...(downNames.length === 0 ? [] : [downWarning]),
  ];
}
