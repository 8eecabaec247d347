import { execFile } from 'node:child_process';
import { readdir, readFile, readlink } from 'node:fs/promises';
import { promisify } from 'node:util';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { createMemoryTransports } from '../../electron/lib/rpc/memory-transport.ts';
import { serveClient } from '../../electron/lib/rpc/rpc-server.ts';
import { createWorkbench } from '../../electron/backend/workbench.ts';
import { RpcClient } from '../../shared/rpc/rpc-client.ts';
import type { RunView } from '../../shared/model/run.ts';
import { until } from '../engine/until.ts';
import { expectWrites } from '../engine/expect-safe.ts';
import { allowAllNeeds } from '../engine/allow-needs.ts';

/**
 * One backend deploys and destroys this lab again and again, as in an app that stays open all day. Nothing may be left
 * behind.
 */
const lab = 'rel-rounds';
/**
 * Every tenth round uses a lab with the highest number of nodes, all others with the lowest. Pacemaker has fewer
 * rounds, because each takes 13 s.
 */
const recipes = [
  { recipe: 'ovn-raft', rounds: 20, fewest: 1, most: 3 },
  { recipe: 'lxd', rounds: 20, fewest: 1, most: 2 },
  { recipe: 'ovn-active-backup', rounds: 20, fewest: 1, most: 3 },
  { recipe: 'ovn-pacemaker', rounds: 2, fewest: 2, most: 3 },
] as const;
const run = promisify(execFile);
const workbench = createWorkbench();
const [near, far] = createMemoryTransports();
serveClient(far, workbench.handlers);
const client = new RpcClient(near);

beforeAll(() => client.call('engine.look', {}));
beforeAll(() => allowAllNeeds(client));
afterAll(async () => {
  const engine = await workbench.engine.getForLab(lab);
  const { nodes, networks } = await engine.list(lab);
  for (const { id } of nodes) await engine.nodes.remove(id);
  for (const name of await engine.volumes.list(lab)) await engine.volumes.remove(name);
  for (const { name } of networks) await engine.networks.remove(name);
  client.close();
  await workbench.close();
});

/** Waits until the run is done. @throws with its error if it fails */
async function finished(runId: string): Promise<void> {
  await new Promise<void>((resolve, reject) => {
    const undo = client.subscribe('run', { runId }, (view: RunView) => {
      if (view.state === 'running' || view.state === 'undoing') return;
      queueMicrotask(() => undo());
      if (view.state === 'done') resolve();
      else reject(new Error(`${view.title} ended ${view.state}: ${JSON.stringify(view.error)}`));
    });
  });
}

async function round(recipe: string, nodes: number): Promise<void> {
  await finished((await client.call('lab.deploy', { recipe, name: lab, nodes })).runId);
  // Like a user who leaves the lab and a terminal open.
  const unwatch = client.subscribe('lab', { lab }, () => undefined);
  await client.call('terminal.open', { lab, node: 'node-1', key: `round-${nodes}`, cols: 80, rows: 24 });
  await finished((await client.call('lab.destroy', { lab })).runId);
  unwatch();
}

const lines = async (...words: string[]) =>
  (await run('docker', words)).stdout
    .split('\n')
    .filter((line) => line !== '')
    .toSorted();

/** Everything in the engine except for objects of other labs, because other tests can run at the same time. */
async function kept() {
  const ours = ['--filter', `label=io.quorate.lab=${lab}`];
  const [containers, networks, volumes, images] = await Promise.all([
    lines('ps', '--all', '--quiet', ...ours),
    lines('network', 'ls', '--quiet', ...ours),
    lines('volume', 'ls', '--format', '{{.Name}} {{.Label "io.quorate.lab"}}{{.Label "io.quorate.snapshot-of"}}'),
    lines('images', '--all', '--format', '{{.Repository}} {{.ID}}'),
  ]);
  const isOurs = (volume: string) => [undefined, '', lab].includes(volume.split(' ')[1]);
  const isNoSnapshot = (image: string) => !image.startsWith('quorate-snapshot/');
  return { containers, networks, volumes: volumes.filter(isOurs), images: images.filter(isNoSnapshot) };
}

/** More than the maximum number of idle connections to the engine. */
const calls = 32;

/**
 * Counts the open files of this process. It fills the pool of idle connections first: otherwise their number would
 * depend on how many calls happened to run at the same time, not on the number of rounds.
 */
async function openFiles(): Promise<{ sockets: number; others: number }> {
  await Promise.all(Array.from({ length: calls }, () => workbench.engine.list(lab)));
  const names = await readdir('/proc/self/fd');
  const targets = await Promise.all(names.map((name) => readlink(`/proc/self/fd/${name}`).catch(() => '')));
  const sockets = targets.filter((target) => target.startsWith('socket:')).length;
  // All watches of files share one descriptor, which the first of them opens for good.
  const inotify = names[targets.indexOf('anon_inode:inotify')];
  const watches = inotify === undefined ? '' : await readFile(`/proc/self/fdinfo/${inotify}`, 'utf8');
  const files = targets.filter((target) => target !== '' && target !== 'anon_inode:inotify').length - sockets;
  return { sockets, others: files + (watches.match(/^inotify /gm)?.length ?? 0) };
}

it.each(recipes)(
  '$recipe: $rounds rounds leave nothing behind in the engine or in the backend',
  { timeout: 600_000 },
  async ({ recipe, rounds, fewest, most }) => {
    // The first round builds the image and opens the subscription to events, which stay.
    await round(recipe, fewest);
    const [before, files] = [await kept(), await openFiles()];
    for (let count = 1; count <= rounds; count++) await round(recipe, count % 10 === 0 ? most : fewest);
    expectWrites(await kept()).toEqual(before);
    let now = files;
    await until(
      async () => ((now = await openFiles()).sockets <= files.sockets && now.others <= files.others) || null,
      () => ({ before: files, now }),
    );
    expect(await client.call('terminal.list', { lab })).toEqual([]);
  },
);
