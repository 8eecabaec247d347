import { formatReplicationLag } from '../../../shared/verdict/role-phrases.ts';
import { hasElections } from '../../../shared/model/replication.ts';
import type { DatabaseView } from '../../../shared/model/database.ts';
import type { Replica, ReplicaKind, ReplicaSync } from '../../../shared/model/replica.ts';
import type { EntityView } from '../../../shared/model/entity.ts';
import type { LabConnection, LabView } from '../../../shared/model/lab.ts';
import type { MemberView } from '../../../shared/model/member-view.ts';
import { getReplicationStatus } from '../../../shared/verdict/activity.ts';
import { isUnlistedNode } from '../../../shared/model/members.ts';
import { listLabLinks } from '../../../shared/links/reach.ts';
import { formatCommandForShell } from '../../../shared/shell/printed-commands.ts';
import { describeDatabaseStatus } from '../../../shared/verdict/strip-cell.ts';
import { requireEngine, printResult, formatTable, type CliContext } from '../cli.ts';
import { getUserShell } from '../process/user-shell.ts';
import { formatEvidence } from './evidence-lines.ts';
import { formatFollowUps } from './follow-ups.ts';
import { formatHeadlineWithRepairs } from './headline.ts';
import { buildLabInspection, type LabInspection } from './inspection.ts';
import { formatLinkFaults } from './link-lines.ts';
import type { LabRecipe } from '../../../shared/model/recipe-card.ts';
import { formatRecipeCaveats } from './recipe-lines.ts';
import { findLabRecipe } from '../../core/recipes/catalogue.ts';
import { formatNodeVersions } from '../../../shared/text/node-versions.ts';
import { formatOpenPoints, formatWarnings } from './warning-lines.ts';
import { formatZones } from './zone-lines.ts';
import { formatClientNodes } from './client-lines.ts';
import { formatLabConfig } from './config-lines.ts';
import { formatNextStep } from './forming-lines.ts';
import { formatWorkloads } from './workload-lines.ts';
import { formatLayerContents, formatLayerName } from '../../../shared/text/layer-text.ts';

/** The headline, the causes and the repairs must fit a classic terminal. */
const firstScreen = { rows: 24, columns: 80 };

/** Only recipe folders have a version. */
const usesRecipeFolder = ({ recipeVersion }: LabView['request']): boolean => recipeVersion !== undefined;

/** Runs `quorate inspect`: prints the state of a lab, once every source has responded or timed out. */
export async function runInspectCommand(cli: CliContext, lab: string): Promise<void> {
  await requireEngine(cli);
  // Only the JSON output shows the nodes' resource usage.
  const view = await cli.client.call('lab.inspect', { lab, usage: cli.json }, cli.signal);
  const hasFollowUps = view.request.then !== undefined;
  const followUps = hasFollowUps ? await cli.client.call('lab.followUps', { lab }, cli.signal) : [];
  const inspection = buildLabInspection(view, followUps, await getLabRecipe(cli, view));
  printResult(cli, 'inspect', inspection, () => [...formatInspection(inspection), ...formatFollowUps(lab, followUps)]);
}

/**
 * Returns the lab's recipe. A built-in recipe is looked up locally, because the `lab.recipe` call also waits for the
 * engine to report on the recipe's image.
 */
export async function getLabRecipe(cli: CliContext, { name: lab, request }: LabView): Promise<LabRecipe> {
  const builtIn = usesRecipeFolder(request) ? undefined : findLabRecipe(cli.recipes, request);
  if (builtIn !== undefined) return { card: { ...builtIn.info, image: 'unknown' } };
  return cli.client.call('lab.recipe', { lab }, cli.signal);
}

/**
 * Formats the text output of `quorate inspect`. It begins with the headline, the causes of a trouble and its repairs.
 * Then follow the nodes, the client nodes, the lab's `config`, the instances, the zones, the link faults, the
 * databases, the members, the cluster's settings, the product's own objects (`entities`), how to connect to a healthy
 * lab, the other warnings, and the evidence. A section without content is left out.
 */
