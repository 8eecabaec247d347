import { LabError } from '../../../../../shared/errors.ts';
import { checkOf, type Case, type Trying } from '../case.ts';
import { shapeOf } from '../../scripted/shape.ts';
import type { CanaryClient } from '../../scripted/canary-client.ts';
import { writtenLab } from '../writing/faults.ts';
import { lostWords } from '../writing/judge.ts';
import type { LabView } from '../../../../../shared/model/lab.ts';
import { headlineOf } from '../../checks/prediction.ts';
import type { TestedLab } from '../../scripted/tested-lab.ts';
import { User } from '../../scripted/user.ts';

/** What users do with a whole lab. */
export const labCases: readonly Case[] = [
  { id: 'lab/restart', title: 'Stop and start all nodes', run: tryRestart },
  { id: 'lab/snapshot', title: 'Restore a snapshot', run: trySnapshot },
  { id: 'lab/destroy', title: 'Destroy the lab', run: tryDestroy },
];

/** @returns whether the lab works. Lost writes are only a warning: a product may keep its data in memory by design */
async function checkStart({ bench, report }: Trying, client: CanaryClient, what: string): Promise<boolean> {
  client.lastFailure = [];
  const wrong = (await bench.whyNotBack()) ?? (await whyNoWrite(client));
  report(checkOf(what, 'the lab is healthy, and writes work', wrong, client.lastFailure));
  if (wrong !== null) return false;
  const lost = await client.lostRows();
  const check = checkOf('list', 'the earlier writes are there', lost === null ? 'it fails' : null, client.lastFailure);
  report(lost === null || lost === 0 ? check : { ...check, happened: lostWords(lost), result: 'warning' });
  return true;
}

async function whyNoWrite(client: CanaryClient): Promise<string | null> {
  if ((await client.succeed('prepare')) === null) return 'canary.prepare fails';
  return (await client.write()) === null ? 'no write works' : null;
}

async function tryRestart(trying: Trying): Promise<void> {
  const client = await writtenLab(trying, shapeOf(trying.recipe));
  trying.note('stopping and starting all nodes');
  await client.lab.actOnAll('stop');
  await client.lab.actOnAll('start');
  await repairQuorum(trying, client);
  await checkStart(trying, client, 'stop and start all nodes');
}

/** Some products wait for a person after all their servers were stopped. */
async function repairQuorum({ bench, note }: Trying, { lab }: CanaryClient): Promise<void> {
  const user = await User.of(lab);
  const action = user.recipe.actions.find(({ repairs }) => repairs === 'quorum')?.id;
  if (action === undefined) return;
  const offered = () => user.offered.find((one) => one.do === 'action' && one.action === action && !('caution' in one));
  await lab.until(bench.recovery * lab.factor, () => lab.isSteady && (lab.verdict.healthy || offered() !== undefined));
  const remedy = offered();
  if (remedy === undefined) return;
  note(`do ${action}`);
  await user.follow(remedy);
}

/** Watches a lab. @returns a function that ends this, with the first alarm that the lab has raised; null if none */
function watchAlarms({ client, name, verdict, view }: TestedLab): () => string | null {
  let alarm: string | null = null;
  const see = (now: LabView) => {
    const { text, mark } = headlineOf(now);
    if (mark !== verdict.mark) alarm ??= `"${text}"`;
    alarm ??= now.warnings.find(({ code }) => view.warnings.every((old) => old.code !== code))?.message ?? null;
  };
  // The lab's own watch reports its end.
  const unwatch = client.subscribe('lab', { lab: name }, see, () => undefined);
  return () => {
    unwatch();
    return alarm;
  };
}

async function trySnapshot(trying: Trying): Promise<void> {
  const { recipe, report, note } = trying;
  const client = await writtenLab(trying, shapeOf(recipe));
  const { lab } = client;
  const snapshot = { lab: lab.name, name: 'test' };
  note('taking a snapshot');
  const endWatch = watchAlarms(lab);
  try {
    await lab.perform((backend) => backend.call('snapshot.take', { ...snapshot, force: true }));
    await lab.until(client.timeout, () => lab.view.saving === undefined);
  } catch (error) {
    endWatch();
    if (!(error instanceof LabError) || error.code !== 'engine/refused') throw error;
    // E.g. an engine that cannot pause nodes. That says nothing about the recipe.
    report({ what: 'take a snapshot', claimed: 'it is taken', happened: error.message, result: 'warning' });
    return;
  }
  const calm = checkOf('law 6: take a snapshot', 'it raises no alarm', endWatch());
  // A product can really be harmed by the pause.
  report(calm.result === 'failed' ? { ...calm, result: 'warning' } : calm);
  const later = await client.write();
  if (later === null) return report(checkOf('take a snapshot', 'writes go on', 'no write works', client.lastFailure));
  note('restoring the snapshot');
  await lab.perform((backend) => backend.call('snapshot.restore', snapshot));
  if (!(await checkStart(trying, client, 'restore a snapshot'))) return;
  const isKept = (await client.having(later, lab.usable)).length > 0;
  report(checkOf('has', 'a write after the snapshot is gone', isKept ? 'it is still there' : null));
}

async function tryDestroy({ recipe, bench, report }: Trying): Promise<void> {
  await bench.healthy(shapeOf(recipe));
  await bench.discard();
  report(checkOf('destroy', 'no node, network or snapshot is left', null));
}
