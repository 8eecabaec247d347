import { LabError } from '../../../shared/errors.ts';
import { hasVotes, type DatabaseView } from '../../../shared/model/database.ts';
import type { LabRequest } from '../../../shared/model/request.ts';
import { inSync } from '../../../shared/verdict/activity.ts';
import { copyWords } from '../../../shared/verdict/copy-words.ts';
import { tallyOf } from '../../../shared/verdict/quorum.ts';
import { actionRemedy, quoted } from '../../../shared/verdict/remedy.ts';
import { refuseQuorumLoss } from '../../recipes/database-health.ts';
import { viewOf } from '../../recipes/lab-objects.ts';
import { acceptLosses, consentToRemove, type Consent } from '../../recipes/losses.ts';
import { replicaOn } from '../../recipes/promote-by-hand.ts';
import type { Lab } from '../../recipes/recipe.ts';
import type { RecipeFile } from '../format/recipe-file.ts';
import { heirsIn, membersIn } from './members.ts';
import { forms } from './nodes.ts';

export type Removal = Lab & { readonly node: string; readonly force: boolean };

const refusal = (message: string, fix: string) => new LabError('input/invalid', message, { field: 'node', fix });

/** @throws LabError 'input/invalid' if a new lab is too small for a cluster */
export function checkSize({ title, nodes: { min } }: RecipeFile, request: LabRequest): void {
  if (forms(request) && request.nodes < min)
    throw new LabError('input/invalid', `${title} needs at least ${min} nodes.`, { field: 'nodes' });
}

/** @throws LabError 'input/invalid' if the lab is not finished, or a database takes no writes */
export function refuseJoin(lab: Lab, node: string): void {
  const view = viewOf(lab);
  const open = view.nodes.find(
    ({ name, state, unfinished }) => name !== node && (state === 'created' || unfinished === true),
  );
  if (open !== undefined)
    throw refusal(
      `${open.name} has not finished joining.`,
      `Complete it first: ${quoted(view.name, { do: 'finish' })}`,
    );
  for (const database of view.databases) {
    const { state } = tallyOf(database);
    if (state === 'quorum') continue;
    const how = {
      lost: 'has no quorum',
      split: 'is split',
      unknown: 'does not respond',
      'no-leader': `has no ${database.traits.words.leader}`,
    }[state];
    throw refusal(`No node can join, because ${database.short} ${how}.`, 'Repair the cluster first.');
  }
}

/**
 * Checks a removal by the rules of docs/data-safety.md.
 * @returns what is lost by force, or null
 * @throws LabError 'input/invalid'
 */
export function checkRemoval(file: RecipeFile, lab: Removal): string | null {
  const { node, force, request } = lab;
  const view = viewOf(lab);
  const { all } = membersIn(file, view);
  if (all.every((one) => one === node))
    throw refusal(`${node} is the only member.`, `Destroy ${request.name} instead.`);
  if (all.includes(node) && all.length <= file.nodes.min && forms(request))
    throw refusal(`${file.title} needs at least ${file.nodes.min} nodes.`, 'Add a node first.');
  refuseQuorumLoss(
    view,
    node,
    view.databases.flatMap((one) => (hasVotes(one) ? [one.id] : [])),
  );
  for (const database of view.databases) if (!hasVotes(database)) refuseEndOfWrites(file, lab, database);
  const isMember = view.nodes.some(({ name, unfinished }) => name === node && unfinished !== true);
  return acceptLosses(
    view.databases.map((database) => lossIn(database, node, isMember)),
    consentToRemove(request.name, node, force),
    'Repair the cluster first, so that this node follows another one.',
  );
}

/** Whether the node is the only one that takes the writes of a database without votes. */
export const isOnlyPrimary = (database: DatabaseView, node: string): boolean =>
  !hasVotes(database) && tallyOf(database).leader === node;

function refuseEndOfWrites(file: RecipeFile, { node, request }: Removal, database: DatabaseView): void {
  const { short, needsFollowers } = database;
  const { theActive, backup } = copyWords(database);
  const isPrimary = isOnlyPrimary(database, node);
  const [heir] = heirsIn(database);
  if (isPrimary && heir === undefined)
    throw refusal(`${node} is ${theActive} of ${short}, and no ${backup} can take over.`, `Repair a ${backup} first.`);
  if (isPrimary && (file.leave.length === 0 || database.promotedBy === undefined)) {
    const promote = file.databases.find(({ id }) => id === database.id)?.promote ?? null;
    const how = promote === null ? '.' : `: ${quoted(request.name, actionRemedy(promote, heir))}`;
    throw refusal(`${node} is ${theActive} of ${short}.`, `Promote a ${backup} first${how}`);
  }
  const confirming = inSync(database).map((one) => one.node);
  if ((isPrimary || confirming.includes(node)) && confirming.length <= (needsFollowers?.count ?? 0))
    throw refusal(
      `Without ${node}, ${short} would have too few ${backup}s, so clients could no longer write.`,
      'Add a node first.',
    );
}

/** What only this node may have, in a sentence without its full stop. Quorate cannot compare the copies of a product that it does not know. */
function lossIn(database: DatabaseView, node: string, isMember: boolean): string | null {
  const { short, promotedBy } = database;
  const own = replicaOn(database, node);
  if (own === undefined || own.kind === 'none') return null;
  const { leaders, leader, members } = tallyOf(database);
  const { theActive } = copyWords(database);
  if (hasVotes(database))
    return own.answers && own.leads === true && !members.includes(node)
      ? `${node} leads a cluster of ${short} of its own, and may have writes that the others lack`
      : null;
  if (leader === node) return null;
  if (leaders.includes(node)) return `${node} takes writes of ${short}, and may have some that the others lack`;
  if (leader === null) return `No other node is ${theActive} of ${short}, so ${node} may have the newest copy`;
  // A manager replaces the copy of a returning node anyway.
  if (promotedBy !== undefined) return null;
  const unknown = `it is unknown whether it has writes of ${short} that ${leader} lacks`;
  if (!own.answers) return own.leads === false ? null : `${node} does not respond, so ${unknown}`;
  // After a promotion of a copy that was behind, the others cannot follow, and have the only copies of the last writes.
  const isApart = isMember && own.kind === 'standby' && !inSync(database).includes(own);
  return isApart ? `${node} does not replicate from ${leader}, so ${unknown}` : null;
}

/**
 * Checks a promotion by the indexes of the copies. That of a primary which still takes writes is always ahead, so it only counts if the node is
 * known to be behind.
 * @param near the nodes that an operator can reach
 * @returns what is lost by force, or null
 * @throws LabError 'input/invalid'
 */
export function checkPromotion(
  database: DatabaseView,
  node: string,
  near: readonly string[],
  consent: Consent,
): string | null {
  const own = replicaOn(database, node);
  const index = own?.index ?? null;
  const others = database.replicas.filter((one) => one !== own && one.answers && near.includes(one.node));
  const isLed = others.some(({ leads, cut }) => leads === true && cut !== true);
  if (index === null || (isLed && own?.impaired?.cause !== 'behind')) return null;
  const [newest] = others
    .filter((one) => (one.index ?? -1) > index)
    .toSorted((a, b) => (b.index ?? 0) - (a.index ?? 0));
  return acceptLosses(
    [
      newest === undefined
        ? null
        : `${node} is at index ${index} of ${database.short}, and ${newest.node} at ${newest.index}`,
    ],
    consent,
    isLed ? `Wait until ${node} has caught up.` : `Promote ${newest?.node} instead.`,
  );
}