export function formatInspection(view: LabInspection): string[] {
  const nonMembers = new Set(view.nodes.filter((node) => isUnlistedNode(view, node)).map(({ name }) => name));
  const hasHosts = view.nodes.some(({ host }) => host !== undefined);
  const hasZones = view.nodes.some(({ zone }) => zone !== undefined);
  const hasVersions = view.nodes.some(({ versions }) => versions !== undefined);
  const layers = new Map(view.nodes.flatMap(({ layer }) => (layer === undefined ? [] : [[layer.version, layer]])));
  // The state of a challenge's lab is concealed, since it would give the fault away.
  const state = view.concealed ? 'challenge' : view.state;
  const { clients = [] } = view;
  const linkFaults = [...listLabLinks(view), ...new Set(clients.flatMap(({ links }) => links))];
  const engineTargetSuffix = view.place === undefined ? '' : `, on ${view.place}`;
  const formatTop = (causes: readonly string[]) => [
    `${view.name} (${view.recipeTitle}), ${state}${engineTargetSuffix}`,
    ...formatHeadlineWithRepairs(view, causes),
  ];
  const warnings = formatWarnings(view, (causes) => countRows(formatTop(causes)) <= firstScreen.rows);
  return [
    ...formatTop(warnings.causes),
    ...formatOpenPoints(view),
    ...formatNextStep(view),
    ...formatRecipeCaveats(view.recipe),
    '',
    ...formatTable([
      [
        'NODE',
        ...(hasZones ? ['ZONE'] : []),
        ...(hasHosts ? ['HOST'] : []),
        'STATE',
        'ADDRESSES',
        'SERVICES',
        ...(hasVersions ? ['VERSION'] : []),
        ...(layers.size > 0 ? ['IMAGE'] : []),
      ],
      ...view.nodes.map((node) => [
        node.name,
        ...(hasZones ? [node.zone ?? ''] : []),
        ...(hasHosts ? [node.host ?? ''] : []),
        node.cut ? `${node.state}, disconnected` : node.state,
        node.addresses.map(({ address }) => address).join(' '),
        node.services.join(' '),
        ...(hasVersions ? [formatNodeVersions(node)] : []),
        ...(layers.size > 0 ? [node.layer === undefined ? "the recipe's" : formatLayerName(node.layer)] : []),
      ]),
    ]),
    ...[...layers.values()].map((layer) => `${formatLayerName(layer)}: ${formatLayerContents(layer)}`),
    ...(clients.length === 0 ? [] : ['', ...formatClientNodes(clients)]),
    ...formatLabConfig(view.request),
    ...formatWorkloads(view.workloads),
    ...formatZones(view),
    ...(linkFaults.length === 0 ? [] : ['', ...formatLinkFaults(linkFaults)]),
    ...view.databases.flatMap((database) => [
      '',
      ...formatDatabase(database, view.databases, nonMembers),
      ...formatClientCheck(database, view),
    ]),
    ...(view.members.length === 0 ? [] : ['', ...formatMembers(view)]),
    ...(view.config === undefined ? [] : ['', ...formatTable([['SETTING', 'VALUE'], ...Object.entries(view.config)])]),
    ...formatEntities((view.entities?.entities ?? []).filter((entity) => !isListedInstance(view, entity))),
    ...(view.verdict.healthy ? (view.connections ?? []).flatMap(formatConnection) : []),
    ...(warnings.details.length === 0 ? [] : ['', ...warnings.details]),
    ...formatEvidence(view.evidence ?? [], view.unchecked),
  ];
}

/** Whether the table of instances has an entity already. One with a fact that explains its state is kept for that. */
const isListedInstance = ({ workloads }: LabView, { kind, name, facts }: EntityView): boolean =>
  kind === 'instance' &&
  workloads?.instances.some((instance) => instance.name === name) === true &&
  !facts.some(({ explains }) => explains === true);

const countRows = (lines: readonly string[]): number =>
  lines.reduce((sum, line) => sum + Math.ceil(line.length / firstScreen.columns), 0);

const formatConnection = ({
  title,
  forward: portForwardCommand,
  commands: clientCommands,
}: LabConnection): string[] => [
  '',
  `To connect to ${title}, leave the first command running:`,
  ...[portForwardCommand, ...clientCommands].map((line) => `  ${formatCommandForShell(line, getUserShell())}`),
];

/** Formats the result of the client check, in which Quorate tries to use the database as a client would. */
function formatClientCheck({ clientCheck }: DatabaseView, { request }: Pick<LabView, 'request'>): string[] {
  if (clientCheck === undefined) return [];
  const { from: clientNode, address, works } = clientCheck;
  // A recipe folder is checked by its own `probe` script, because not every product can try a write without committing
  // it.
  if (usesRecipeFolder(request))
    return [`  The recipe's probe from ${clientNode} to ${address} ${works ? 'works' : 'fails'} (it writes nothing).`];
  return [`  A client on ${clientNode} ${works ? 'can' : 'cannot'} write to ${address} (tried without a commit).`];
}

/** Formats a database and a table of its replicas. @param nonMembers the nodes that are not members of the cluster */
function formatDatabase(
  database: DatabaseView,
  labDatabases: readonly DatabaseView[],
  nonMembers: ReadonlySet<string>,
): string[] {
  if (!hasElections(database)) return formatNonVotingDatabase(database, labDatabases);
  return [
    `${database.title}: ${describeDatabaseStatus(database)}`,
    ...formatTable([
      ['  NODE', 'ROLE', 'TERM', 'INDEX', 'STATUS'],
      ...database.replicas.map((replica) => [
        `  ${replica.node}`,
        replica.kind === 'unknown' && nonMembers.has(replica.node) ? 'not a member' : describeReplicaRole(replica),
        String(replica.term ?? ''),
        String(replica.index ?? ''),
        describeReplicaStatus(replica),
      ]),
    ]),
  ];
}

/**
 * Formats a database that has no voting. Each row shows the server that the replica replicates from, its lag, and
 * whether it is in sync.
 */
