import { LabError } from '../../../../../shared/errors.ts';
import { buildCheck, type RecipeTestCase, type CaseContext } from '../case.ts';
import { getLabShape } from '../../scripted/lab-shape.ts';
import type { CanaryClient } from '../../scripted/canary-client.ts';
import { prepareLabWithWrite } from '../writing/faults.ts';
import { describeLostWriteCount } from '../writing/judge-fault.ts';
import type { LabView } from '../../../../../shared/model/lab.ts';
import { getIdleHeadline } from '../../checks/prediction.ts';
import type { TestedLab } from '../../scripted/tested-lab.ts';
import { SimulatedUser } from '../../scripted/simulated-user.ts';

/** The recipe-test cases for operations on a whole lab: restart, snapshot and destroy. */
export const wholeLabCases: readonly RecipeTestCase[] = [
  { id: 'lab/restart', title: 'Stop and start all nodes', run: tryRestart },
  { id: 'lab/snapshot', title: 'Restore a snapshot', run: trySnapshot },
  { id: 'lab/destroy', title: 'Destroy the lab', run: tryDestroy },
];

/**
 * Checks that a lab is healthy and accepts writes after a start. Lost writes only earn a warning, because a product may
 * keep its data in memory by design.
 * @returns whether the lab works
 */
async function checkStart({ labFixture, report }: CaseContext, client: CanaryClient, what: string): Promise<boolean> {
  client.lastFailure = [];
  const failure = (await labFixture.awaitRecovery()) ?? (await describeWriteFailure(client));
  report(buildCheck(what, 'the lab is healthy, and writes work', failure, client.lastFailure));
  if (failure !== null) return false;
  const lost = await client.countLostRows();
  const check = buildCheck(
    'list',
    'the earlier writes are there',
    lost === null ? 'it fails' : null,
    client.lastFailure,
  );
  if (lost === null || lost === 0) report(check);
  else report({ ...check, happened: describeLostWriteCount(lost), result: 'warning' });
  return true;
}

async function describeWriteFailure(client: CanaryClient): Promise<string | null> {
  if ((await client.runUntilSuccess('prepare')) === null) return 'canary.prepare fails';
  return (await client.write()) === null ? 'no write works' : null;
}

async function tryRestart(context: CaseContext): Promise<void> {
  const client = await prepareLabWithWrite(context, getLabShape(context.recipe));
  context.note('stopping and starting all nodes');
  await client.lab.actOnAll('stop');
  await client.lab.actOnAll('start');
  await repairQuorum(context, client);
  await checkStart(context, client, 'stop and start all nodes');
}

/**
 * Follows the quorum repair if one is offered, since some products need manual recovery after all their servers were
 * stopped.
 */
async function repairQuorum({ labFixture, note }: CaseContext, { lab }: CanaryClient): Promise<void> {
  const user = await SimulatedUser.create(lab);
  const action = user.recipe.actions.find(({ repairs }) => repairs === 'quorum')?.id;
  if (action === undefined) return;
  // Only a remedy without a caution for the user is followed.
  const findOfferedRemedy = () =>
    user.offeredRemedies.find((one) => one.do === 'action' && one.action === action && !('caution' in one));
  await lab.waitUntil(
    labFixture.recoveryTimeoutMs * lab.timeoutFactor,
    () => lab.isSteady && (lab.verdict.healthy || findOfferedRemedy() !== undefined),
  );
  const remedy = findOfferedRemedy();
  if (remedy === undefined) return;
  note(`do ${action}`);
  await user.applyRemedy(remedy);
}

/**
 * Watches a lab for an *alarm*: a change of the headline's colour (`mark`), or a new warning.
 * @returns a function that stops watching, and returns the text of the first alarm or null
 */
function watchAlarms({ client, name, verdict, view }: TestedLab): () => string | null {
  let alarm: string | null = null;
  const onView = (currentView: LabView) => {
    const { text, mark } = getIdleHeadline(currentView);
    if (mark !== verdict.mark) alarm ??= `"${text}"`;
    const newWarning = currentView.warnings.find(({ code }) => view.warnings.every((old) => old.code !== code));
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
async function trySnapshot(context: CaseContext): Promise<void> {
  const { recipe, report, note } = context;
  const client = await prepareLabWithWrite(context, getLabShape(recipe));
  const { lab } = client;
  const snapshot = { lab: lab.name, name: 'test' };
  note('taking a snapshot');
  const endWatch = watchAlarms(lab);
  try {
    await lab.perform((backend) => backend.call('snapshot.take', { ...snapshot, force: true }));
    await lab.waitUntil(client.timeoutMs, () => lab.view.saving === undefined);
  } catch (error) {
    endWatch();
    if (!(error instanceof LabError) || error.code !== 'engine/refused') throw error;
    // The engine cannot take snapshots, e.g. because it cannot pause nodes. That says nothing about the recipe.
    report({ what: 'take a snapshot', claimed: 'it is taken', happened: error.message, result: 'warning' });
    return;
  }
  const noAlarmCheck = buildCheck('law 6: take a snapshot', 'it raises no alarm', endWatch());
  // Only warn, because the snapshot's pause can really harm a product, and the alarm is then correct.
  report(noAlarmCheck.result === 'failed' ? { ...noAlarmCheck, result: 'warning' } : noAlarmCheck);
  const laterWrite = await client.write();
  if (laterWrite === null)
    return report(buildCheck('take a snapshot', 'writes go on', 'no write works', client.lastFailure));
  note('restoring the snapshot');
  await lab.perform((backend) => backend.call('snapshot.restore', snapshot));
  if (!(await checkStart(context, client, 'restore a snapshot'))) return;
  const hasLaterWrite = (await client.findNodesWithWrite(laterWrite, lab.usableNodes)).length > 0;
  report(buildCheck('has', 'a write after the snapshot is gone', hasLaterWrite ? 'it is still there' : null));
}

async function tryDestroy({ recipe, labFixture, report }: CaseContext): Promise<void> {
  await labFixture.getHealthyLab(getLabShape(recipe));
  // This throws if any resource remains.
  await labFixture.discard();
  report(buildCheck('destroy', 'no node, network or snapshot is left', null));
}
