import { diskFaultsKey, diskTitle, type DiskFault } from '../../../../../shared/model/disk.ts';
import type { RecipeInfo } from '../../../../../shared/model/recipe.ts';
import { checkOf, type Case, type Trying } from '../case.ts';
import { shapeOf } from '../../scripted/shape.ts';
import { followAdvice } from '../troubles/follow-advice.ts';
import { User } from '../../scripted/user.ts';
import type { CanaryClient } from '../../scripted/canary-client.ts';
import { writtenLab } from '../writing/faults.ts';
import { lostWords } from '../writing/judge.ts';

const lasting: Readonly<Record<string, DiskFault>> = {
  slow: { is: 'bad', slowMs: 300 },
  full: { is: 'bad', full: true },
  errors: { is: 'bad', errors: true },
};

/** The faults of disks that a recipe has. */
export function diskCases({ disk, canResize }: RecipeInfo): readonly Case[] {
  const of = (name: string, fault: DiskFault): Case => ({
    id: `operations/disk-${name}`,
    title: diskTitle(fault, 'one node'),
    run: (trying) => tryFault(trying, fault),
  });
  const power = { id: 'operations/power', title: 'Cut the power of a node, and start it', run: tryPower };
  return [
    ...(disk === 'can fail' ? [...Object.entries(lasting).map(([name, fault]) => of(name, fault)), power] : []),
    ...(disk !== undefined && canResize ? [of('wipe', { is: 'wipe' })] : []),
  ];
}

async function brokenLab(
  trying: Trying,
  fault: DiskFault,
): Promise<{ readonly client: CanaryClient; readonly node: string }> {
  const usual = shapeOf(trying.recipe);
  const client = await writtenLab(
    trying,
    fault.is === 'wipe' ? usual : { ...usual, settings: { ...usual.settings, [diskFaultsKey]: true } },
  );
  const { lab, roles } = client;
  const node = roles.followers[0] ?? lab.members.find((one) => one !== roles.leader) ?? '';
  trying.note(diskTitle(fault, node));
  await lab.perform((backend) => backend.call('disk.break', { lab: lab.name, nodes: [node], fault }));
  return { client, node };
}

/** Writes go on, since the fault is not on the leader. */
async function tryFault(trying: Trying, fault: DiskFault): Promise<void> {
  const { report, bench } = trying;
  const { client, node } = await brokenLab(trying, fault);
  const { lab } = client;
  const meanwhile = await client.write(lab.members.filter((one) => one !== node));
  report(checkOf('write meanwhile', 'it works', meanwhile === null ? 'no write works' : null, client.lastFailure));
  const isNamed = () => lab.view.warnings.some((warning) => warning.node === node || warning.message.includes(node));
  // A product can copy its data again by itself.
  const mayHeal = () => fault.is === 'wipe' && lab.isSteady && bench.missing(lab) === null;
  const isShown = await lab.until(bench.recovery, () => (isNamed() && lab.isSteady) || mayHeal());
  report(
    checkOf('law 4: look at the lab', `a warning names ${node}, unless it works again`, isShown ? null : 'none does'),
  );
  await repairAndCheck(trying, client, meanwhile === null ? [] : [meanwhile]);
  if (fault.is === 'wipe') await bench.discard();
}

async function tryPower(trying: Trying): Promise<void> {
  const { client } = await brokenLab(trying, { is: 'power' });
  await client.lab.until(client.timeout, () => client.lab.isSteady);
  await repairAndCheck(trying, client, []);
}

async function repairAndCheck(trying: Trying, client: CanaryClient, meanwhile: readonly number[]): Promise<void> {
  const repaired = await followAdvice(trying, await User.of(client.lab), client, false);
  trying.report(repaired);
  if (repaired.result === 'failed') return;
  for (const n of meanwhile) client.rows.add(n);
  const lost = await client.lostRows();
  const wrong = lost === null ? 'no node can list the writes' : lost === 0 ? null : lostWords(lost);
  trying.report(checkOf('law 1: list', 'all acknowledged writes are there', wrong, client.lastFailure));
}