function formatNonVotingDatabase(database: DatabaseView, labDatabases: readonly DatabaseView[]): string[] {
  return [
    `${database.title}: ${describeDatabaseStatus(database, labDatabases)}`,
    ...formatTable([
      ['  NODE', 'ROLE', 'FROM', 'BEHIND', 'STATUS'],
      ...database.replicas.map((replica) => {
        const { answers, sync } = replica;
        const replication = getReplicationStatus(replica, database);
        const status =
          replication?.state === 'outOfSync' ? `not in sync: ${replication.reason}` : describeReplicaStatus(replica);
        const showsLag = answers && replication?.state !== 'outOfSync' && sync !== undefined;
        const excludedTables = sync?.exclude ?? [];
        const exclusionNotes = excludedTables.length === 0 ? [] : [`without ${excludedTables.join(', ')}`];
        return [
          `  ${replica.node}`,
          describeReplicaRole(replica),
          answers ? (sync?.from ?? '') : '',
          showsLag ? formatReplicaLag(sync) : '',
          [status, ...exclusionNotes].filter((part) => part !== '').join('; '),
        ];
      }),
    ]),
  ];
}

/** Formats a replica's replication lag. If the product does not measure the lag, this is the number of missing rows. */
const formatReplicaLag = (sync: ReplicaSync): string =>
  sync.lag === undefined ? String(sync.behind ?? '') : (formatReplicationLag(sync) ?? '');

/** The text that is shown instead of the role if a replica does not respond. */
const unresponsiveLabels: Partial<Record<ReplicaKind, string>> = {
  none: 'no copy',
  spare: 'spare',
  joining: 'joining',
  frozen: 'node is paused',
  gone: 'node is stopped',
  stopped: 'server is stopped',
};

/** Describes a replica's role or, if the replica does not respond, why it does not. */
function describeReplicaRole(replica: Replica): string {
  if (replica.answers) return replica.role ?? replica.kind;
  if (replica.silentSince !== undefined) return 'not seen';
  return unresponsiveLabels[replica.kind] ?? (replica.refusesStatus === true ? 'unknown' : 'no response');
}

/**
 * Describes a replica's status. If the replica has stopped responding, returns the time of its last response instead,
 * to show how stale its row is. That time is left out if the server is known to be stopped.
 */
function describeReplicaStatus({ answers, kind, status, impaired, observedAt }: Replica): string {
  if (answers || kind === 'stopped' || observedAt === null) return status ?? impaired?.message ?? '';
  return `last response ${new Date(observedAt).toLocaleTimeString('en-GB')}`;
}

/**
 * Formats the members with the status that the product reports, and whether each member responds to Quorate. The two
 * can differ.
 */
function formatMembers({ members, nodes }: LabView): string[] {
  const formatResponds = ({ name, node: nodeName = name }: MemberView) => {
    const node = nodes.find((candidate) => candidate.name === nodeName);
    if (node === undefined) return '';
    if (node.answers.silentSince !== undefined) return 'not seen';
    return node.answers.answers ? 'yes' : 'no';
  };
  const rows = members.map((member) => [
    member.name,
    member.address,
    member.role,
    formatReportedStatus(member),
    formatResponds(member),
    member.failureDomain ?? '',
    member.message ?? '',
  ]);
  const headings = ['MEMBER', 'ADDRESS', 'ROLE', 'STATUS', 'RESPONDS', 'FAILURE DOMAIN', 'MESSAGE'];
  // The columns after STATUS are only shown if some member has a value in them.
  const requiredColumnCount = 4;
  const isColumnShown = (_: string, column: number) =>
    column < requiredColumnCount || rows.some((row) => row[column] !== '');
  return formatTable([headings, ...rows].map((row) => row.filter(isColumnShown)));
}

/**
 * Returns the status that the product reported for a member, with the time of that report if the product has stopped
 * responding.
 */
function formatReportedStatus({ status, answers, observedAt }: MemberView): string {
  if (status === null) return '';
  if (answers || observedAt === null) return status;
  return `${status} at ${new Date(observedAt).toLocaleTimeString('en-GB')}`;
}

/**
 * Formats the product's own objects with the nodes that they are on, e.g. `resource ovndb_servers Promoted node-1
 * Promoted, node-2 Unpromoted`.
 */
function formatEntities(entities: readonly EntityView[]): string[] {
  if (entities.length === 0) return [];
  const listLocations = ({ state, on: locations }: EntityView) =>
    locations.map((location) => {
      const repeatsEntityState = locations.length === 1 && location.state === state;
      return location.state === null || repeatsEntityState ? location.node : `${location.node} ${location.state}`;
    });
  return [
    '',
    ...formatTable([
      ['KIND', 'NAME', 'STATE', 'ON'],
      ...entities.map((entity) => [entity.kind, entity.name, entity.state ?? '', listLocations(entity).join(', ')]),
    ]),
    // The facts that explain an object's state are printed below the table.
    ...entities.flatMap(({ name, facts }) =>
      facts
        .filter(({ explains }) => explains === true)
        .map(({ label, value }) => `${name}, ${label.toLowerCase()}: ${value}`),
    ),
  ];
}
