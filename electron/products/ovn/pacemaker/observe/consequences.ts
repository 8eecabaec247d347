import type { Warning, WarningReference } from '../../../../../shared/model/warning.ts';
import { isLinkSymptom } from '../../../../../shared/verdict/link-warnings.ts';

const missingAddress: WarningReference = { code: 'address/nowhere' };

/**
 * States the links that only hold under Pacemaker: backups, northd, the chassis and clients all reach the active
 * server at the virtual IP address, so they fail while no node has it. Corosync does not use that address.
 */
export const withAddressConsequences = (warnings: readonly Warning[]): readonly Warning[] =>
  warnings.map((warning) =>
    warning.followsFrom === undefined && usesAddress(warning) ? { ...warning, followsFrom: missingAddress } : warning,
  );

function usesAddress(warning: Warning): boolean {
  const { code } = warning;
  if (code === 'replica/offline' || code === 'database/disagreement') return false;
  return isLinkSymptom(warning) || code === 'client/unreachable' || code === 'northd/none-active';
}
