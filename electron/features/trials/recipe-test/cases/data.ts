import { LabError } from '../../../../../shared/errors.ts';
import { linkLimits } from '../../../../../shared/model/link.ts';
import { getTally } from '../../../../../shared/verdict/quorum.ts';
import { waitForAll } from '../../../../lib/wait-for-all.ts';
import {
  getActionEffect,
  getMainDatabase,
  type FileAction,
  type RecipeFile,
} from '../../../../core/recipe-folders/format/recipe-file.ts';
import { buildCheck, type FolderCase, type FolderCaseContext } from '../case.ts';
import { getLabSizeAndSettings, type LabShape } from '../../scripted/lab-shape.ts';
import { toWriteLoss, type CanaryClient, type WriteLoss } from '../../scripted/canary-client.ts';
import { prepareLabWithWrite } from '../writing/faults.ts';
import { writeDuringChange } from '../../scripted/concurrent-writes.ts';
import { buildHoldWritesCases } from './hold.ts';

/**
 * The longest time for which a follower stays stalled, by kind of database. The stall has to end, because a step may be
 * waiting for the follower.
 * It is longer for a database with a primary. In a switchover, the primary waits for its followers, and only loses
 * writes once that wait times out. In PostgreSQL, that takes a minute (`wal_sender_timeout`).
 */
const maxStallMs = { majority: 20_000, primary: 90_000 } as const;

/** A change that must either preserve all acknowledged writes, or be refused. */
interface RiskyChange {
  readonly description: string;
  /** Makes the change. @throws LabError if it is refused or fails */
  run(): Promise<unknown>;
  /** Set if the recipe declares that the change loses data. Lost writes are then a warning instead of a failure. */
  readonly mayLoseWrites?: boolean;
}

/**
 * Returns the recipe-test cases for data safety. Each *stalls* a follower: it delays the follower's replication, so
 * that the follower is missing acknowledged writes. It then runs an action, a removal or a failover, and checks that
 * none of those writes is lost. The failover is only tested if the recipe claims that its failover manager promotes the
 * most up-to-date replica (`choosesNewest`). A further case tests the scripts that block a primary's writes.
 */
export function dataCases(recipe: RecipeFile): readonly FolderCase[] {
  if (recipe.nodes.default === 1) return [];
  const { words: roleNames, leaderless: isLeaderless, promotedBy: failoverManager } = getMainDatabase(recipe);
  const whileStalled = `while one ${roleNames.follower} is stalled`;
  const actions = recipe.actions.map((action): FolderCase => ({
    id: `data/do-${action.id}`,
    title: `Do ${action.id} ${whileStalled}`,
    run: (context) => tryAction(context, action),
  }));
  const hasJoinSteps = recipe.join.length > 0;
  const canRemoveMembers = hasJoinSteps && recipe.nodes.max > recipe.nodes.min;
  const removableRoles = isLeaderless ? (['follower'] as const) : (['leader', 'follower'] as const);
  const removals = removableRoles.map((role): FolderCase => ({
    id: `data/remove-${role}`,
    title:
      role === 'leader'
        ? `Remove the ${roleNames.leader} ${whileStalled}`
        : `Remove a ${roleNames.follower} that is stalled`,
    run: (context) => tryRemoval(context, role),
  }));
  const failover = { id: 'data/failover', title: `Kill the ${roleNames.leader} ${whileStalled}`, run: tryFailover };
  return [
    ...buildHoldWritesCases(recipe),
    ...actions,
    ...(canRemoveMembers ? removals : []),
    ...(failoverManager?.choosesNewest === true ? [failover] : []),
  ];
}

