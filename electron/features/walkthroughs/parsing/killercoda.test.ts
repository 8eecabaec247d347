import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { recipes } from '../../../products/index.ts';
import { importKillercoda } from './killercoda.ts';
import { readWalkthrough } from './read-walkthrough.ts';
import { listStepChecks, listCommandBlocks } from '../tasks.ts';

async function imported(steps: readonly object[]) {
  const folder = await mkdtemp(join(tmpdir(), 'quorate-scenario-'));
  onTestFinished(() => rm(folder, { recursive: true }));
  await writeFile(join(folder, 'index.json'), JSON.stringify({ title: 'Files', details: { steps } }));
  await writeFile(
    join(folder, 'a.md'),
    '# Go\nRun `ls`{{exec}}.\n\n```\ntouch a\n```{{exec}}\n\n```bash\nrm a\n```{{copy}}',
  );
  await writeFile(join(folder, 'b.md'), '`ls`{{exec interrupt}} [Open]({{TRAFFIC_HOST1_80}})');
  await writeFile(join(folder, 'a.sh'), '#!/bin/bash\ntest -e a\n');
  return importKillercoda(folder, 'ovn-raft');
}

it('converts steps, commands and scripts that verify', async () => {
  const { text } = await imported([{ title: 'One', text: 'a.md', verify: 'a.sh' }]);
  const { walkthrough, warnings } = readWalkthrough(text, recipes);
  const blocks = walkthrough?.steps[0]?.blocks ?? [];
  expect(warnings).toEqual([]);
  expect(listCommandBlocks(blocks).map((command) => command.text)).toEqual(['ls', 'touch a']);
  expect(listStepChecks(blocks)).toMatchObject([{ condition: 'node-1$ test -e a' }]);
});

it('says what it cannot convert', async () => {
  expect((await imported([{ title: 'One', text: 'b.md', verify: 'a.sh' }])).notes).toEqual([
    expect.stringMatching(/^"One" presses Ctrl-C/),
    expect.stringMatching(/^"One" uses an address/),
  ]);
});

it('reads no file outside the scenario', async () => {
  await expect(imported([{ text: '../other.md' }])).rejects.toThrow('outside its folder');
});
