import { execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { afterAll, afterEach, beforeAll, expect, it } from 'vitest';
import { detectEngine } from '../../electron/engines/discovery/detect.ts';
import { thisHost } from '../../electron/lib/host.ts';
import { Images } from '../../electron/engines/images/images.ts';
import { describeEachEngine } from './each-subject.ts';
import { quorateJson, inspectWithCli, quorate } from './quorate.ts';
import { listEnginesUnderTest } from './subjects.ts';

/**
 * Runs recipes on every engine of this machine, chosen with `--on` as by a user. The other commands find the engine by
 * the lab's name.
 */
const resources = join(import.meta.dirname, '..', '..', 'resources', 'images');
const engines = (await listEnginesUnderTest()).filter(({ name }) => name !== 'fake');
const lab = 'rel-engine';
const run = promisify(execFile);

/** A lab, and a command on its second node that lists all nodes. */
interface Case {
  readonly recipe: string;
  /** Not on Docker, where this recipe has more thorough tests. */
  readonly elsewhere?: true;
  readonly image: string;
  readonly nodes: readonly string[];
  readonly list: readonly string[];
  readonly names: (printed: string) => readonly string[];
}

const cases: readonly Case[] = [
  {
    recipe: 'ovn-raft',
    image: 'ovn',
    nodes: ['node-1', 'node-2', 'node-3'],
    list: ['ovn-sbctl', '--bare', '--columns=name', 'list', 'chassis'],
    names: (printed) => printed.split(/\s+/),
  },
  {
    recipe: 'lxd',
    image: 'lxd',
    nodes: ['node-1', 'node-2'],
    list: ['lxc', 'cluster', 'list', '--format', 'csv'],
    names: (printed) =>
      printed.split('\n').flatMap((line) => (line.includes(',ONLINE,') ? (line.split(',')[0] ?? '') : '')),
  },
  {
    recipe: 'ovn-active-backup',
    elsewhere: true,
    image: 'ovn-active-backup',
    nodes: ['node-1', 'node-2'],
    // Northd writes to the active server; this reads the copy.
    list: ['ovn-nbctl', '--no-leader-only', '--bare', '--columns=name', 'list', 'Logical_Switch_Port'],
    names: (printed) => printed.replaceAll('vm', 'node-').split(/\s+/),
  },
  {
    recipe: 'ovn-pacemaker',
    elsewhere: true,
    image: 'pacemaker',
    nodes: ['node-1', 'node-2'],
    list: ['ovn-sbctl', '--timeout=10', '--bare', '--columns=name', 'list', 'chassis'],
    names: (printed) => printed.split(/\s+/),
  },
];

describeEachEngine(engines, ({ name }) => {
  const open = () => detectEngine({ ...thisHost(), env: { ...process.env, QUORATE_ENGINE: name } });

  async function opened() {
    const { engine, health, close } = await open();
    if (engine === null) throw new Error(`${name} has gone: ${health.message}\n${health.tried.join('\n')}`);
    return { engine, close };
  }

  async function left(): Promise<readonly string[]> {
    const { engine, close } = await opened();
    const { nodes, networks } = await engine.list(lab);
    const volumes = await engine.volumes.list(lab);
    await close();
    return [...nodes.map((node) => node.name), ...networks.map((network) => network.name), ...volumes];
  }

  /** Copies an image from Docker to this engine, to save the build. */
  async function copyImage(folder: string): Promise<void> {
    const { engine, close } = await opened();
    const tag = await new Images({ engine, imagesFolder: resources }).tag(folder);
    const isThere = await engine.images.exists(tag);
    await close();
    if (isThere || name === 'docker') return;
    const save = spawn('docker', ['save', tag], { stdio: ['ignore', 'pipe', 'ignore'] });
    const load = spawn(name, ['load'], { stdio: [save.stdout, 'ignore', 'ignore'] });
    save.on('error', () => load.kill());
    await once(load, 'close');
  }

  /**
   * With Docker on the same machine, Podman's nodes may not reach each other. If so, this applies the fix of
   * `quorate doctor` during the test.
   */
  let fix = '';
  beforeAll(async () => {
    const { engine, health, close } = await open();
    await close();
    if (engine !== null) fix = health.notes?.[0]?.fix ?? '';
    if (fix !== '') await run('sh', ['-c', fix]);
  });
  afterAll(async () => {
    if (fix !== '') await run('sh', ['-c', fix.replaceAll(' -I ', ' -D ')]);
  });

  afterEach(async () => {
    if ((await left()).length > 0) await quorate('destroy', lab, '--yes');
  });

  const here = cases.filter(({ elsewhere }) => elsewhere !== true || name !== 'docker');
  it.each(here)(
    'deploys a lab of $recipe, shows it as complete, and destroys it',
    { timeout: 600_000 },
    async ({ recipe, image, nodes, list, names }) => {
      await copyImage(image);
      const deployed = await quorate('deploy', recipe, '--on', name, '--name', lab, '--nodes', String(nodes.length));
      if (deployed.exitCode !== 0) throw new Error(deployed.stderr);
      expect(deployed.stdout).toBe(`${lab}\n`);
      const view = await inspectWithCli(lab);
      // Two members of LXD cannot lose their only voter.
      const warnings = view.warnings.filter(({ code }) => code !== 'lab/at-risk');
      expect({ state: view.state, warnings }).toEqual({ state: 'complete', warnings: [] });
      expect(view.nodes.map(({ name: node, state }) => `${node} ${state}`)).toEqual(
        nodes.map((node) => `${node} running`),
      );
      const listed = await quorate('exec', lab, 'node-2', '--', ...list);
      expect(names(listed.stdout).filter(Boolean).toSorted()).toEqual(nodes);
      await quorateJson('destroy', lab, '--yes');
      expect(await left()).toEqual([]);
    },
  );
});
