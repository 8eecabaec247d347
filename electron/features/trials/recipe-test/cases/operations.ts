import { LabError, toWireError } from '../../../../../shared/errors.ts';
import { formatDataCounts } from '../../../../../shared/model/data.ts';
import { recoverQuorumId, upgradeId } from '../../../../../shared/model/recipe.ts';
import { uploadLimits } from '../../../../../shared/model/upload.ts';
import { saveLabData, withCheckedFiles } from '../../../../../shared/rpc/transfer-data.ts';
import { formatList } from '../../../../../shared/text/sentences.ts';
import { formatNodeVersions } from '../../../../../shared/text/node-versions.ts';
import type { Recipe } from '../../../../core/recipes/recipe.ts';
import { buildCheck, type RecipeTestCase, type CaseContext } from '../case.ts';
import { getLabSizeAndSettings } from '../../scripted/lab-shape.ts';
import type { TestedLab } from '../../scripted/tested-lab.ts';
import type { CanaryClient } from '../../scripted/canary-client.ts';
import { checkLabAfterChange } from '../writing/check-change.ts';
import { prepareLabWithWrite } from '../writing/faults.ts';
import { writeDuringChange } from '../../scripted/concurrent-writes.ts';
import { listDiskCases } from './disks.ts';
import { getTally } from '../../../../../shared/verdict/quorum.ts';
import { findReplica } from '../../../../core/recipes/manual-promotion.ts';
import { describeNodesMissingWrite } from '../writing/judge-fault.ts';

/**
 * Returns the recipe-test cases for the operations that the recipe offers: replacing a node, recovering from quorum
 * loss, upgrading, saving and loading data, and disk faults. Each case reports its results as checks, built by
 * `buildCheck(what was done, expected outcome, failure or null)`.
 */
export function operationCases({
  info,
  data,
  versions,
}: Pick<Recipe, 'info' | 'data' | 'versions'>): readonly RecipeTestCase[] {
  const isCluster = info.defaultNodes > 1;
  const canRecoverQuorum = isCluster && info.actions.some(({ id }) => id === recoverQuorumId);
  const caseIfOffered = (
    isOffered: boolean,
    name: string,
    title: string,
    run: RecipeTestCase['run'],
  ): readonly RecipeTestCase[] => (isOffered ? [{ id: `operations/${name}`, title, run }] : []);
  return [
    ...caseIfOffered(info.canResize && isCluster, 'replace', 'Replace a dead node', testReplacement),
    ...caseIfOffered(canRecoverQuorum, 'recover-quorum', 'Lose all nodes but one for good', (caseContext) =>
      testQuorumRecovery(caseContext, 'current'),
    ),
    ...caseIfOffered(canRecoverQuorum, 'recover-restarted', 'The same, after that one was killed, too', (caseContext) =>
      testQuorumRecovery(caseContext, 'restarted'),
    ),
    ...caseIfOffered(
      canRecoverQuorum,
      'recover-stale',
      'The same, if that one lacks a write',
      testStaleRecoveryIsRefused,
    ),
    ...caseIfOffered(versions !== undefined, 'upgrade', 'Upgrade all nodes', testUpgrade),
    ...caseIfOffered(data !== undefined, 'data', 'Save the data, and load it again', testSaveAndLoad),
    ...(isCluster ? listDiskCases(info) : []),
  ];
}

const replaceMember = (lab: TestedLab, node: string) =>
  lab.performRun((backend) => backend.call('member.replace', { lab: lab.name, node }));

/** Kills nodes, and removes the kill from the lab's recorded faults, so that no later repair starts them again. */
async function killPermanently({ lab, timeoutMs }: CanaryClient, nodes: readonly string[]): Promise<void> {
  await lab.actOnNodes('kill', nodes);
  lab.forgetFaults();
  await lab.waitUntil(timeoutMs, () => lab.isHeadlineStable);
}

/**
 * Awaits `work`.
 * @returns the error with which Quorate refused it, or null if the work was done
 * @throws any other error
 */
async function catchRefusal(work: Promise<unknown>): Promise<LabError | null> {
  try {
    await work;
    return null;
  } catch (error) {
    if (error instanceof LabError && error.code === 'input/invalid') return error;
    throw error;
  }
}

/**
 * Awaits `work`, and returns whether the guard refused it because it would lose data.
 * @throws any other error, including a refusal for another reason
 */
async function isRefusedByGuard(work: Promise<unknown>): Promise<boolean> {
  const refusal = await catchRefusal(work);
  if (refusal !== null && refusal.reason !== 'loses-data') throw refusal;
  return refusal !== null;
}

