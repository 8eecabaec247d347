import { existsSync } from 'node:fs';
import { copyFile, mkdir, readdir, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout } from 'node:timers/promises';
import { beforeAll, expect, it } from 'vitest';
import { PcapReader } from '../../electron/lib/pcap.ts';
import { expectQuorateSucceeds, waitForInspectedView } from '../endurance/place-suite.ts';
import { describeOnOtherEngine } from '../other-engines/describe-on.ts';
import type { OtherEngine } from '../other-engines/other-engine.ts';
import { prepareWine, startWine, windowsFolder, wineTcpAddress, type Wine } from '../platforms/wine.ts';
import type { QuorateResult } from './quorate.ts';
import { retryInNode } from './recipe-rows.ts';
import { until } from './until.ts';

const lab = 'platforms-wine';
const inNode = (script: string) => retryInNode(lab, 'node-1', script);
const toExecArguments = (script: string) => ['exec', lab, 'node-1', '--', 'sh', '-c', script];

function defineTests(other: () => OtherEngine): void {
  let wine: Wine;

  async function expectSuccess(...args: readonly string[]): Promise<QuorateResult> {
    const result = await wine.quorate(args);
    expect(result.exitCode, `quorate ${args.join(' ')}\n${result.stdout}${result.stderr}`).toBe(0);
    return result;
  }

  beforeAll(async () => {
    wine = await startWine(other().machine.socketPath);
    return () => wine.stop();
  }, 1_200_000);

  it('deploys a lab through the named pipe', async () => {
    expect((await wine.node(['--print', 'process.platform'])).stdout.trim()).toBe('win32');
    const { stderr } = await expectSuccess('deploy', 'ovn-raft', '--name', lab);
    expect(stderr).toMatch(/Test the engine .* work$/m);
    await expectQuorateSucceeds('wait', lab);
  });

  it('passes input, output and the exit code, even if the output comes long after the input has ended', async () => {
    const result = await wine.quorate(toExecArguments('text=$(cat); sleep 2; echo $text; exit 7'), { input: 'Grüße' });
    expect(result).toEqual({ exitCode: 7, stdout: 'Grüße\n', stderr: '' });
  });

  it('copies a folder into a node, where its script can be run', async () => {
    await mkdir(join(wine.folder, 'für dich'));
    await writeFile(join(wine.folder, 'für dich', 'greet'), '#!/bin/sh\necho hello\n');
    await writeFile(join(wine.folder, 'für dich', 'notes'), 'text\n');
    await expectSuccess('cp', lab, `${windowsFolder}\\für dich`, 'node-1:/tmp');
    expect(await inNode('cd "/tmp/für dich" && ./greet && find . -type f -executable')).toBe('hello\n./greet');
  });

  it('copies a folder out of a node, and reports the names that Windows cannot store', async () => {
    await inNode(
      'mkdir -p /tmp/out/aux; cd /tmp/out; for name in 12:30 Größe aux/x dot. größe; do echo $name >$name; done',
    );
    const { exitCode, stderr } = await wine.quorate(['cp', lab, 'node-1:/tmp/out', '.']);
    expect(stderr.match(/\S+(?= was left out)/g), stderr).toEqual(['12:30', 'aux', 'dot.', 'größe']);
    expect(exitCode).toBe(1);
    expect(await readdir(join(wine.folder, 'out'))).toEqual(['Größe']);
    expect(await readFile(join(wine.folder, 'out', 'Größe'), 'utf8')).toBe('Größe\n');
  });

  it('captures packets, and knows that none were dropped', async () => {
    const { stderr } = await expectSuccess('capture', lab, 'node-1', '--count', '5', '-w', 'raft.pcap');
    expect(stderr).toContain('None were dropped.');
    expect([...new PcapReader().push(await readFile(join(wine.folder, 'raft.pcap')))]).toHaveLength(5);
  });

  it('runs the advised repair', async () => {
    await inNode('ovn-appctl -t ovn-northd pause');
    await waitForInspectedView(lab, ({ warnings }) => warnings.some(({ code }) => code === 'northd/not-working'));
    await expectSuccess('repair', lab, '--yes');
    expect(await inNode('ovn-appctl -t ovn-northd is-paused')).toBe('false');
  });

  it('prints no warning from Node for an engine on a TCP port', async () => {
    const result = await wine.quorate(['list'], { environment: { DOCKER_HOST: wineTcpAddress } });
    expect(result).toEqual({ exitCode: 0, stdout: expect.stringContaining(lab), stderr: '' });
  });

  it('keeps a command running while the engine is stalled', async () => {
    const command = wine.quorate(toExecArguments('mkfifo /tmp/go; cat /tmp/go'));
    await inNode('test -p /tmp/go');
    await other().laptop.sleep();
    // A request times out after 30 s, and the next one is due within 10 s.
    await setTimeout(41_000);
    await other().laptop.wake();
    await inNode('echo survived >/tmp/go');
    expect(await command).toEqual({ exitCode: 0, stdout: 'survived\n', stderr: '' });
  });

  it('replaces a state file that another program has open for a moment', async () => {
    await copyFile(join(import.meta.dirname, '..', 'platforms', 'hold-state-files.mjs'), join(wine.folder, 'hold.mjs'));
    const holding = wine.node(['hold.mjs', 'holding']);
    await until(() => existsSync(join(wine.folder, 'holding')) || null, undefined, 120_000);
    await expectSuccess('stop', lab, 'node-3');
    expect(await holding).toEqual({ exitCode: 0, stdout: expect.stringContaining(lab), stderr: '' });
  });

  it('destroys the lab', async () => {
    await expectSuccess('destroy', lab, '--yes');
    expect((await other().engine.list(lab)).nodes).toEqual([]);
  });
}

await describeOnOtherEngine('docker', ['ovn', 'net'], defineTests, prepareWine);
