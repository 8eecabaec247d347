import { hasVotes } from '../model/database.ts';
import { quorumOf } from './quorum.ts';
import { recoverQuorumId, type ActionInfo } from '../model/recipe.ts';
import { commandOf, repairKey, takesOut, type Remedy } from './remedy.ts';
import { promotionForecast } from './promotion-forecast.ts';
import { bringBack, secondPrimary, secondPrimaryBy } from './second-primary.ts';
import { verdictOf } from './verdict.ts';
import type { Judged } from './judged.ts';
import { isChangedElsewhere } from './elsewhere.ts';

type Actions = readonly Pick<ActionInfo, 'id' | 'repairs' | 'promotes'>[];

/**
 * What repairs a lab now, the one that loses least first. Nothing here erases writes without a question
 * (docs/headline.md): what would make a second primary has a caution and comes last, and actions compare the copies
 * first.
 * @param actions of the recipe
 */
export function repairsOf(lab: Judged, actions: Actions): readonly Remedy[] {
  if (lab.state === 'forming' || isChangedElsewhere(lab) || lab.saving !== undefined || lab.concealed === true)
    return [];
  // Any other repair would be discarded by that.
  if (lab.warnings?.some(({ code }) => code === 'proof/interrupted') === true) return [{ do: 'finish' }];
  const all: readonly Remedy[] = [
    ...(lab.warnings?.some(({ code }) => code === 'change/interrupted') === true ? [{ do: 'finish' } as const] : []),
    // Starting a node that was never started does not let it join.
    ...(lab.nodes.some(({ state }) => state === 'created') ? [{ do: 'finish' } as const] : []),
    ...lab.nodes.flatMap(({ name, state, outside }) =>
      outside === true || state === 'gone' || state === 'created' ? [] : (bringBack(lab, name, actions) ?? []),
    ),
    ...nodeRepairs(lab),
    // A node can only join a cluster that works.
    ...(lab.warnings ?? [])
      .toSorted((a, b) => Number(a.remedies?.[0]?.do === 'finish') - Number(b.remedies?.[0]?.do === 'finish'))
      .flatMap(({ remedies = [] }) => remedies),
    ...serverRepairs(lab, actions),
    ...lastResort(lab, actions),
    ...(lab.state === 'incomplete' && verdictOf(lab, 0).mark !== 'ok' ? [{ do: 'finish' } as const] : []),
  ];
  const distinct = [...new Map(all.map((remedy) => [commandOf('', remedy), remedy])).values()];
  // A server that can only come back as a new member would fail to start.
  const toRemove = distinct.flatMap((remedy) => (takesOut(remedy) ? [remedy.node] : []));
  const isInVain = (remedy: Remedy) =>
    remedy.do === 'action' &&
    toRemove.includes(remedy.node ?? '') &&
    actions.some(({ id, repairs }) => id === remedy.action && repairs === 'server');
  return distinct
    .filter((remedy) => !isInVain(remedy))
    .filter((remedy) => lab.failedRepairs?.includes(repairKey(remedy)) !== true)
    .map((remedy) => described(lab, remedy, actions))
    .toSorted((a, b) => Number('caution' in a) - Number('caution' in b));
}

/**
 * The remedy with what the user has to know: that it would make a second primary, or that it is the way to avoid one.
 */
function described(lab: Judged, remedy: Remedy, actions: Actions): Remedy {
  if (remedy.do === 'action' && remedy.node !== undefined) {
    const { action, node, settings = {} } = remedy;
    const back = bringBack(lab, node, actions);
    if (back?.action === action) return { ...back, ...remedy };
    const promotes = actions.find(({ id }) => id === action)?.promotes;
    const far = lab.databases.flatMap(({ replicas }) => replicas.find((one) => one.node === node)?.cutFrom ?? []);
    const split = promotes && promotionForecast(lab.databases, { node, promotes, settings, far })?.split;
    if (split != null) return { ...remedy, caution: split };
  }
  const caution = secondPrimaryBy(lab, remedy, actions)?.caution;
  return caution === undefined || !(remedy.do === 'action' || 'nodes' in remedy) ? remedy : { ...remedy, caution };
}

/**
 * Brings back members that are stopped, paused or disconnected. Several are started together, so that the one with the
 * newest data can lead.
 */
