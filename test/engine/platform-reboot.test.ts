import { setTimeout } from 'node:timers/promises';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { expectQuorateSucceeds } from '../endurance/place-suite.ts';
import { describeOnOtherEngine } from '../other-engines/describe-on.ts';
import { inspectWithCli, quorate } from './quorate.ts';
import { getRowCommands, retryInNode } from './recipe-rows.ts';

const lab = 'platforms-reboot';
const { write, read } = getRowCommands('ovn-raft');

async function expectHealthyWithItsData(): Promise<void> {
  await expectQuorateSucceeds('wait', lab);
  expect((await inspectWithCli(lab)).warnings.map(({ code }) => code)).not.toContain('engine/restarted');
  expect(await retryInNode(lab, 'node-2', read)).toContain('(kept)');
}

async function expectStoppedWithOneNotice(): Promise<void> {
  const { nodes, warnings } = await inspectWithCli(lab);
  expect(nodes.map(({ state }) => state)).toEqual(['stopped', 'stopped', 'stopped']);
  expect(warnings.map(({ code }) => code)).toEqual(['engine/restarted']);
  expect((await quorate('inspect', lab)).stdout).toContain('Docker was restarted');
}

await describeOnOtherEngine('docker', ['ovn'], (other) => {
  beforeAll(async () => {
    await expectQuorateSucceeds('deploy', 'ovn-raft', '--name', lab);
    await retryInNode(lab, 'node-1', write('kept'));
  }, 300_000);
  afterAll(() => expectQuorateSucceeds('destroy', lab, '--yes'));

  it('keeps a lab and its data through a reboot', async () => {
    await other().laptop.powerOff();
    expect((await quorate('list')).exitCode).not.toBe(0);
    await other().laptop.boot();
    await expectStoppedWithOneNotice();
    await expectQuorateSucceeds('start', lab);
    await expectHealthyWithItsData();
  });

  it('keeps them through a restart of the engine', async () => {
    await other().laptop.quitEngine();
    expect((await quorate('list')).exitCode).not.toBe(0);
    await other().laptop.startEngine();
    await expectStoppedWithOneNotice();
    await expectQuorateSucceeds('start', lab);
    await expectHealthyWithItsData();
  });

  it('keeps them through sleep', async () => {
    const { laptop, engine } = other();
    await laptop.sleep();
    const listing = engine.list(lab);
    const whileAsleep = await Promise.race([listing, setTimeout(2000, 'no response')]);
    await laptop.wake();
    expect(whileAsleep).toBe('no response');
    expect((await listing).nodes).toHaveLength(3);
    await expectHealthyWithItsData();
  });
});
