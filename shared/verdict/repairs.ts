import { copyWords } from './copy-words.ts';
import { hasVotes, type DatabaseView, type Replica } from '../model/database.ts';
import { quorumOf } from './quorum.ts';
import type { ActionInfo } from '../model/recipe.ts';
import { commandOf, type Remedy } from './remedy.ts';
import { listed } from '../text/sentences.ts';
import { verdictOf } from './verdict.ts';
import type { Judged } from './judged.ts';

type Actions = readonly Pick<ActionInfo, 'id' | 'repairs'>[];

/**
 * What repairs a lab now, the one that loses least first. Nothing here erases writes without a question (docs/data-safety.md): a node that would
 * come back as a second primary has a caution, and actions compare the copies first.
 * @param actions of the recipe
 */
export function repairsOf(lab: Judged, actions: Actions): readonly Remedy[] {
  if (lab.state === 'forming') return [];
  // These break the lab on purpose, and put it back themselves.
  if (lab.warnings?.some(({ code }) => code === 'proof/running' || code === 'experiment/running') === true) return [];
  // Any other repair would be discarded by that.
  if (lab.warnings?.some(({ code }) => code === 'proof/interrupted') === true) return [{ do: 'finish' }];
  const nodes = nodeRepairs(lab);
  const all: readonly Remedy[] = [
    // Starting a node that was never started does not let it join.
    ...(lab.nodes.some(({ state }) => state === 'created') ? [{ do: 'finish' } as const] : []),
    ...nodes.filter((remedy) => !('caution' in remedy)),
    ...(lab.warnings ?? []).flatMap(({ remedies = [] }) => remedies),
    ...serverRepairs(lab, actions),
    ...nodes.filter((remedy) => 'caution' in remedy),
    ...(lab.state === 'incomplete' && verdictOf(lab, 0).mark !== 'ok' ? [{ do: 'finish' } as const] : []),
  ];
  return [...new Map(all.map((remedy) => [commandOf('', remedy), remedy])).values()];
}

/** Brings back members that are stopped, paused or disconnected. Several are started together, so that the one with the newest data can lead. */
function nodeRepairs({ nodes, databases }: Judged): readonly Remedy[] {
  const named = (wanted: (node: Judged['nodes'][number]) => boolean) =>
    nodes.filter((node) => node.outside !== true && wanted(node)).map(({ name }) => name);
  const cut = named((node) => node.cut === true && node.state === 'running');
  // When the sides meet, the manager chooses whose writes are lost.
  const isManagedSplit = databases.some((one) => one.promotedBy !== undefined && quorumOf(one).state === 'split');
  const ways = [
    ['start', named(({ state }) => state === 'stopped')],
    ['resume', named(({ state }) => state === 'paused')],
  ] as const;
  const back = ways.flatMap(([action, names]): readonly Remedy[] => {
    const cautions = names.map((node) => databases.flatMap((one) => cautionFor(one, node, action) ?? [])[0]);
    const safe = names.filter((_, at) => cautions[at] === undefined);
    return [
      ...(safe.length === 0 ? [] : [{ do: action, nodes: safe }]),
      ...cautions.flatMap((caution, at) =>
        caution === undefined ? [] : [{ do: action, nodes: names.slice(at, at + 1), caution }],
      ),
    ];
  });
  return [...back, ...(cut.length === 0 || isManagedSplit ? [] : [{ do: 'restore', nodes: cut } as const])];
}

/** What can go wrong if this node comes back. Null if nothing can. */
function cautionFor(database: DatabaseView, node: string, action: 'start' | 'resume'): string | null {
  const own = database.replicas.find((one) => one.node === node);
  const { promotedBy, short } = database;
  if (hasVotes(database) || own === undefined || own.leads === false) return null;
  // A manager starts every server as a backup.
  if (promotedBy !== undefined && action === 'start') return null;
  const newer = successorsOf(own, database);
  if (newer.length === 0) return null;
  const words = copyWords(database);
  const was = `${own.leads === null ? `If ${node}` : node} was ${words.theActive} of ${short}${own.leads === null ? ',' : ', and'}`;
  const then =
    promotedBy === undefined
      ? `Make it a ${words.backup} before clients write to it.`
      : `${promotedBy} then chooses whose writes are lost. To keep those of ${listed(newer)}, kill ${node} and start it instead.`;
  return `${was} it comes back in that role, although ${listed(newer)} has replaced it. This is split brain. ${then}`;
}

/** The nodes that were promoted after this one, as far as the copies show it. */
function successorsOf(own: Replica, database: DatabaseView): readonly string[] {
  const active = quorumOf(database).leaders.filter((node) => node !== own.node);
  if (active.length > 0) return active;
  const away = database.replicas.filter((one) => one !== own && !one.answers && one.leads !== false);
  const later = away.filter(({ leads, term }) => leads === true && (term ?? 0) > (own.term ?? Infinity));
  if (later.length > 0) return later.map(({ node }) => node);
  if (away.some(({ leads, term }) => leads === true && (term ?? Infinity) < (own.term ?? 0))) return [];
  const sources = database.replicas.flatMap(({ answers, sync }) => (answers ? (sync?.node ?? []) : []));
  return sources.includes(own.node) ? [] : away.map(({ node }) => node).filter((node) => sources.includes(node));
}

/** Starts servers that are down on running members. Without an active copy, the warning about that knows which one to start. */
function serverRepairs({ nodes, databases, warnings = [] }: Judged, actions: Actions): readonly Remedy[] {
  const actionFor = (what: ActionInfo['repairs']) => actions.find(({ repairs }) => repairs === what)?.id;
  const usable = nodes.filter(({ state, cut, outside }) => state === 'running' && cut !== true && outside !== true);
  return databases
    .filter((one) => one.promotedBy === undefined && (hasVotes(one) || quorumOf(one).leader !== null))
    .flatMap((database) =>
      database.replicas.flatMap(({ node, kind, answers, asking, leads, impaired, cutFrom }): readonly Remedy[] => {
        // A voter beyond a cut can hang until it reaches the others again.
        const isDown = kind === 'stopped' || (kind === 'unknown' && hasVotes(database) && cutFrom === undefined);
        if (!isDown || answers || asking === true || impaired !== undefined) return [];
        if (!usable.some(({ name }) => name === node)) return [];
        // Its server may work, and the warning has the remedies.
        if (warnings.some((one) => one.code === 'status/failed' && one.node === node)) return [];
        const flow = (leads === true ? actionFor('old primary') : undefined) ?? actionFor('server');
        return [flow === undefined ? { do: 'restart', nodes: [node] } : { do: 'flow', flow, node }];
      }),
    );
}