function nodeRepairs(lab: Judged): readonly Remedy[] {
  const named = (wanted: (node: Judged['nodes'][number]) => boolean) =>
    lab.nodes.filter((node) => node.outside !== true && wanted(node)).map(({ name }) => name);
  const manager = lab.databases.find(
    (one) => one.promotedBy !== undefined && quorumOf(one).state === 'split',
  )?.promotedBy;
  const ways = [
    ['start', named(({ state }) => state === 'stopped')],
    ['resume', named(({ state }) => state === 'paused')],
    ['reconnect', named((node) => node.cut === true && node.state === 'running')],
  ] as const;
  return ways.flatMap(([way, names]): readonly Remedy[] => {
    if (way === 'reconnect' && manager !== undefined && names.length > 0) {
      const caution = `When the sides meet, ${manager} keeps the writes of one. Those of the other are lost.`;
      return [{ do: way, nodes: names, caution }];
    }
    const second = secondPrimary(lab, way, names, []);
    const safe = names.filter((node) => second?.nodes.includes(node) !== true);
    return [
      ...(safe.length === 0 ? [] : [{ do: way, nodes: safe }]),
      ...(second?.nodes.map((node) => ({ do: way, nodes: [node], caution: second.caution })) ?? []),
    ];
  });
}

/** The recovery of a quorum whose missing voters have all ended. One that only hangs or is cut off is not lost. */
function lastResort({ databases }: Judged, actions: Actions): readonly Remedy[] {
  const database = databases.find((one) => hasVotes(one) && quorumOf(one).state === 'lost');
  if (database === undefined || actions.every(({ id }) => id !== recoverQuorumId)) return [];
  const voters = database.replicas.filter(({ node }) => quorumOf(database).members.includes(node));
  const left = voters.filter(({ kind }) => kind !== 'gone');
  const leads = (node: string) =>
    Number(databases.some(({ replicas }) => replicas.some((one) => one.node === node && one.kind === 'active')));
  const [best] = left.toSorted((a, b) => leads(b.node) - leads(a.node) || (b.index ?? -1) - (a.index ?? -1));
  const { needed, voters: all } = quorumOf(database);
  if (best === undefined || left.length >= Math.min(needed, all) || left.some(({ answers }) => !answers)) return [];
  const caution = `Only if the other voters are lost for good. They are removed, and ${best.node} goes on with its own copy.`;
  return [{ do: 'action', action: recoverQuorumId, node: best.node, caution }];
}

/**
 * Starts servers that are down on running members. Without an active copy, the warning about that knows which one to
 * start.
 */
function serverRepairs({ nodes, databases, warnings }: Judged, actions: Actions): readonly Remedy[] {
  const actionFor = (what: ActionInfo['repairs']) => actions.find(({ repairs }) => repairs === what)?.id;
  const usable = nodes.filter(({ state, cut, outside }) => state === 'running' && cut !== true && outside !== true);
  return databases
    .filter((one) => one.promotedBy === undefined && (hasVotes(one) || quorumOf(one).leader !== null))
    .flatMap((database) =>
      database.replicas.flatMap(({ node, kind, answers, asking, leads, impaired, cutFrom }): readonly Remedy[] => {
        // A voter beyond a cut can hang until it reaches the others again.
        const hangs = kind === 'unknown' && cutFrom === undefined;
        const isDown = kind === 'stopped' || hangs;
        if (!isDown || answers || asking === true || impaired !== undefined) return [];
        if (!usable.some(({ name }) => name === node)) return [];
        // A warning only comes when the state has lasted. A start does not help a server that crashes or refuses.
        const own = warnings?.filter((one) => one.node === node && (one.database ?? database.id) === database.id);
        if (own?.length === 0 || own?.some(({ code }) => code.startsWith('status/') || code === 'replica/crashing'))
          return [];
        const action = (leads === true ? actionFor('old primary') : undefined) ?? actionFor('server');
        // The start of a copy without a vote leaves a server that hangs as it is.
        const needsRestart = action === undefined || (hangs && !hasVotes(database));
        return [needsRestart ? { do: 'restart', nodes: [node] } : { do: 'action', action, node }];
      }),
    );
}
