import type { LabView } from '../../../shared/model/lab.ts';
import { findDeployedZone, noZone } from '../../../shared/model/zone-layout.ts';
import { commandsStep, nodeCommand } from '../../core/recipes/commands.ts';
import type { LabContext } from '../../core/recipes/lab.ts';
import type { NodeCommand, Step } from '../../core/steps/step.ts';
import { getLabelledZone } from '../../engines/labels.ts';
import { isDatabaseLocked, lxdClientCommand } from './commands.ts';
import type { LxdDialect } from './dialect.ts';
import { getMemberName, withMembersNamedByNode } from './members.ts';
import type { LxdNode } from './nodes.ts';

/**
 * Builds `show | sed | edit` to set a failure domain, as in LXD's documentation, because LXD 5.0 has no command that
 * sets a single property.
 */
export function buildEditDomainCommands(
  dialect: LxdDialect,
  commandNode: string,
  member: string,
  domain: string,
): readonly NodeCommand[] {
  const captureOutputAs = (name: string) => ({ name, secret: false });
  // A replaced member keeps its domain, in which the user may have put any character.
  const replacement = JSON.stringify(domain).replaceAll(/[\\/&]/g, String.raw`\$&`);
  return [
    { ...lxdClientCommand(dialect, commandNode, 'cluster', 'show', member), capture: captureOutputAs('member') },
    {
      ...nodeCommand(commandNode, 'sed', `s/^failure_domain: .*/failure_domain: ${replacement}/`),
      stdin: [{ captured: 'member' }],
      capture: captureOutputAs('edited'),
    },
    { ...lxdClientCommand(dialect, commandNode, 'cluster', 'edit', member), stdin: [{ captured: 'edited' }] },
  ];
}

/** Returns the failure domain of the member on a node. LXD's name for none is `default`, which equals `noZone`. */
const getFailureDomain = (view: LabView | null, node: string): string =>
  (view && withMembersNamedByNode(view).members.find(({ name }) => name === node)?.failureDomain) ?? noZone;

/** Returns the zone that a node was created in, or that the deploy will create it in. */
export function getIntendedZone({ request, resources }: LabContext, node: string): string {
  const container = resources.nodes.find((one) => one.node === node);
  return container === undefined ? (findDeployedZone(request, node) ?? noZone) : getLabelledZone(container.labels);
}

/**
 * Returns the steps that make the zones of new members their failure domains. A member that has a domain keeps it. The
 * steps must follow the assignment of the database roles, because `cluster edit` refuses a text with outdated roles.
 */
export function failureDomainSteps(
  dialect: LxdDialect,
  view: LabView | null,
  commandNode: string,
  members: readonly { readonly node: string; readonly zone: string }[],
): readonly Step[] {
  const unassigned = members.filter(({ node, zone }) => zone !== noZone && getFailureDomain(view, node) === noZone);
  if (unassigned.length === 0) return [];
  return [
    ...unassigned.map(({ node, zone }) =>
      commandsStep(
        `failure-domain:${node}`,
        `Put ${node} into the failure domain ${zone}`,
        [buildEditDomainCommands(dialect, commandNode, getMemberName(view, node), zone)],
        { isTemporaryRefusal: isDatabaseLocked },
      ),
    ),
    {
      kind: 'wait',
      id: 'failure-domains',
      title: 'Wait until the cluster lists the failure domains',
      timeout: 30_000,
      unmet: (currentView) => {
        const pending = unassigned.find(({ node, zone }) => getFailureDomain(currentView, node) !== zone);
        return pending === undefined ? null : `${pending.node} is not in ${pending.zone} yet`;
      },
      exportedCommands: [lxdClientCommand(dialect, commandNode, 'cluster', 'list')],
    },
  ];
}

/**
 * Orders nodes so that the zones take turns. The first three members become the voters, and setting their failure
 * domains moves no vote, so only the order of the joins spreads the votes.
 */
export function alternateZones(lab: LabContext, nodes: readonly LxdNode[]): readonly LxdNode[] {
  const getPositionInZone = (member: LxdNode) =>
    nodes.filter(({ node }) => getIntendedZone(lab, node) === getIntendedZone(lab, member.node)).indexOf(member);
  return nodes.toSorted((a, b) => getPositionInZone(a) - getPositionInZone(b));
}
