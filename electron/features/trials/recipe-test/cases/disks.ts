import { listSubjects } from '../../../../../shared/model/warning.ts';
import { diskFaultsKey, formatDiskFaultTitle, type DiskFault } from '../../../../../shared/model/disk.ts';
import type { RecipeInfo } from '../../../../../shared/model/recipe.ts';
import { buildCheck, type RecipeTestCase, type CaseContext } from '../case.ts';
import { getLabSizeAndSettings } from '../../scripted/lab-shape.ts';
import { followAdvice } from '../troubles/follow-advice.ts';
import { SimulatedUser } from '../../scripted/simulated-user.ts';
import { toWriteLoss, type CanaryClient, type WriteLoss } from '../../scripted/canary-client.ts';
import { prepareLabWithWrite } from '../writing/faults.ts';
import { describeLostWriteCount } from '../writing/judge-fault.ts';

/**
 * The faults that last until they are healed (`is: 'bad'`), by the name of their case. The other kinds happen once:
 * `wipe` erases the disk, and `power` kills the node and drops what it had not synced.
 */
const persistentFaults: Readonly<Record<string, DiskFault>> = {
  slow: { is: 'bad', slowMs: 300 },
  full: { is: 'bad', full: true },
  errors: { is: 'bad', errors: true },
};

/**
 * Returns a recipe-test case for each disk fault that the recipe supports. Each injects the fault on a follower,
 * applies the suggested repair, and checks that no write is lost.
 */
export function listDiskCases({ disk, canResize }: RecipeInfo): readonly RecipeTestCase[] {
  const buildCase = (name: string, fault: DiskFault): RecipeTestCase => ({
    id: `operations/disk-${name}`,
    title: formatDiskFaultTitle(fault, 'one node'),
    run: (context) => testDiskFault(context, fault),
  });
  const powerCutCase = { id: 'operations/power', title: 'Cut the power of a node, and start it', run: testPowerCut };
  // A recipe declares that its disk `can fail`, which allows all faults, or only that it `can be wiped`.
  const supportsDiskFaults = disk === 'can fail';
  // The repair after a wipe may replace the node, so the lab must be able to remove and add nodes.
  const supportsWipe = disk !== undefined && canResize;
  return [
    ...(supportsDiskFaults
      ? [...Object.entries(persistentFaults).map(([name, fault]) => buildCase(name, fault)), powerCutCase]
      : []),
    ...(supportsWipe ? [buildCase('wipe', { is: 'wipe' })] : []),
  ];
}

/**
 * Prepares a healthy lab, and injects the fault on a follower, or on any member but the leader if there is no follower.
 * Every fault except a wipe needs a lab that was deployed with disk faults enabled.
 */
async function breakFollowerDisk(
  context: CaseContext,
  fault: DiskFault,
): Promise<{ readonly client: CanaryClient; readonly node: string }> {
  const defaultLabOptions = getLabSizeAndSettings(context.recipe);
  const client = await prepareLabWithWrite(
    context,
    fault.is === 'wipe'
      ? defaultLabOptions
      : { ...defaultLabOptions, settings: { ...defaultLabOptions.settings, [diskFaultsKey]: true } },
  );
  const { lab, roles } = client;
  const node = roles.followers[0] ?? lab.clientNodes.find((one) => one !== roles.leader) ?? '';
  context.reportProgress(formatDiskFaultTitle(fault, node));
  await lab.performRun((backend) => backend.call('disk.break', { lab: lab.name, nodes: [node], fault }));
  return { client, node };
}

/**
 * Checks that writes continue during a disk fault on a follower, that a warning names the node, and that the repair
 * works.
 */
async function testDiskFault(context: CaseContext, fault: DiskFault): Promise<void> {
  const { reportCheck, labFixture } = context;
  const { client, node } = await breakFollowerDisk(context, fault);
  const { lab } = client;
  // The number of the write, or null if it failed.
  const writeDuringFault = await client.write(lab.clientNodes.filter((one) => one !== node));
  // A check consists of its subject, the expected outcome, and what happened instead, which is null if it passed.
  reportCheck(
    buildCheck(
      'write meanwhile',
      'it works',
      writeDuringFault === null ? 'no write works' : null,
      client.lastFailureOutput,
    ),
  );
  const isNamedInWarning = () => lab.view.warnings.some((warning) => listSubjects(warning).includes(node));
  // After a wipe, a product can resynchronise its data by itself, so that no warning appears.
  const hasHealedItself = () =>
    fault.is === 'wipe' && lab.isHeadlineStable && labFixture.describeDegradation(lab) === null;
  const isReportedOrHealed = await lab.waitUntil(
    labFixture.recoveryTimeoutMs,
    () => (isNamedInWarning() && lab.isHeadlineStable) || hasHealedItself(),
  );
  reportCheck(
    buildCheck(
      'law 4: look at the lab',
      `a warning names ${node}, unless it works again`,
      isReportedOrHealed ? null : 'none does',
    ),
  );
  await repairAndCheck(context, client, writeDuringFault === null ? [] : [writeDuringFault]);
  if (fault.is === 'wipe') await labFixture.destroyLab();
}

/** Cuts a follower's power, and checks that the suggested repair brings it back with all writes. */
async function testPowerCut(context: CaseContext): Promise<void> {
  const { client } = await breakFollowerDisk(context, { is: 'power' });
  await client.lab.waitUntil(client.timeoutMs, () => client.lab.isHeadlineStable);
  await repairAndCheck(context, client, []);
}

/** Follows the advice of the lab's warnings as a user would, and then checks that all acknowledged writes exist. */
async function repairAndCheck(
  context: CaseContext,
  client: CanaryClient,
  writesDuringFault: readonly number[],
): Promise<void> {
  const user = await SimulatedUser.create(client.lab);
  const repairCheck = await followAdvice(context, user, client, /* wasRepairedByHand */ false);
  context.reportCheck(repairCheck);
  if (repairCheck.result === 'failed') return;
  // `client.write` has returned the numbers of these writes. Add them to those that the client must find.
  for (const write of writesDuringFault) client.expectedWrites.add(write);
  const lostCount = await client.countAndForgetLostWrites();
  let failure: string | WriteLoss | null = null;
  if (lostCount === null) failure = 'no node can list the writes';
  else if (lostCount !== 0) failure = toWriteLoss(describeLostWriteCount(lostCount));
  context.reportCheck(
    buildCheck('law 1: list', 'all acknowledged writes are there', failure, client.lastFailureOutput),
  );
}
