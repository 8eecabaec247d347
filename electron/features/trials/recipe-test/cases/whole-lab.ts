import { LabError } from '../../../../../shared/errors.ts';
import { buildCheck, type RecipeTestCase, type CaseContext } from '../case.ts';
import { getLabSizeAndSettings } from '../../scripted/lab-shape.ts';
import type { CanaryClient } from '../../scripted/canary-client.ts';
import { prepareLabWithWrite } from '../writing/faults.ts';
import { describeLostWriteCount } from '../writing/judge-fault.ts';
import type { LabView } from '../../../../../shared/model/lab.ts';
import { getIdleHeadline } from '../../checks/prediction.ts';
import type { TestedLab } from '../../scripted/tested-lab.ts';
import { SimulatedUser } from '../../scripted/simulated-user.ts';

/** The recipe-test cases for operations on a whole lab: restart, snapshot and destroy. */
export const wholeLabCases: readonly RecipeTestCase[] = [
  { id: 'lab/restart', title: 'Stop and start all nodes', run: testRestart },
  { id: 'lab/snapshot', title: 'Restore a snapshot', run: testSnapshot },
  { id: 'lab/destroy', title: 'Destroy the lab', run: testDestroy },
];

/**
 * Checks that a lab is healthy and accepts writes after a start. Lost writes only earn a warning, because a product may
 * keep its data in memory by design.
 * @returns whether the lab works
 */
async function checkLabAfterStart(
  { labFixture, reportCheck }: CaseContext,
  client: CanaryClient,
  checkName: string,
): Promise<boolean> {
  client.lastFailureOutput = [];
  const failure = (await labFixture.awaitRecovery()) ?? (await describeWriteFailure(client));
  reportCheck(buildCheck(checkName, 'the lab is healthy, and writes work', failure, client.lastFailureOutput));
  if (failure !== null) return false;
  const lostCount = await client.countAndForgetLostWrites();
  const hasCountFailed = lostCount === null;
  // The check is named after the canary's script `list`, which lists the rows.
  const earlierWritesCheck = buildCheck(
    'list',
    'the earlier writes are there',
    hasCountFailed ? 'it fails' : null,
    client.lastFailureOutput,
  );
  if (hasCountFailed || lostCount === 0) reportCheck(earlierWritesCheck);
  else reportCheck({ ...earlierWritesCheck, happened: describeLostWriteCount(lostCount), result: 'warning' });
  return true;
}

async function describeWriteFailure(client: CanaryClient): Promise<string | null> {
  if ((await client.runUntilSuccess('prepare')) === null) return 'canary.prepare fails';
  return (await client.write()) === null ? 'no write works' : null;
}

async function testRestart(context: CaseContext): Promise<void> {
  const client = await prepareLabWithWrite(context, getLabSizeAndSettings(context.recipe));
  context.reportProgress('stopping and starting all nodes');
  await client.lab.actOnAllNodes('stop');
  await client.lab.actOnAllNodes('start');
  await repairQuorum(context, client);
  await checkLabAfterStart(context, client, 'stop and start all nodes');
}

/**
 * Applies the remedy for a lost quorum if one is offered, since some products need manual recovery after all their
 * servers were stopped.
 */
async function repairQuorum({ labFixture, reportProgress }: CaseContext, { lab }: CanaryClient): Promise<void> {
  const user = await SimulatedUser.create(lab);
  const quorumActionId = user.recipe.actions.find(({ repairs }) => repairs === 'quorum')?.id;
  if (quorumActionId === undefined) return;
  // A remedy with a caution needs the user's judgement, so it is not applied.
  const findOfferedRemedy = () =>
    user.offeredRemedies.find((one) => one.do === 'action' && one.action === quorumActionId && !('caution' in one));
  await lab.waitUntil(
    labFixture.recoveryTimeoutMs * lab.timeoutFactor,
    () => lab.isHeadlineStable && (lab.headline.healthy || findOfferedRemedy() !== undefined),
  );
  const remedy = findOfferedRemedy();
  if (remedy === undefined) return;
  reportProgress(`do ${quorumActionId}`);
  await user.applyRemedy(remedy);
}

/**
 * Watches a lab for an *alarm*: a change of the headline's colour (`mark`), or a new warning.
 * @returns a function that stops watching, and returns the text of the first alarm or null
 */
function watchAlarms({ client, name, headline: initialHeadline, view: initialView }: TestedLab): () => string | null {
  let alarm: string | null = null;
  const onView = (currentView: LabView) => {
    const { text, mark } = getIdleHeadline(currentView);
    if (mark !== initialHeadline.mark) alarm ??= `"${text}"`;
    const newWarning = currentView.warnings.find(({ code }) =>
      initialView.warnings.every((earlierWarning) => earlierWarning.code !== code),
    );
    alarm ??= newWarning?.message ?? null;
  };
  // Errors are ignored here, because the subscription of `TestedLab` reports them.
  const unwatch = client.subscribe('lab', { lab: name }, onView, () => undefined);
  return () => {
    unwatch();
    return alarm;
  };
}

/**
 * Takes a snapshot, writes, and restores the snapshot. Checks that taking it raises no alarm, and that the restored lab
 * works and does not have the later write.
 */
async function testSnapshot(context: CaseContext): Promise<void> {
  const { recipe, reportCheck, reportProgress } = context;
  const client = await prepareLabWithWrite(context, getLabSizeAndSettings(recipe));
  const { lab } = client;
  const snapshot = { lab: lab.name, name: 'test' };
  reportProgress('taking a snapshot');
  const stopWatchingAlarms = watchAlarms(lab);
  try {
    await lab.performRun((backend) => backend.call('snapshot.take', { ...snapshot, force: true }));
    await lab.waitUntil(client.timeoutMs, () => lab.view.saving === undefined);
  } catch (error) {
    stopWatchingAlarms();
    if (!(error instanceof LabError) || error.code !== 'engine/refused') throw error;
    // The engine cannot take snapshots, e.g. because it cannot pause nodes. That says nothing about the recipe.
    reportCheck({ what: 'take a snapshot', claimed: 'it is taken', happened: error.message, result: 'warning' });
    return;
  }
  const noAlarmCheck = buildCheck('law 6: take a snapshot', 'it raises no alarm', stopWatchingAlarms());
  // Only warn, because the snapshot's pause can really harm a product, and the alarm is then correct.
  reportCheck(noAlarmCheck.result === 'failed' ? { ...noAlarmCheck, result: 'warning' } : noAlarmCheck);
  const laterWrite = await client.write();
  if (laterWrite === null)
    return reportCheck(buildCheck('take a snapshot', 'writes go on', 'no write works', client.lastFailureOutput));
  reportProgress('restoring the snapshot');
  await lab.performRun((backend) => backend.call('snapshot.restore', snapshot));
  if (!(await checkLabAfterStart(context, client, 'restore a snapshot'))) return;
  const hasLaterWrite = (await client.findNodesWithWrite(laterWrite, lab.usableNodes)).length > 0;
  // The check is named after the canary's script `has`, which looks for one write.
  reportCheck(buildCheck('has', 'a write after the snapshot is gone', hasLaterWrite ? 'it is still there' : null));
}

async function testDestroy({ recipe, labFixture, reportCheck }: CaseContext): Promise<void> {
  await labFixture.getHealthyLab(getLabSizeAndSettings(recipe));
  // This throws if any resource remains.
  await labFixture.destroyLab();
  reportCheck(buildCheck('destroy', 'no node, network or snapshot is left', null));
}