/** Kills a follower, replaces it, and checks that the lab is healthy with all its writes. */
async function testReplacement(caseContext: CaseContext): Promise<void> {
  const canary = await prepareLabWithWrite(caseContext, getLabSizeAndSettings(caseContext.recipe));
  const { lab, roles } = canary;
  // There is no follower if only one node has a replica, and the others share it. The case then takes a member other
  // than the leader.
  const node = roles.followers.at(-1) ?? lab.clientNodes.findLast((member) => member !== roles.leader) ?? '';
  caseContext.reportProgress(`kill ${node}, and replace it`);
  await killPermanently(canary, [node]);
  // The killed node may have led another database, so wait until all have a quorum again.
  await lab.waitUntil(canary.timeoutMs, () =>
    lab.view.databases.every((database) => getTally(database).state === 'quorum'),
  );
  // The guard may refuse because a dead node's replica cannot always be compared. Force the replacement then.
  if (await isRefusedByGuard(replaceMember(lab, node)))
    await lab.performRun((backend) => backend.call('member.replace', { lab: lab.name, node, force: true }));
  await checkLabAfterChange(caseContext, canary, `kill ${node}, and replace it`);
}

/**
 * Kills all nodes but one, recovers the quorum on that survivor, and replaces the others. If the guard refuses the
 * recovery, it is repeated with force.
 */
async function testQuorumRecovery(caseContext: CaseContext, survivorState: 'current' | 'restarted'): Promise<void> {
  const { reportCheck, reportProgress } = caseContext;
  const canary = await prepareLabWithWrite(caseContext, getLabSizeAndSettings(caseContext.recipe));
  const { lab } = canary;
  const lastWriteNumber = Math.max(...canary.expectedWrites);
  const { survivor, lostNodes } = await loseQuorum(caseContext, canary, survivorState);
  const needsForce = await isRefusedByGuard(recoverQuorum(lab, survivor, { force: false }));
  if (needsForce) await recoverQuorum(lab, survivor, { force: true });
  reportProgress(`replace ${formatList(lostNodes)}`);
  for (const node of lostNodes) await replaceMember(lab, node);
  await checkLabAfterChange(
    caseContext,
    canary,
    `recover with ${survivor}${needsForce ? ' by force' : ''}, and replace ${formatList(lostNodes)}`,
  );
  // Check each replica, because a client that lists the writes may only query the survivor.
  const nodesMissingWrite = await canary.findNodesMissingWrite(lastWriteNumber);
  reportCheck(
    buildCheck(
      'has', // The name of the canary's script that looks for a write on one node.
      'the new copies have the last write from before',
      nodesMissingWrite.length === 0 ? null : describeNodesMissingWrite(nodesMissingWrite),
    ),
  );
}

/** Checks that the guard refuses to recover the quorum on a survivor that lacks an acknowledged write. */
async function testStaleRecoveryIsRefused(caseContext: CaseContext): Promise<void> {
  const canary = await prepareLabWithWrite(caseContext, getLabSizeAndSettings(caseContext.recipe));
  const { survivor } = await loseQuorum(caseContext, canary, 'stale');
  const isRefused = await isRefusedByGuard(recoverQuorum(canary.lab, survivor, { force: false }));
  caseContext.reportCheck(
    buildCheck(
      `law 1: recover with ${survivor}, which lacks a write`,
      'it is refused',
      isRefused ? null : 'it was done',
    ),
  );
  return caseContext.labFixture.destroyLab();
}

/**
 * Kills all members but one follower, the survivor, and waits until the headline shows the outage.
 * @param survivorState
 * - `current`: it has all writes.
 * - `restarted`: it is killed too, and started again.
 * - `stale`: it is disconnected during a write, so it does not have that write.
 */
async function loseQuorum(
  { reportProgress }: CaseContext,
  canary: CanaryClient,
  survivorState: 'current' | 'restarted' | 'stale',
): Promise<{ readonly survivor: string; readonly lostNodes: readonly string[] }> {
  const { lab } = canary;
  const survivor = canary.roles.pickNode('follower');
  const lostNodes = lab.clientNodes.filter((node) => node !== survivor);
  const bringSurvivorBack = (action: 'start' | 'reconnect') =>
    lab.applyChange(() => lab.client.call('node.act', { lab: lab.name, node: survivor, action, force: true }));
  if (survivorState === 'stale') {
    await lab.actOnNodes('cut', [survivor]);
    if ((await canary.write(lostNodes)) === null)
      throw new LabError('command/failed', `No write works without ${survivor}.`);
  }
  reportProgress(`kill ${formatList(lostNodes)}, and recover with ${survivor}`);
  await killPermanently(canary, survivorState === 'restarted' ? [...lostNodes, survivor] : lostNodes);
  if (survivorState === 'restarted') {
    await bringSurvivorBack('start');
    const doesSurvivorRespond = () =>
      lab.view.databases.every((database) => findReplica(database, survivor)?.answers === true);
    await lab.waitUntil(canary.timeoutMs, doesSurvivorRespond);
  }
  if (survivorState === 'stale') await bringSurvivorBack('reconnect');
  // A leader continues for a moment without its majority, so wait until the outage is shown.
  await lab.waitUntil(canary.timeoutMs, () => lab.isHeadlineStable && !lab.headline.healthy);
  return { survivor, lostNodes };
}

const recoverQuorum = (lab: TestedLab, survivor: string, { force }: { readonly force: boolean }) =>
  lab.performRun((backend) =>
    backend.call('lab.action', { lab: lab.name, action: recoverQuorumId, node: survivor, settings: { force } }),
  );

