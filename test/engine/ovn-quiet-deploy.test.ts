import { expect, onTestFinished, test } from 'vitest';
import { recipes } from '../../electron/products/index.ts';
import { getLabRecipe } from '../../electron/core/recipes/catalogue.ts';
import type { LabView } from '../../shared/model/lab.ts';
import { computeVerdict } from '../../shared/verdict/verdict.ts';
import { openLab } from './recipe-suite-lab.ts';
import { until } from './until.ts';

test.for([
  ['ovn-raft', {}],
  ['ovn-raft', { transport: 'ssl' }],
  ['microovn', {}],
  ['ovn-active-backup', {}],
  ['ovn-pacemaker', { token: 3000, manage_northd: true }],
] as const)('a deploy of %s with %j shows no warning', { timeout: 300_000 }, async ([recipe, settings]) => {
  const name = `quiet-${process.pid}`;
  const open = await openLab(name, getLabRecipe(recipes, { recipe }).image);
  onTestFinished(() => open.close());
  const warned = new Set<string>();
  const note = ({ warnings }: LabView) => warnings.forEach(({ message }) => warned.add(message));
  const { runId } = await open.runs.deploy({ recipe, name, settings });
  await until(() => open.labs.requireResources(name).catch(() => null), undefined, 60_000);
  onTestFinished(open.labs.watch(name, note, () => undefined));
  await open.done(Promise.resolve({ runId }));
  const unmet = (view: LabView) => (computeVerdict(view, view.at).healthy ? null : computeVerdict(view, view.at).text);
  await open.labs.waitFor(name, unmet, { timeoutMs: 90_000, signal: new AbortController().signal });
  expect([...warned]).toEqual([]);
});

test('the ports that a deploy pings from have the usual settings of ARP afterwards', async () => {
  const name = `arp-${process.pid}`;
  const open = await openLab(name, 'ovn');
  onTestFinished(() => open.close());
  await open.done(open.runs.deploy({ recipe: 'ovn-raft', name, settings: { example: true } }));
  const settingsOf = async (device: string) => {
    const files = ['retrans_time_ms', 'mcast_solicit'].map((key) => `/proc/sys/net/ipv4/neigh/${device}/${key}`);
    return (await open.exec('node-1', 'cat', ...files)).stdout;
  };
  expect(await Promise.all(['vm1', 'web-1'].map(settingsOf))).toEqual(['1000\n3\n', '1000\n3\n']);
}, 120_000);