/** Runs an action while a follower is stalled. If the guard refuses it, runs it again on a healthy lab. */
async function tryAction(context: FolderCaseContext, action: FileAction): Promise<void> {
  const { recipe, labFixture } = context;
  const labShape = getLabSizeAndSettings(recipe);
  const effectOnReplicas = getActionEffect(recipe, action);
  // The remaining effects promote a node or replace replicas. `unknown` means that the recipe does not say.
  const promotesOrReplaces = effectOnReplicas !== 'none' && effectOnReplicas !== 'unknown';
  const declaresDataLoss = action.loses !== null;
  const buildChange = ({ lab }: CanaryClient, node: string): RiskyChange => {
    const nodeField = action.on === 'node' ? { node } : {};
    return {
      description: `do ${action.id}${action.on === 'node' ? ` on ${node}` : ''}`,
      run: () =>
        lab.performRun((backend) =>
          backend.call('lab.action', { lab: lab.name, action: action.id, settings: {}, ...nodeField }),
        ),
      // A promotion or the replacement of a replica must never lose writes, whatever the recipe declares.
      mayLoseWrites: declaresDataLoss && !promotesOrReplaces,
    };
  };
  const stall = await stallFollower(context, labShape);
  if (stall === null) return;
  const wasRefused = await tryChange(context, stall, buildChange(stall.client, stall.node));
  // A change that has run leaves the lab unfit for the next case.
  if (!wasRefused) return labFixture.destroyLab();
  // The guard refused, so the action's steps have not run. Repeat the action without a stall, to check that its steps
  // preserve the writes that arrive meanwhile.
  const client = await prepareLabWithWrite(context, labShape);
  const node = client.roles.pickNode('follower');
  const noStall = { client, node, acknowledgedWrites: [], isStalled: false };
  const wasRefusedAgain = await tryChange(context, noStall, buildChange(client, node));
  if (!wasRefusedAgain) await labFixture.destroyLab();
}

/** Removes the leader or the stalled follower, from a lab that is large enough to lose a member. */
async function tryRemoval(context: FolderCaseContext, role: 'leader' | 'follower'): Promise<void> {
  const { recipe, labFixture } = context;
  const stall = await stallFollower(
    context,
    getLabSizeAndSettings(recipe, Math.max(recipe.nodes.default, recipe.nodes.min + 1)),
  );
  if (stall === null) return;
  const { lab, roles } = stall.client;
  const node = role === 'leader' ? roles.pickNode('leader') : stall.node;
  const run = () => lab.performRun((backend) => backend.call('member.remove', { lab: lab.name, node, force: false }));
  const wasRefused = await tryChange(context, stall, { description: `remove ${roles.formatNode(node)}`, run });
  if (!wasRefused) await labFixture.destroyLab();
}

/** Tests the recipe's claim `choosesNewest`: that its failover manager promotes the most up-to-date replica. */
async function tryFailover(context: FolderCaseContext): Promise<void> {
  const { recipe, labFixture, reportCheck, reportProgress } = context;
  const stall = await stallFollower(context, getLabSizeAndSettings(recipe));
  if (stall === null) return;
  const { client, node, acknowledgedWrites } = stall;
  const { lab, roles } = client;
  const leader = roles.pickNode('leader');
  const otherNodes = lab.usableNodes.filter((one) => one !== node && one !== leader);
  const isWriteOnAnotherFollower = async () =>
    (await client.findNodesWithWrite(acknowledgedWrites.at(-1) ?? 0, otherNodes)).length > 0;
  const what = `kill ${roles.formatNode(leader)} while ${node} is stalled`;
  if (!(await lab.waitUntil(client.timeoutMs, isWriteOnAnotherFollower)))
    reportCheck({
      what,
      claimed: 'the most recent replica is promoted',
      happened: 'no other follower has the writes',
      result: 'skipped',
    });
  else {
    reportProgress(what);
    await lab.actOnNodes('kill', [leader]);
    const failure =
      (await client.write()) === null ? 'no write works' : await describeLostWrites(client, acknowledgedWrites);
    reportCheck(buildCheck(what, 'the most recent replica is promoted', failure, client.lastFailureOutput));
  }
  await labFixture.destroyLab();
}

/** A lab that is ready for a risky change, normally with one stalled follower. */
interface PreparedLab {
  readonly client: CanaryClient;
  /** The follower that is stalled, or that would be in a repetition without a stall. */
  readonly node: string;
  /** The numbers of the writes that were acknowledged since the stall began. Empty without a stall. */
  readonly acknowledgedWrites: readonly number[];
  /** False if a refused change is repeated on a healthy lab. */
  readonly isStalled: boolean;
}

/**
 * Prepares a lab in which one follower is missing an acknowledged write. Its link is delayed, not cut: Quorate knows
 * what a cut means, but can only learn of a lag from the recipe's scripts.
 * @returns null if the engine does not support link faults
 * @throws LabError 'command/failed' if no write is acknowledged
 */
