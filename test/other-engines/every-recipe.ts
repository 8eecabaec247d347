import { expect, it } from 'vitest';
import { sidecarImageName } from '../../electron/engines/images/images.ts';
import { listPrebuiltImages } from '../../electron/core/recipes/node-images.ts';
import { recipes } from '../../electron/products/index.ts';
import { expectQuorateSucceeds } from '../endurance/place-suite.ts';
import { quorate } from '../engine/quorate.ts';
import { retryInNode } from '../engine/recipe-rows.ts';
import { expectTutorialBasics } from '../engine/tutorial-basics.ts';
import { until } from '../engine/until.ts';
import { allLifecycleScenarios, nameLab, testLabLifecycle } from './lab-life.ts';
import type { OtherEngine } from './other-engine.ts';

/** The images that {@link testEveryRecipe} needs. */
export const allImages = [...listPrebuiltImages(recipes), 'etcd', sidecarImageName];

/** Deploy settings by recipe. With MicroOVN's default timer, each election would take 16 s. */
const settings: Readonly<Record<string, readonly string[]>> = { microovn: ['electionTimer=1000'] };

/**
 * Registers a lifecycle test for each recipe on another engine, and tests of other behaviour that differs between
 * engines.
 * @param refusedRecipes the recipes that this engine cannot run
 */
export function testEveryRecipe(other: () => OtherEngine, refusedRecipes: readonly string[] = []): void {
  for (const kind of [...recipes.keys(), 'etcd'].filter((one) => !refusedRecipes.includes(one)))
    testLabLifecycle(other, kind, settings[kind] ?? [], allLifecycleScenarios);
  // This variant's load balancer is the only node that does not run as root.
  testLabLifecycle(other, 'ovn-pacemaker', ['address=haproxy'], ['snapshot']);

  it('has what tutorials of OVN need', async ({ onTestFinished }) => {
    const lab = nameLab('tutorial');
    onTestFinished(async () => void (await quorate('destroy', lab, '--yes')));
    await expectQuorateSucceeds('deploy', 'ovn-raft', '--name', lab, '--nodes', '2', '--set', 'namespaces=true');
    await expectTutorialBasics(lab);
  });

  it('passes Ctrl+P and Ctrl+Q to a terminal at once', async ({ onTestFinished }) => {
    const lab = nameLab('keys');
    onTestFinished(async () => void (await quorate('destroy', lab, '--yes')));
    await expectQuorateSucceeds('deploy', 'postgres', '--name', lab, '--set', 'form=false');
    const { engine } = other();
    const id = (await engine.list(lab)).nodes[0]?.id ?? '';
    const script = 'stty raw -echo; echo ready; for key in 1 2; do head -c 1 | od -An -tx1; done; sleep 60';
    const terminal = await engine.attach(id, ['sh', '-c', script], { tty: true });
    let printed = '';
    terminal.onData((bytes) => (printed += Buffer.from(bytes).toString()));
    const shows = (text: string) =>
      until(
        () => printed.includes(text) || null,
        () => printed,
      );
    await shows('ready');
    for (const key of [0x10, 0x11]) {
      terminal.write(Uint8Array.of(key));
      await shows(key.toString(16));
    }
    await terminal.kill();
  });
}

/** Registers a test that an LXD node can run a nested instance. It is only for engines that run as root. */
export function testNestedInstances(): void {
  it('runs an instance in a node of LXD', async ({ onTestFinished }) => {
    const lab = nameLab('nested');
    onTestFinished(async () => void (await quorate('destroy', lab, '--yes')));
    await expectQuorateSucceeds('deploy', 'lxd', '--name', lab, '--nodes', '1', '--set', 'instances=true');
    // Without the redirection, `lxc launch` would read a configuration from stdin.
    await retryInNode(lab, 'node-1', 'lxc launch -q tiny c1 </dev/null');
    expect(await retryInNode(lab, 'node-1', 'lxc exec c1 -- hostname </dev/null')).toBe('c1');
  });
}
