import { activeBackupHealthStep } from '../../electron/products/ovn/active-backup/health-step.ts';
import { ovnActiveBackup } from '../../electron/products/ovn/active-backup/ovn-active-backup.ts';
import { getActiveBackupNodes } from '../../electron/products/ovn/active-backup/server-state.ts';
import { openManualFailoverLab, type ManualFailoverLab } from './by-hand-lab.ts';

export const kind = 'ovn-active-backup';

/** A lab of the OVN active-backup recipe, with helpers for its tests. */
export interface ActiveBackupLab extends ManualFailoverLab {
  /** Waits until one server is active and all others have its rows. */
  healthy(): Promise<unknown>;
  /** Returns the sorted names of the logical switches in a node's own replica. */
  switches(node: string): Promise<readonly string[]>;
}

/** Opens the test fixture for an OVN active-backup lab. */
export async function openActiveBackup(name: string): Promise<ActiveBackupLab> {
  const lab = await openManualFailoverLab(name, ovnActiveBackup);
  return {
    ...lab,
    healthy: async () =>
      lab.waitFor(activeBackupHealthStep(getActiveBackupNodes(await lab.open.nodes(), { mgmt: '' })).unmet),
    switches: async (node) =>
      (await lab.on(node, 'ovn-nbctl', '--no-leader-only', '--bare', '--columns=name', 'list', 'Logical_Switch'))
        .split('\n')
        .filter((line) => line !== '')
        .toSorted(),
  };
}
