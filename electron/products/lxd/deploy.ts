import { LabError } from '../../../shared/errors.ts';
import type { LabView } from '../../../shared/model/lab.ts';
import { quorumOf } from '../../../shared/verdict/quorum.ts';
import type { NodeCommand, Step, StepOf } from '../../core/steps/step.ts';
import { imageAndNetworkSteps, nodesStep, requestedNodes, placeOf } from '../../core/recipes/lab-objects.ts';
import type { Lab, LabNow } from '../../core/recipes/lab.ts';
import { foreignVoterGuard } from '../../core/recipes/guard/foreign-voter.ts';
import { commandsStep, on } from '../../core/recipes/commands.ts';
import { retryBootstrap, joinGuard, joinTimeout, retryJoin, retryToken } from './retry.ts';
import { addMember, client, resetNode, resetJoining, preseed, setConfig, waitReady } from './commands.ts';
import type { Dialect } from './dialect.ts';
import { explainer } from './explain.ts';
import { fillBootstrap, certificate, fillJoin, password } from './fill-preseed.ts';
import { healthStep, onlineStep } from './health.ts';
import { byNode, serving } from './members.ts';
import { apiAddress, lxdNode, type LxdNode } from './nodes.ts';
import { joinTemplate, uses } from './preseed.ts';
import { defaultThreshold, readSettings, type LxdSettings } from './settings.ts';
import { refuseWithStored } from './stored.ts';
import { bestLinked } from '../../core/recipes/across-cuts.ts';
import { parentsLine, readParents } from './member-config.ts';

/**
 * Forms the cluster in the order of LXD's documentation: a preseed bootstraps the first node, then each other node
 * joins with its own preseed. They join one after the other, because one of three parallel joins hung forever. Existing
 * members are not changed. A node that has run but is not a member may have a half-finished join, so it is reset first.
 */
export function deploySteps(dialect: Dialect, lab: Lab): readonly Step[] {
  const { request, subnets, image } = lab;
  const settings = readSettings(dialect, request);
  const places = requestedNodes(request, lab.found).map((node) => placeOf(node, subnets));
  const kind = lxdNode(request, image);
  const ground = [...imageAndNetworkSteps(request, subnets, dialect.kind, kind), nodesStep(request, places, kind)];
  if (!settings.form) return [...ground, readyStep(dialect, places)];
  const members = membersOf(lab);
  const first = places.find(({ node }) => node === peerAmong(lab, members)) ?? places[0];
  if (first === undefined) throw new LabError('internal', 'The lab has no nodes.');
  const missing = places.filter(({ node }) => !members.has(node));
  const joining = missing.filter(({ node }) => node !== first.node);
  const ran = new Set(lab.found.nodes.filter(({ state }) => state !== 'created').map(({ node }) => node));
  const interrupted = missing.filter(({ node }) => ran.has(node));
  return [
    ...interrupted.flatMap(({ node }) => foreignVoterGuard({ ...lab, node, force: false })),
    ...ground,
    ...(interrupted.length === 0 ? [] : [resetStep(dialect, interrupted, members.size > 0 ? first.node : null)]),
    ...(members.size > 0
      ? readySteps(dialect, missing, interrupted)
      : [bootstrapStep(dialect, first, places, settings)]),
    ...secretSteps(dialect, first, settings, { isMember: members.size > 0, joins: joining.length > 0 }),
    ...(members.size > 0 && joining.length > 0 && uses(settings.join, 'TOKEN')
      ? [onlineStep(dialect, first.node)]
      : []),
    ...joining.flatMap((place) => joinSteps(dialect, first, place, settings)),
    healthStep(
      dialect,
      places.map(({ node }) => node),
      members.size === 0,
    ),
  ];
}

/** Waits for the missing members that were not reset, because they may only just have been started. */
function readySteps(dialect: Dialect, missing: readonly LxdNode[], wereReset: readonly LxdNode[]): readonly Step[] {
  const places = missing.filter((place) => !wereReset.includes(place));
  return places.length === 0 ? [] : [readyStep(dialect, places)];
}

/** Waits until the daemons serve requests. */
export function readyStep(dialect: Dialect, places: readonly LxdNode[]): StepOf<'commands'> {
  const names = places.length === 1 ? `:${places[0]?.node}` : '';
  return commandsStep(
    `ready${names}`,
    'Wait for the daemons',
    places.map(({ node }) => [waitReady(dialect, node, 40)]),
    { explain: explainer(dialect) },
  );
}

/** Bootstraps the cluster on the first node while the other daemons start. */
function bootstrapStep(dialect: Dialect, first: LxdNode, places: readonly LxdNode[], settings: LxdSettings): Step {
  const ready = readyStep(dialect, places);
  const { bootstrap, offlineThreshold } = settings;
  const form: readonly NodeCommand[] = [
    ...(uses(bootstrap, 'PASSWORD') ? [makePassword(first.node)] : []),
    preseed(dialect, first.node, fillBootstrap(settings, first)),
    ...(offlineThreshold === defaultThreshold
      ? []
      : [setConfig(dialect, first.node, 'cluster.offline_threshold', offlineThreshold)]),
  ];
  return {
    ...ready,
    id: 'bootstrap',
    title: `Bootstrap on ${first.node}`,
    timeout: joinTimeout,
    again: retryBootstrap(dialect, first),
    explain: explainer(dialect, 'bootstrap'),
    chains: ready.chains.map((chain) => (chain[0]?.node === first.node ? [...chain, ...form] : chain)),
    asNodesStart: true,
  };
}

/**
 * What joins need besides tokens. The cluster stores only a hash of the password, so finishing a lab sets a new one.
 */
