import type { LabView } from '../../../../shared/model/lab.ts';
import { formatList, plural } from '../../../../shared/text/sentences.ts';
import { actionRemedy, quoteRemedy } from '../../../../shared/verdict/remedy.ts';
import type { ReplicaComparer } from '../../../core/recipes/guard/replica-comparer.ts';
import { buildGuardSteps } from '../../../core/recipes/guard/guard.ts';
import { tryReadNodeFile, type LossConsent } from '../../../core/recipes/losses.ts';
import { respondsWithRole } from '../../../core/recipes/manual-promotion.ts';
import type { Step } from '../../../core/steps/step.ts';
import { ovsdbReplicaComparer } from '../ovsdb-replica-comparer.ts';
import { ovndbClone, ovndbResource } from './commands.ts';
import { listPromotedNodes } from './health.ts';
import { listAddressResources, parseCib, type PacemakerConstraint } from './observe/cib.ts';

/**
 * The file in which Pacemaker stores its configuration, the CIB. Unlike `cibadmin`, it can be read even while Pacemaker
 * hangs.
 */
const cibFile = '/var/lib/pacemaker/cib/cib.xml';

/**
 * By how much the active server's promotion score exceeds a backup's. The resource agent gives the active server 10,
 * and a backup 5 as soon as it runs (ovndb-servers.ocf).
 */
const activeScoreLead = 5;

/**
 * Finds the location constraints that together make Pacemaker promote `candidate` instead of `activeNode`. Returns none
 * if their scores do not suffice.
 */
export function findPromotingConstraints(
  cibXml: string,
  candidate: string,
  activeNode: string,
): readonly PacemakerConstraint[] {
  const cib = parseCib(cibXml);
  // The databases, under the names of their clone set and their resource, and the virtual IP address that moves with
  // them.
  const movedResources = [ovndbClone, ovndbResource, ...listAddressResources(cib, ovndbResource)];
  const relevantConstraints = cib.constraints.filter(({ resources }) =>
    resources.some((id) => movedResources.includes(id)),
  );
  // A constraint's gain is the score that it gives `candidate`, minus the score that it gives `activeNode`.
  const gains = relevantConstraints.map((constraint) => {
    const { score = 0, appliesTo } = constraint.location ?? {};
    // Quorate does not understand this constraint's rule, so assume the worst: that it favours the candidate.
    if (appliesTo === undefined) return { constraint, gain: Math.abs(score) };
    const scoreFor = (name: string) => (appliesTo(name) ? score : 0);
    return { constraint, gain: scoreFor(candidate) - scoreFor(activeNode) };
  });
  const totalGain = gains.reduce((total, { gain }) => total + gain, 0);
  return totalGain < activeScoreLead ? [] : gains.filter(({ gain }) => gain > 0).map(({ constraint }) => constraint);
}

/**
 * Extends the OVSDB replica comparer, which the guard uses to find writes that a change would erase, with a check of
 * Pacemaker's constraints. For example, a constraint prefers node-2, which is down while node-1 is active. When node-2
 * starts, Pacemaker promotes it at once, before it has replicated anything. This *takeover* erases the writes that
 * node-2 has missed.
 * - `findTakeoverLoss` describes that loss, or returns null if no constraint would cause it. The guard calls node-1 the
 *   `source` of the writes, and node-2, whose data would remain, the `survivor`.
 * - `hasNoUniqueWrites` distrusts a backup that responds but does not replicate: it can be a former active server.
 *   The Southbound is exempt, because ovn-northd derives it, and keeps replacing its rows.
 * - `wasPromoted` lets the guard find the last active node while no server is active.
 */
export const createPacemakerComparer = (lab: string): ReplicaComparer => ({
  ...ovsdbReplicaComparer,
  hasNoUniqueWrites: (_operator, { id }, { answers, leads }, primary) =>
    Promise.resolve(primary !== undefined && (id === 'sb' || (!answers && leads !== true))),
  wasPromoted: async (operator, node) => {
    const cibXml = await tryReadNodeFile(operator, node, cibFile);
    // The resource agent records the node that it has promoted in this property.
    return typeof cibXml === 'string' && parseCib(cibXml).properties['OVN_REPL_INFO'] === node;
  },
  findTakeoverLoss: async (operator, { source: activeNode, survivor: startingNode }) => {
    const cibXml = await tryReadNodeFile(operator, activeNode, cibFile);
    const isCibMissing = cibXml === null;
    const isCibUnreadable = cibXml === undefined;
    if (isCibMissing) return null;
    if (isCibUnreadable)
      return {
        description: `The constraints cannot be read on ${activeNode}, so ${startingNode} may be promoted before it has any new write`,
        advice: 'Try again.',
      };
    const constraints = findPromotingConstraints(cibXml, startingNode, activeNode);
    if (constraints.length === 0) return null;
    const ids = constraints.map(({ id }) => id);
    // The action `clear` only removes the constraints that `pcs resource move-with-constraint` and `ban` leave behind.
    const removalCommand = constraints.every(({ isLeftByMove }) => isLeftByMove)
      ? quoteRemedy(lab, actionRemedy('clear'))
      : quoteRemedy(lab, { do: 'type', node: activeNode, command: `pcs constraint delete ${ids.join(' ')}` });
    return {
      description: `Because of the ${plural(ids.length, 'constraint', 'constraints')} ${formatList(ids)}, Pacemaker would promote ${startingNode} at once, and erase all that ${activeNode} has acknowledged without it`,
      advice: `Remove ${plural(ids.length, 'it', 'them')} first: ${removalCommand}.`,
    };
  },
});

/**
 * Returns the guard steps for a change after which Pacemaker starts the servers on these nodes. The steps refuse the
 * change if a constraint would promote an outdated replica.
 */
export function staleTakeoverGuardSteps(
  view: LabView | null,
  nodes: readonly string[],
  consent: LossConsent,
): readonly Step[] {
  if (view === null) return [];
  // This leaves out Corosync's membership, which is modelled as a database too, but has no promotions.
  const managedDatabases = view.databases.filter(({ promotedBy }) => promotedBy !== undefined);
  const changes = managedDatabases.flatMap((database) => {
    // A server that responds with its role is running already, so the change does not start it.
    const startingNodes = nodes.filter((node) => !respondsWithRole(database, node));
    return startingNodes.map((node) => ({ kind: 'start', database, node }) as const);
  });
  const title = 'Check that no constraint promotes an old copy';
  return buildGuardSteps('constraints', { changes, comparer: createPacemakerComparer(view.name), consent }, title);
}

/**
 * Returns the guard steps for a change that erases the backups on these nodes. The steps refuse the change if one of
 * them has the only copy of a write, or if there is not exactly one active server to compare it with. An active server
 * that Pacemaker has not promoted counts as a backup, because it starts as one.
 */
export function backupEraseGuardSteps(
  view: LabView | null,
  nodes: readonly string[],
  consent: LossConsent,
): readonly Step[] {
  if (view === null) return [];
  const promotedNodes = listPromotedNodes(view);
  const changes = view.databases
    .filter((database) => database.promotedBy !== undefined)
    .flatMap((database) =>
      database.replicas
        .filter(
          ({ node, answers, leads }) => nodes.includes(node) && answers && !(leads && promotedNodes.includes(node)),
        )
        .map(({ node }) => ({ kind: 'erase', database, node }) as const),
    );
  return buildGuardSteps('backups', { changes, comparer: createPacemakerComparer(view.name), consent });
}
