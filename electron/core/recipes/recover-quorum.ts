import { LabError } from '../../../shared/errors.ts';
import { hasVotes, withoutImpairments, type DatabaseView } from '../../../shared/model/database.ts';
import type { LabView } from '../../../shared/model/lab.ts';
import { recoverQuorumId, type ActionInfo } from '../../../shared/model/recipe.ts';
import { compareNames } from '../../../shared/text/name-order.ts';
import { listed, plural } from '../../../shared/text/sentences.ts';
import { copyWords } from '../../../shared/verdict/copy-words.ts';
import { quorumOf, tallyOf } from '../../../shared/verdict/quorum.ts';
import { isCheck, type Step } from '../steps/step.ts';
import type { Change } from './guard/changes.ts';
import type { Copies } from './guard/copies.ts';
import { guardSteps } from './guard/guard.ts';
import { viewOf } from './lab-objects.ts';
import { consentTo, forceParameter } from './losses.ts';
import { replicaOn } from './promote-by-hand.ts';
import type { NodeActionRequest } from './lab.ts';
import { nodeAction, type RecipeAction } from './recipe.ts';

/** How a product lets one node go on alone. */
export interface Recovery {
  /** Ids of the databases whose copies `lacks` compares by their files, also on nodes that have ended. */
  readonly byFiles: readonly string[];
  /** Ids of the databases that only have what the product makes again, e.g. locks. */
  readonly madeAgain: readonly string[];
  copies(asked: NodeActionRequest): Copies;
  /**
   * Apart from checks, they run when the other members are turned off, and again if they were interrupted.
   * @throws LabError 'input/invalid' if this node cannot do it
   */
  steps(asked: NodeActionRequest, lost: readonly string[]): readonly Step[];
}

/** What the action is called in every recipe. */
export const recoveryInfo = {
  id: recoverQuorumId,
  title: 'Recover the quorum with NODE',
  help: 'Use this only if a majority of the voters is lost for good. Makes this node the only voter, and removes the lost members.',
  group: 'Recovery',
  whichNode: 'The surviving voter that keeps its copy of the database.',
} as const satisfies Partial<ActionInfo>;

/** The other members are turned off before the survivor forms its own cluster, and deleted when that works. */
export const recoverQuorum = (recovery: Recovery): RecipeAction =>
  nodeAction({
    info: {
      ...recoveryInfo,
      parameters: [forceParameter],
      loses: 'The other members. Writes that may not have reached this node are only given up with Force.',
    },
    givesUp: lostMembers,
    caution: (asked) => {
      const lost = lostMembers(asked);
      const [are, their] = lost.length === 1 ? ['is', 'its'] : ['are', 'their'];
      return `${listed(lost)} ${are} deleted with ${their} data once ${asked.node} works alone, so that no second cluster can form. Only what ${asked.node} has is kept.`;
    },
    plan: (asked) => {
      const lost = lostMembers(asked);
      const there = lost.filter((one) => asked.found.nodes.some(({ node }) => node === one));
      const isResumed = asked.gaveUp !== undefined;
      if (!isResumed) refuseRecovery(asked);
      refuseOtherPrimary(viewOf(asked), asked.node);
      const steps = recovery.steps(asked, lost);
      return [
        // An interrupted recovery has passed these, and the survivor's new log can no longer be compared.
        ...(isResumed ? [] : [...steps.filter(isCheck), ...compareSteps(recovery, asked, there)]),
        ...turnOffSteps(asked, there),
        ...steps.filter((step) => !isCheck(step)),
        aloneStep(asked.node, lost),
        ...deleteSteps(there),
      ];
    },
  });

/** The other nodes that vote, or have a copy without a vote. */
function lostMembers(asked: NodeActionRequest): readonly string[] {
  if (asked.gaveUp !== undefined) return asked.gaveUp;
  const members = viewOf(asked).databases.flatMap((database) =>
    hasVotes(database)
      ? quorumOf(database).members
      : database.replicas.flatMap(({ node, kind }) => (kind === 'none' ? [] : node)),
  );
  return [...new Set(members)].filter((node) => node !== asked.node).toSorted(compareNames);
}

