import { LabError } from '../../../../shared/errors.ts';
import { checkOf, type Case, type Trying } from '../case.ts';
import { shapeOf } from '../lab/shape.ts';
import type { CanaryClient } from '../writing/canary-client.ts';
import { writtenLab } from '../writing/faults.ts';
import { lostWords } from '../writing/judge.ts';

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
  const client = await writtenLab(trying, shapeOf(trying.file));
  trying.note('stopping and starting all nodes');
  await client.lab.actOnAll('stop');
  await client.lab.actOnAll('start');
  await checkStart(trying, client, 'stop and start all nodes');
}

async function trySnapshot(trying: Trying): Promise<void> {
  const { file, report, note } = trying;
  const client = await writtenLab(trying, shapeOf(file));
  const { lab } = client;
  const snapshot = { lab: lab.name, name: 'test' };
  note('taking a snapshot');
  try {
    await lab.perform((backend) => backend.call('snapshot.take', { ...snapshot, force: true }));
  } catch (error) {
    if (!(error instanceof LabError) || error.code !== 'engine/refused') throw error;
    // E.g. an engine that cannot pause nodes. That says nothing about the recipe.
    report({ what: 'take a snapshot', claimed: 'it is taken', happened: error.message, result: 'warning' });
    return;
  }
  const later = await client.write();
  if (later === null) return report(checkOf('take a snapshot', 'writes go on', 'no write works', client.lastFailure));
  note('restoring the snapshot');
  await lab.perform((backend) => backend.call('snapshot.restore', snapshot));
  if (!(await checkStart(trying, client, 'restore a snapshot'))) return;
  const isKept = (await client.having(later, lab.usable)).length > 0;
  report(checkOf('has', 'a write after the snapshot is gone', isKept ? 'it is still there' : null));
}

async function tryDestroy({ file, bench, report }: Trying): Promise<void> {
  await bench.healthy(shapeOf(file));
  await bench.discard();
  report(checkOf('destroy', 'no node, network or snapshot is left', null));
}
