import { LabError } from '../../../../../shared/errors.ts';
import { isCutFrom } from '../../../../../shared/model/database.ts';
import { followingOf } from '../../../../../shared/verdict/activity.ts';
import { quoted } from '../../../../../shared/verdict/remedy.ts';
import type { LabView } from '../../../../../shared/model/lab.ts';
import { quorumOf } from '../../../../../shared/verdict/quorum.ts';
import { listed } from '../../../../../shared/text/sentences.ts';
import type { Step } from '../../../../core/steps/step.ts';
import type { NodeActionRequest } from '../../../../core/recipes/lab.ts';
import { nodeAction } from '../../../../core/recipes/recipe.ts';
import { commandsStep, on } from '../../../../core/recipes/commands.ts';
import { consentTo, forceParameter } from '../../../../core/recipes/losses.ts';
import { startWithSavedOptions, type OvnDatabase } from '../commands.ts';
import { statusOf, missingBackup } from '../health-step.ts';
import { activeNodes, databaseIn } from '../server-state.ts';
import { replicaOn } from '../../../../core/recipes/promote-by-hand.ts';
import { answering, chosen, databaseParameter, placeFor } from './guards.ts';
import { activeAfter, isBackup, saveRoles, moveNorthd, promote, follow, sourcesNow, stopNorthdStep } from './change.ts';
import { compareStep, holdWritesStep, type Server } from './keep-rows.ts';
import { beyondCut, leaveSteps, refuseAlone } from '../../../../core/recipes/across-cuts.ts';

/** Makes a backup active by hand. Nothing does it automatically. */
export const promoteAction = nodeAction({
  info: {
    id: 'promote',
    title: 'Promote NODE',
    help: 'Makes a backup the active server, and moves ovn-northd to it. All other running servers replicate from it, including the one that was active. Refused if one of them has writes that this backup lacks. An active server that hangs is killed. Servers beyond a partition are left as they are, so an active one there causes split brain.',
    group: 'Roles',
    whichNode: 'The backup to promote.',
    promotes: { ends: ['responding', 'hung'] },
    parameters: [
      databaseParameter,
      {
        key: 'others',
        title: 'Let the others replicate from it',
        help: 'Otherwise they keep their source: an active server stays active, which causes split brain.',
        type: 'boolean',
        default: true,
      },
      forceParameter,
    ],
    loses:
      'If the active server is down, hangs or is beyond a partition, the writes that it had not yet replicated. They stay on its node, but clients no longer see them.',
  },
  plan,
});

function plan(asked: NodeActionRequest): readonly Step[] {
  const { node } = asked;
  const wanted = chosen(asked);
  const view = answering(asked, node, wanted);
  const which = wanted.filter((database) => replicaOn(databaseIn(view, database), node)?.leads !== true);
  const [first] = which;
  if (first === undefined) {
    const titles = listed(wanted.map(({ short }) => short));
    throw new LabError('input/invalid', `${node} is already active for ${titles}.`, {
      field: 'node',
      fix: 'If a backup does not follow it, change its source. If northd does not run, start it.',
    });
  }
  const place = placeFor(asked, node);
  const withOthers = asked.settings['others'] === true;
  if (withOthers) for (const one of which) refuseAlone(view.name, databaseIn(view, one), node);
  const beyond = beyondCut(view, node);
  const responding = withOthers ? followers(view, node, which) : [];
  const replaced = responding.filter((one) => !beyond.includes(one.node));
  const far = responding.filter((one) => beyond.includes(one.node));
  // One that has lost its source, too, may be the better choice.
  const compared = [...replaced, ...far.filter((one) => hasLostSource(view, one))];
  const hung = withOthers ? hungServers(view, which).filter((one) => !beyond.includes(one.node)) : [];
  const farNodes = [...new Set(far.map((one) => one.node))];
  const farActive = farNodes.filter((name) => which.some((one) => activeNodes(view, one).includes(name)));
  const others = [...new Set(replaced.map((one) => one.node))];
  const isCut = (one: Server) => replicaOn(databaseIn(view, one.database), one.node)?.cut === true;
  if (isCut({ node, database: first }) && !replaced.every(isCut))
    throw new LabError('input/invalid', `${node} is disconnected, so neither clients nor backups would reach it.`, {
      field: 'node',
      fix: `Reconnect ${node} first.`,
    });
  const active = activeAfter(asked, view, which, place);
  const northd = active === null ? null : moveNorthd(view, active.nb, active.sb);
  const now = sourcesNow(asked, view, node);
  const own = { ...now, ...Object.fromEntries(which.map(({ id }) => [id, null])) };
  const runsHere = active !== null && active.nb.node === node;
  const held = replaced.filter((one) => replicaOn(databaseIn(view, one.database), one.node)?.leads === true);
  const consent = consentTo('promote', asked, wanted.length === 1 ? { database: first.id } : {});
  return [
    ...leaveSteps(node, farNodes, farActive),
    ...(compared.length === 0 ? [] : [compareStep('compare', view, compared, node, consent)]),
    ...stopNorthdStep(northd?.stop ?? []),
    ...fenceSteps(hung),
    ...(held.length === 0 ? [] : [holdWritesStep(held), compareStep('compare-again', view, held, node, consent)]),
    commandsStep(
      'promote',
      `Make ${node} active`,
      [[...which.map((database) => promote(node, database)), saveRoles(node, own, runsHere ? active : null)]],
      { noWayBack: { hadNoEffect: isBackup(node, first), mustFinish: true } },
    ),
    commandsStep(
      'follow',
      `Let ${listed(others)} replicate from ${node}`,
      others.map((other) => {
        const sources = sourcesNow(asked, view, other);
        // A stopped server keeps its saved role, and with it its rows: it was not compared.
        const own = replaced.filter((one) => one.node === other);
        const after = { ...sources, ...Object.fromEntries(own.map(({ database }) => [database.id, place])) };
        const stays = active !== null && active.nb.node === other;
        return [
          ...replaced.flatMap((one) => (one.node === other ? follow(view, other, one.database, place) : [])),
          saveRoles(other, after, stays ? active : null),
        ];
      }),
    ),
    ...(northd === null ? [] : [commandsStep('start-northd', `Start northd on ${active?.nb.node}`, [northd.start])]),
    {
      kind: 'wait',
      id: 'settled',
      title: `Wait until ${node} is active and the others have all its rows`,
      node,
      timeout: 30_000,
      unmet: (seen: LabView) => unmet(seen, node, which, replaced),
      tells: (seen: LabView) => tell(seen, node, which, farActive),
      script: [...statusOf(node), ...others.flatMap(statusOf)],
    } as const,
  ].filter((step) => step.kind !== 'commands' || step.chains.length > 0);
}