function secretSteps(
  dialect: Dialect,
  first: LxdNode,
  { join }: LxdSettings,
  { isMember, joins }: { readonly isMember: boolean; readonly joins: boolean },
): readonly Step[] {
  const certificate: readonly NodeCommand[] = uses(join, 'CERTIFICATE') ? [readCertificate(dialect, first.node)] : [];
  const secret: readonly NodeCommand[] =
    isMember && uses(join, 'PASSWORD')
      ? [makePassword(first.node), client(dialect, first.node, 'config', 'set', 'core.trust_password', password)]
      : [];
  const chain = [...secret, ...certificate];
  if (!joins || chain.length === 0) return [];
  return [
    commandsStep('trust', 'Get the certificate and password for joining nodes', [chain], {
      explain: explainer(dialect),
    }),
  ];
}

/**
 * Creates a token if the preseed uses one, then joins the node. LXD has no time limit for joins; here one that hangs is
 * repeated once.
 * @param undo only for a node that is added to a running lab
 */
export function joinSteps(
  dialect: Dialect,
  first: LxdNode,
  place: LxdNode,
  { join }: LxdSettings,
  undo?: readonly NodeCommand[],
): readonly Step[] {
  const { node } = place;
  const api = apiAddress(place);
  // A new cluster has only the networks of its preseed, and a custom preseed is used as it is.
  const needsParents = dialect.kind === 'incus' && undo !== undefined && join === joinTemplate('token');
  const chain = [
    ...(needsParents ? [readParents(dialect, first.node)] : []),
    ...(api === null ? [] : [setConfig(dialect, node, 'core.https_address', `${api}:8443`)]),
    preseed(dialect, node, [...fillJoin(join, place, first), ...(needsParents ? ['  ', parentsLine] : [])]),
  ];
  return [
    ...(uses(join, 'TOKEN')
      ? [
          commandsStep(`add:${node}`, `Create a token for ${node}`, [[addMember(dialect, first.node, node)]], {
            explain: explainer(dialect),
            again: retryToken(dialect, first.node),
          }),
        ]
      : []),
    commandsStep(`join:${node}`, `Join ${node}`, [chain], {
      explain: explainer(dialect),
      timeout: joinTimeout,
      again: retryJoin(dialect, first, place, join),
      retryGuard: joinGuard(dialect, node),
      ...(undo === undefined ? {} : { undo }),
    }),
  ];
}

/**
 * Resets nodes that are not members. A join that hung or was interrupted has left rows, certificates and pools there.
 * Their containers are kept, so that no node is lost if this is interrupted.
 * @param peer a member, if there is a cluster
 */
export function resetStep(dialect: Dialect, places: readonly LxdNode[], peer: string | null): Step {
  const names = places.map(({ node }) => node);
  return commandsStep(
    names.length === 1 ? `empty:${names[0]}` : 'empty',
    `Reset ${names.join(', ')}, which did not finish joining`,
    places.map((place) => [
      refuseWithStored(dialect, place.node),
      ...(peer === null ? resetNode(dialect, place.node) : resetJoining(dialect, peer, place)),
    ]),
    { explain: explainer(dialect), undo: names.map((node) => on(node, 'sv', 'up', dialect.service)), undoAtOnce: true },
  );
}

/**
 * Nodes that are members, according to the list of any member. Without a list, each node that has run must confirm that
 * it has no database.
 * @throws LabError 'source/silent' if one does not respond, because an existing cluster must not be formed again
 */
export function membersOf({ found, view }: LabNow): ReadonlySet<string> {
  if (view === null) return new Set();
  const listed = byNode(view)
    .members.filter(({ role }) => role !== 'PENDING')
    .map(({ name }) => name);
  if (listed.length > 0) return new Set(listed);
  const ran = found.nodes.filter(({ state }) => state !== 'created').map(({ node }) => node);
  const replicas = view.databases.find(({ id }) => id === 'dqlite')?.replicas ?? [];
  const silent = ran.filter((name) => replicas.find(({ node }) => node === name)?.answers !== true);
  if (silent.length > 0) {
    throw new LabError(
      'source/silent',
      `${silent.join(', ')} did not respond, so it is unknown whether there is a cluster.`,
      {
        fix: `Restart ${silent.join(', ')}, then finish the lab.`,
      },
    );
  }
  return new Set(replicas.filter(({ kind }) => kind !== 'none').map(({ node }) => node));
}

/** A member that responds, if possible the leader. It creates tokens and knows the certificate. */
export function peerAmong({ view, found }: LabNow, members: ReadonlySet<string>, but?: string): string | null {
  const running = found.nodes.filter(({ state, node }) => state === 'running' && node !== but).map(({ node }) => node);
  const able = bestLinked(
    view,
    running.filter((node) => members.has(node)),
  );
  const answering = able.filter((node) => serving(view).includes(node));
  const leader = view === null ? null : leaderOf(view);
  return answering.find((node) => node === leader) ?? answering[0] ?? able[0] ?? null;
}

function leaderOf(view: LabView): string | null {
  const database = view.databases.find(({ id }) => id === 'dqlite');
  return database === undefined ? null : quorumOf(database).leader;
}

const makePassword = (node: string): NodeCommand => ({
  ...on(node, 'cat', '/proc/sys/kernel/random/uuid'),
  capture: { name: password.captured, secret: true },
});

/**
 * Doubles every line break, as LXD's documentation does, so that the certificate fits between YAML's double quotes. The
 * documentation uses `server.crt`, but in 5.0 that is another certificate:
 * `x509: certificate is valid for 127.0.0.1, ::1, not …`.
 */
const readCertificate = ({ folder }: Dialect, node: string): NodeCommand => ({
  ...on(node, 'sed', String.raw`:a;N;$!ba;s/\n/\n\n/g`, `${folder}/cluster.crt`),
  capture: { name: certificate.captured, secret: false },
});