function compareSteps(recovery: Recovery, asked: NodeActionRequest, nodes: readonly string[]): readonly Step[] {
  const { node: keeper } = asked;
  const changesOf = (database: DatabaseView, node: string): readonly Change[] => {
    if (recovery.madeAgain.includes(database.id)) return [];
    return hasVotes(database) || recovery.byFiles.includes(database.id)
      ? [{ does: 'replace', database, source: node, keeper }]
      : [{ does: 'erase', database, node }];
  };
  const guarded = {
    changes: viewOf(asked).databases.flatMap((database) => nodes.flatMap((node) => changesOf(database, node))),
    copies: recovery.copies(asked),
    consent: consentTo(recoverQuorumId, asked),
    instead: 'Start the other nodes if they can still run, or recover with the one that has the newest copy.',
  };
  return guardSteps('compare', guarded, `Check that ${keeper} has every write`);
}

const turnOffSteps = ({ found }: NodeActionRequest, lost: readonly string[]): readonly Step[] =>
  found.nodes
    .filter(({ node, state }) => lost.includes(node) && (state === 'running' || state === 'paused'))
    .map(({ node }) => ({
      kind: 'node',
      id: `kill:${node}`,
      title: `Turn off ${node}`,
      timeout: 60_000,
      node,
      action: 'kill',
      addresses: [],
    }));

function deleteSteps(nodes: readonly string[]): readonly Step[] {
  if (nodes.length === 0) return [];
  const title = `Delete ${listed(nodes)}, so that ${plural(nodes.length, 'it', 'they')} cannot come back`;
  return [{ kind: 'remove-nodes', id: 'lost', title, timeout: 60_000, nodes }];
}

/** @throws LabError 'input/invalid' if there is a majority, or this node cannot recover it */
export function refuseRecovery({ found, view, node }: NodeActionRequest): void {
  if (found.nodes.find((one) => one.node === node)?.state !== 'running')
    throw refusal(`${node} is not running.`, 'Choose a running node.');
  const running = found.nodes.filter(({ state }) => state === 'running').length;
  const voted = view?.databases.filter(hasVotes) ?? [];
  for (const database of voted) {
    // A voter with a full disk, or one that waits or lags, can be repaired with its data.
    const repaired = withoutImpairments(database, ['cannot-write', 'blocked', 'behind']);
    const { state, answering, voters, needed } = quorumOf(repaired);
    if (state !== 'quorum' && state !== 'no-leader') continue;
    const count = `${answering} of ${voters} voters respond, ${needed} are needed`;
    const practice = 'To practise this, kill voters until there is none.';
    const [why] = quorumOf(database).state === 'lost' ? quorumOf(database).impaired : [];
    throw refusal(`There is still a majority (${count}).`, why === undefined ? practice : `Repair that first: ${why}.`);
  }
  if (voted.every((one) => quorumOf(one).state !== 'lost') && running * 2 > found.nodes.length)
    throw refusal('It is not known yet whether there is a majority.', 'Wait for the response of the nodes.');
  for (const database of view?.databases ?? []) {
    const own = replicaOn(database, node);
    if (own?.kind === 'spare' || own?.kind === 'none' || own?.foreign === true)
      throw refusal(`${node} has no copy of the database.`, 'Choose a running voter or stand-by.');
  }
}

/** It takes writes without the quorum, so no comparison would last. */
function refuseOtherPrimary({ databases }: LabView, node: string): void {
  for (const database of databases.filter((one) => !hasVotes(one))) {
    const primary = tallyOf(database).leaders.find((one) => one !== node);
    if (primary !== undefined)
      throw refusal(`${primary} is still ${copyWords(database).theActive} of ${database.short}.`, `Choose ${primary}.`);
  }
}

const refusal = (message: string, fix: string) => new LabError('input/invalid', message, { field: 'node', fix });

function aloneStep(node: string, lost: readonly string[]): Step {
  const missingIn = (database: DatabaseView): string | null => {
    const { state, members, leaders } = quorumOf(database);
    if (!hasVotes(database)) return leaders.includes(node) ? null : `${node} does not lead ${database.short} yet`;
    const counted = members.filter((one) => lost.includes(one));
    if (counted.length > 0) return `${database.short} still counts ${listed(counted)}`;
    return state === 'quorum' ? null : `${database.short} has no quorum yet`;
  };
  return {
    kind: 'wait',
    id: 'alone',
    title: `Wait until ${node} works without the others`,
    node,
    timeout: 120_000,
    unmet: ({ databases }) => databases.map(missingIn).find((missing) => missing !== null) ?? null,
    script: [],
  };
}