/**
 * Deploys the previous version, upgrades each node (the leader last) while clients write, and checks that all nodes end
 * up with one version.
 */
async function testUpgrade(caseContext: CaseContext): Promise<void> {
  const defaultShape = getLabSizeAndSettings(caseContext.recipe);
  const canary = await prepareLabWithWrite(caseContext, {
    ...defaultShape,
    settings: { ...defaultShape.settings, version: 'previous' },
  });
  const { lab, roles } = canary;
  const nodesWithLeaderLast = lab.clientNodes.toSorted(
    (a, b) => Number(a === roles.leader) - Number(b === roles.leader),
  );
  // Every node is upgraded, so no node's client is excluded from writing.
  const noExcludedNode = '';
  const concurrentWrites = await writeDuringChange(canary, noExcludedNode, async () => {
    for (const node of nodesWithLeaderLast) {
      caseContext.reportProgress(`upgrade ${node}`);
      await lab.performRun((backend) => backend.call('lab.action', { lab: lab.name, action: upgradeId, node }));
    }
  });
  await checkLabAfterChange(caseContext, canary, `upgrade ${formatList(nodesWithLeaderLast)}`, concurrentWrites);
  const distinctVersions = [...new Set(lab.view.nodes.map(formatNodeVersions))];
  const hasOneKnownVersion = distinctVersions.length === 1 && distinctVersions[0] !== '';
  const failure = hasOneKnownVersion
    ? null
    : `they show ${distinctVersions.map((version) => version || 'none').join('; ')}`;
  caseContext.reportCheck(buildCheck('look at the nodes', 'all show one version', failure));
  await caseContext.labFixture.destroyLab();
}

/**
 * Saves the lab's data, and makes one later write. Invalid files must then be refused without any change, and loading
 * the saved file must bring back the saved data without the later write.
 */
async function testSaveAndLoad(caseContext: CaseContext): Promise<void> {
  const { reportCheck, reportProgress, labFixture } = caseContext;
  const canary = await prepareLabWithWrite(caseContext, getLabSizeAndSettings(caseContext.recipe));
  const { lab } = canary;
  const onCleanupError = (error: unknown) =>
    reportCheck(buildCheck('discard the temporary data', 'nothing is left', toWireError(error).message));
  const transferContext = { client: lab.client, onCleanupError };
  const save = async () => {
    const buffers: Buffer[] = [];
    const { has: counts } = await saveLabData(transferContext, lab.name, async (chunks) => {
      for await (const base64 of chunks) buffers.push(Buffer.from(base64, 'base64'));
    });
    return { counts, content: Buffer.concat(buffers) };
  };
  // Uploads a file in base64 chunks, and replaces the lab's data with it.
  const load = (content: Buffer) => {
    const { partBytes } = uploadLimits;
    function* read(): Generator<string> {
      for (let offset = 0; offset < content.length; offset += partBytes)
        yield content.toString('base64', offset, offset + partBytes);
    }
    // A plain file is one entry with an empty path.
    const sources = [{ name: 'saved', entries: [{ path: '', bytes: content.length, read }] }];
    return withCheckedFiles(transferContext, { lab: lab.name, add: false, sources }, (_preview, id) =>
      lab.performRun((backend) => backend.call('data.load', { id, ignoreErrors: false })),
    );
  };
  reportProgress('saving the data');
  const savedData = await save();
  const { content } = savedData;
  const laterWriteNumber = await canary.write();
  if (laterWriteNumber === null) throw new LabError('command/failed', 'No write works after the save.');
  const invalidFiles = {
    'half of the file': content.subarray(0, Math.floor(content.length / 2)),
    'a picture': Buffer.from('GIF89a\0\0\0\0'),
    'an empty file': Buffer.alloc(0),
  };
  for (const [what, file] of Object.entries(invalidFiles)) {
    reportProgress(`loading ${what}`);
    const refusal = await catchRefusal(load(file));
    const failure =
      refusal === null
        ? 'it was loaded'
        : await canary.describeLostWrites([...canary.expectedWrites, laterWriteNumber]);
    reportCheck(buildCheck(`law 1: load ${what}`, 'it is refused, and nothing changes', failure));
  }
  reportProgress('loading the data');
  await load(content);
  const [countsBefore, countsAfter] = [savedData.counts, (await save()).counts].map(formatDataCounts);
  const hasLaterWrite = (await canary.findNodesWithWrite(laterWriteNumber, lab.clientNodes)).length > 0;
  const countFailure = countsBefore === countsAfter ? null : `it had ${countsBefore}, and has ${countsAfter}`;
  const failure = hasLaterWrite ? 'a later write is still there' : countFailure;
  reportCheck(buildCheck('load the saved data', 'the lab has that, and no later write', failure));
  // A product may leave the rows of test clients out of its data file. So stop expecting them, and run the canary's
  // script `prepare` again, which sets up what its writes need.
  canary.expectedWrites.clear();
  await canary.runUntilSuccess('prepare');
  await checkLabAfterChange(caseContext, canary, 'write after the load');
  await labFixture.destroyLab();
}