async function stallFollower(context: FolderCaseContext, labShape: LabShape): Promise<PreparedLab | null> {
  const client = await prepareLabWithWrite(context, labShape);
  const { lab, roles } = client;
  const node = roles.pickNode('follower');
  const otherNodes = lab.usableNodes.filter((one) => one !== node);
  const port = getMainDatabase(context.recipe).ports?.peers;
  const fault = { delayMs: linkLimits.delayMs, loss: 0, ...(port === undefined ? {} : { port }) };
  // In a leaderless database, the follower receives writes from all other nodes.
  const senders = roles.leader === null ? otherNodes : [roles.leader];
  const links = senders.map((from) => ({ ...fault, from, to: node }));
  context.reportProgress(`stalling ${node}`);
  try {
    await lab.injectLinkFaults({ links });
  } catch (error) {
    if (!(error instanceof LabError) || !['input/invalid', 'engine/refused'].includes(error.code)) throw error;
    context.reportCheck({
      what: `stall ${node}`,
      claimed: 'its link is delayed',
      happened: error.message,
      result: 'warning',
    });
    return null;
  }
  const writeNumber = await client.write(otherNodes);
  if (writeNumber !== null) return { client, node, acknowledgedWrites: [writeNumber], isStalled: true };
  throw new LabError('command/failed', `No write is acknowledged while ${node} is stalled.`, {
    detail: client.lastFailureOutput.join('\n'),
  });
}

/**
 * Makes a change while the other nodes write, and reports whether all acknowledged writes still exist.
 * @returns whether Quorate refused the change
 */
async function tryChange(
  context: FolderCaseContext,
  { client, node, acknowledgedWrites, isStalled }: PreparedLab,
  riskyChange: RiskyChange,
): Promise<boolean> {
  const { lab } = client;
  const what = `${riskyChange.description}${isStalled ? ` while ${node} is stalled` : ''}`;
  context.reportProgress(what);
  const changeState: ChangeState = {};
  const concurrentWrites = await writeDuringChange(client, node, () =>
    makeChangeAndEndStall(context, client, riskyChange, changeState),
  );
  await lab.waitUntil(client.timeoutMs, () => lab.isHeadlineStable);
  const lossDescription = await describeLostWrites(client, [
    ...client.expectedWrites,
    ...acknowledgedWrites,
    ...concurrentWrites,
  ]);
  // The guard refuses with an `input/*` error. Any other error comes from a step that ran.
  const wasRefused = changeState.failure?.code.startsWith('input/') === true;
  const outcomeIfRun = changeState.failure === undefined ? 'done' : 'it fails';
  const outcome = wasRefused ? 'refused' : outcomeIfRun;
  const details = [changeState.failure?.message ?? [], client.lastFailureOutput].flat();
  const check = buildCheck(what, 'no acknowledged write is lost', lossDescription, details);
  if (lossDescription === null) context.reportCheck({ ...check, happened: `${outcome}; all writes are kept` });
  else context.reportCheck(riskyChange.mayLoseWrites === true ? { ...check, result: 'warning' } : check);
  return wasRefused;
}

/** The progress of a risky change. `failure` is set if it was refused or has failed. */
interface ChangeState {
  failure?: LabError;
  isOver?: true;
}

/**
 * Makes a change, and records its result in `changeState`. The stall ends when the change is over, or after
 * `maxStallMs` if the change waits for the follower.
 */
async function makeChangeAndEndStall(
  { recipe }: FolderCaseContext,
  { lab }: CanaryClient,
  riskyChange: RiskyChange,
  changeState: ChangeState,
): Promise<void> {
  const makeChange = async () => {
    try {
      await riskyChange.run();
    } catch (error) {
      // A refusal or a failed step does not fail the test, because an action may not apply to the chosen node.
      if (!(error instanceof LabError) || !/^(?:input|command|step|source)\//.test(error.code)) throw error;
      changeState.failure = error;
    } finally {
      changeState.isOver = true;
    }
  };
  const endStall = async () => {
    await lab.waitUntil(
      maxStallMs[getMainDatabase(recipe).kind] * lab.timeoutFactor,
      () => changeState.isOver === true,
    );
    await lab.repair();
  };
  await waitForAll([makeChange(), endStall()]);
}

/**
 * Describes the acknowledged writes that are lost, or returns null. In a split brain, a write counts as preserved if
 * any side has it.
 * @param acknowledged the numbers of the writes
 */
async function describeLostWrites(
  client: CanaryClient,
  acknowledged: readonly number[],
): Promise<string | WriteLoss | null> {
  const { state, leaders } = getTally(client.roles.database);
  if (state !== 'split') return client.describeLostWrites(acknowledged);
  let lostCount = 0;
  for (const writeNumber of acknowledged)
    if ((await client.findNodesWithWrite(writeNumber, leaders)).length === 0) lostCount++;
  return lostCount === 0 ? null : toWriteLoss(`it has lost ${lostCount} of ${acknowledged.length} acknowledged writes`);
}