/** The servers of other nodes that respond. Commands reach them even if their network is disconnected. */
function followers(view: LabView, node: string, which: readonly OvnDatabase[]): readonly Server[] {
  return view.nodes
    .flatMap(({ name }) => (name === node ? [] : which.map((database) => ({ node: name, database }))))
    .filter((one) => {
      const replica = replicaOn(databaseIn(view, one.database), one.node);
      return replica?.answers === true && replica.leads !== null;
    });
}

function hasLostSource(view: LabView, { node, database }: Server): boolean {
  const seen = databaseIn(view, database);
  const replica = replicaOn(seen, node);
  return seen !== undefined && replica !== undefined && followingOf(replica, seen)?.state === 'outOfSync';
}

function unmet(view: LabView, node: string, which: readonly OvnDatabase[], others: readonly Server[]): string | null {
  for (const { id, short } of which) {
    const database = view.databases.find((one) => one.id === id);
    if (database === undefined) return `${short} is not observed yet`;
    const active = quorumOf(database).leaders;
    if (!active.includes(node)) return `${short} on ${node} is not active yet`;
    for (const { node: other } of others.filter((one) => one.database.id === id)) {
      const replica = database.replicas.find((one) => one.node === other);
      if (replica?.cut === true || isCutFrom(replica, node)) continue;
      const missing = missingBackup(database, other);
      if (missing !== null) return `${short} on ${other}: ${missing}`;
    }
  }
  return null;
}

/** The result in words. Servers that did not respond keep their old role and come back with it. */
function tell(view: LabView, node: string, which: readonly OvnDatabase[], farActive: readonly string[]): string {
  const others = view.nodes.map(({ name }) => name).filter((name) => name !== node);
  const silent = others.filter((name) =>
    which.some((database) => {
      const replica = replicaOn(databaseIn(view, database), name);
      return replica !== undefined && !replica.answers;
    }),
  );
  const split = which.filter((database) => activeNodes(view, database).length > 1).map(({ short }) => short);
  if (farActive.length > 0)
    return `${node} is active. ${listed(farActive)} is beyond the cut and still active, which is split brain: what it acknowledges never reaches ${node}. After ${quoted(view.name, { do: 'heal' })}, choose whose rows to keep.`;
  if (split.length > 0) return `${listed(split)} is split: another server is still active.`;
  return silent.length === 0
    ? `${node} is active.`
    : `${node} is active. ${listed(silent)} did not respond: if a server there was active, it comes back active, which is a split.`;
}

/** Active servers that do not respond, although their node runs. They would take writes again when they wake up. */
function hungServers(view: LabView, which: readonly OvnDatabase[]): readonly Server[] {
  const runs = (node: string) => view.nodes.some(({ name, state }) => name === node && state === 'running');
  return which.flatMap((database) => {
    const { replicas = [] } = databaseIn(view, database) ?? {};
    // One that hung before Quorate looked cannot be asked, but its backups still name it.
    const isSource = (node: string) =>
      activeNodes(view, database).length === 0 && replicas.some(({ sync }) => sync?.node === node);
    return replicas
      .filter(
        ({ node, kind, answers, leads }) => kind === 'unknown' && !answers && runs(node) && (leads ?? isSource(node)),
      )
      .map(({ node }) => ({ node, database }));
  });
}

/** Kills these servers, and starts them again if the action fails. Their files keep all that they have acknowledged. */
function fenceSteps(hung: readonly Server[]): readonly Step[] {
  const nodes = [...new Set(hung.map(({ node }) => node))];
  if (nodes.length === 0) return [];
  return [
    commandsStep(
      'fence',
      `Kill the active server on ${listed(nodes)}, which does not respond`,
      hung.map(({ node, database }) => [on(node, 'pkill', '-KILL', '-F', `/var/run/ovn/ovn${database.id}_db.pid`)]),
      { undo: nodes.map(startWithSavedOptions), undoAtOnce: true, nothingToUndo: () => false },
    ),
  ];
}
