import { appendFileSync } from 'node:fs';
import type { Page } from '@playwright/test';
import type { WritingView } from '../../shared/model/writing.ts';
import { shuffleBySeed } from '../runner/sample.ts';
import { expect, freshName, test, useApp } from './app.ts';
import { inNode, objectsOf } from './docker.ts';
import { inspectableEnvironment, measureBackendMemory, measurePageMemory } from './heap.ts';
import { LabPage } from './lab-page.ts';
import { finished } from './runs.ts';
import { listBreaks, logViews, playStory } from './story.ts';

const minutes = Number(process.env['SOAK_MINUTES'] ?? 60);
const seed = process.env['SOAK_SEED'] ?? '1';
const app = useApp(inspectableEnvironment);
// A trace keeps a copy of every state of the pages.
test.use({ trace: 'off' });

const psql = 'psql -XAt "host=node-1,node-2,node-3 target_session_attrs=read-write" -v ON_ERROR_STOP=1';

/** Shell commands that see the rows of Keep writing without Quorate. `countStored` includes removed ones. */
const witnesses: Record<string, { prepare?: string; countStored?: string; listRows: string }> = {
  'ovn-raft': { listRows: 'ovn-nbctl --no-leader-only list DNS' },
  etcd: {
    countStored:
      'timeout 20 etcdctl watch --rev=1 --prefix quorate/ | grep -A1 ^PUT | grep ^quorate/ | sort -u | wc -l',
    listRows: 'etcdctl get --prefix --keys-only quorate/',
  },
  patroni: {
    prepare: `${psql} -c "CREATE TABLE quorate_canary (drill text, n int); CREATE TABLE seen (LIKE quorate_canary);
      CREATE FUNCTION see() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN INSERT INTO seen SELECT NEW.*; RETURN NEW; END';
      CREATE TRIGGER see AFTER INSERT ON quorate_canary FOR EACH ROW EXECUTE FUNCTION see()"`,
    countStored: `${psql} -c 'SELECT count(DISTINCT seen) FROM seen'`,
    listRows: `${psql} -c 'TABLE quorate_canary'`,
  },
};

async function openLab(page: Page, recipe: string) {
  const name = await app.deploy({ recipe, name: freshName('soak') });
  const sh = async (script = '') => (await inNode(name, 'node-1', 'bash', '-lc', script)).trim();
  await sh(witnesses[recipe]?.prepare);
  const lab = {
    name,
    recipe,
    page,
    sh,
    faults: 0,
    writing: null as WritingView | null,
    saveLog: logViews(app.client, name, `${recipe}.log`),
  };
  app.client.subscribe('writing', { lab: name }, (view) => (lab.writing = view));
  await app.open(page, `/lab/${name}`);
  await page.getByRole('switch', { name: 'Keep writing' }).click();
  await expect(new LabPage(page).strip).toContainText(/acknowledged\s*\d\d/, { timeout: 180_000 });
  return lab;
}

type SoakedLab = Awaited<ReturnType<typeof openLab>>;

async function expectTrueCounts(lab: SoakedLab): Promise<void> {
  const { name, recipe, sh } = lab;
  await app.client.call('writing.stop', { lab: name });
  await expect.poll(() => lab.writing?.state, { timeout: 120_000 }).toBe('ended');
  const { acknowledged = 0, failed = 0, lost } = lab.writing ?? {};
  const { countStored, listRows } = witnesses[recipe] ?? {};
  const stored = countStored === undefined ? null : Number(await sh(countStored));
  console.info(recipe, { faults: lab.faults, acknowledged, failed, lost, stored });
  // Only Patroni replicates asynchronously.
  expect
    .soft(lab.writing)
    .toMatchObject({ unchecked: 0, problem: null, lost: recipe === 'patroni' ? expect.any(Number) : 0 });
  expect.soft(await sh(listRows), `the rows of ${recipe}`).toBe('');
  if (stored === null) return;
  const kept = acknowledged - (lost ?? 0);
  expect.soft(stored, `the writes that ${recipe} has kept`).toBeGreaterThanOrEqual(kept);
  // A failed write can still be stored, and so can the last one of a client whose node is broken.
  expect.soft(stored, `the writes that ${recipe} has kept`).toBeLessThanOrEqual(kept + failed + lab.faults + 1);
}

async function measureMemory(labs: readonly SoakedLab[]): Promise<Record<string, number>> {
  const backend = await measureBackendMemory(app.log());
  const sample = { backendHeap: backend.heap, backendResident: backend.resident, pageHeaps: 0, pageNodes: 0 };
  for (const { page } of labs) {
    const { heap, nodes } = await measurePageMemory(page);
    sample.pageHeaps += heap;
    sample.pageNodes += nodes;
  }
  return sample;
}

function expectLevel(samples: readonly Record<string, number>[]): void {
  for (const key of Object.keys(samples[0] ?? {})) {
    const medians = [0, 1, 2, 3].map((quarter) => {
      const values = samples.slice((samples.length * quarter) / 4, (samples.length * (quarter + 1)) / 4);
      return values.map((sample) => sample[key] ?? NaN).toSorted((a, b) => a - b)[values.length >> 1] ?? NaN;
    });
    console.info(key, medians.map((value) => value.toFixed(1)).join(' '));
    expect.soft((medians[3] ?? NaN) / (medians[2] ?? NaN), `the growth of ${key}`).toBeLessThanOrEqual(1.1);
  }
}

test(
  'three labs are broken and repaired for a long time, with the app open on each',
  { tag: '@browser' },
  async ({ browser }) => {
    test.setTimeout((minutes + 20) * 60_000);
    const labs: SoakedLab[] = [];
    for (const recipe of Object.keys(witnesses)) labs.push(await openLab(await browser.newPage(), recipe));
    const stories = labs.flatMap((lab) =>
      listBreaks(lab.recipe).map((one) => ({ lab, one, title: `${lab.recipe}: ${one.name}` })),
    );
    const samples: Record<string, number>[] = [];
    const endsAt = Date.now() + minutes * 60_000;
    try {
      for (let round = 0; Date.now() < endsAt; round++)
        for (const { lab, one, title } of shuffleBySeed(stories, `${seed} ${round}`, (story) => story.title)) {
          if (Date.now() >= endsAt) break;
          await test.step(title, () => playStory(app.client, lab.page, lab.name, lab.recipe, one));
          lab.faults++;
          const sample = await measureMemory(labs);
          samples.push(sample);
          const figures = Object.values(sample).map((value) => value.toFixed(1));
          appendFileSync(
            test.info().outputPath('memory.tsv'),
            `${[new Date().toISOString(), title, ...figures].join('\t')}\n`,
          );
        }
    } finally {
      for (const { saveLog } of labs) await saveLog();
    }
    expectLevel(samples);
    for (const lab of labs) {
      await expectTrueCounts(lab);
      await finished(app.client, (await app.client.call('lab.destroy', { lab: lab.name })).runId);
      expect(await objectsOf(lab.name)).toEqual([]);
    }
  },
);
