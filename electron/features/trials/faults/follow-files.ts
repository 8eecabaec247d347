import type { DatabaseView } from '../../../../shared/model/database.ts';
import { usesVirtualMachines } from '../../../../shared/model/request.ts';
import { getTally } from '../../../../shared/verdict/quorum.ts';
import { willReturnAsPrimary } from '../../../../shared/verdict/second-primary.ts';
import { findReplica } from '../../../core/recipes/manual-promotion.ts';
import type { RunsDeps } from '../../../core/runs/deps.ts';
import { readLab } from '../../../core/runs/read-lab.ts';
import { ConditionWaiter, neverCancelled } from '../condition-waiter.ts';
import { requireNodeContainer, type TrialLab } from '../trial-lab.ts';

/** How long to wait for a failover that may be under way. Without one, the node returns as the primary. */
const failoverWaitMs = 15_000;
const pollIntervalMs = 500;

/**
 * Tells a stopped primary that its failover manager has replaced which server to follow, through the recipe's
 * `followFile`. It would otherwise start as a primary, and acknowledge writes that its demotion then erases. Does
 * nothing for any other node, or for a virtual machine, whose files cannot be written while it is stopped.
 * @throws LabError 'engine/*'
 */
export async function writeFollowFiles(deps: RunsDeps, { request, view }: TrialLab, node: string): Promise<void> {
  if (view.databases.every(({ followFile }) => followFile === undefined) || usesVirtualMachines(request)) return;
  const wasPrimary = (database: DatabaseView) => {
    const replica = findReplica(database, node);
    return replica !== undefined && willReturnAsPrimary(replica) !== false;
  };
  await new ConditionWaiter(pollIntervalMs).waitAtMost(neverCancelled, failoverWaitMs, async () => {
    const lab = await readLab(deps, request.name);
    let areAllWritten = true;
    for (const database of lab.view?.databases.filter(wasPrimary) ?? []) {
      const { followFile: path, ports } = database;
      if (path === undefined) continue;
      const [primary, secondPrimary] = getTally(database).leaders.filter((leader) => leader !== node);
      const address = lab.view?.nodes.find(({ name }) => name === primary)?.addresses[0]?.address;
      const content = `${address} ${ports?.clients ?? ''}`.trim();
      if (address === undefined || secondPrimary !== undefined) areAllWritten = false;
      else await deps.engine.copyInto(requireNodeContainer(lab, node).id, [{ path, mode: 0o644, content }]);
    }
    return areAllWritten;
  });
}
