import { beforeAll, expect } from 'vitest';
import { verdictOf } from '../../shared/verdict/verdict.ts';
import { buildCli } from '../engine/quorate.ts';
import { inNode } from '../engine/recipe-rows.ts';
import { run, seen, testLabsOn } from './place-suite.ts';

beforeAll(buildCli);

async function countsOnlyServers(lab: string): Promise<void> {
  const headline = (text: string) => seen(lab, (view) => verdictOf(view, view.at).text === text);
  expect((await headline('Can lose any 1 node')).warnings).toEqual([]);
  await inNode(lab, 'node-50', 'ping -c 1 -W 3 -I vm50 10.0.0.10');
  await run('member', 'remove', lab, 'node-17', '--yes');
  await run('member', 'add', lab);
  await run('kill', lab, 'node-20');
  expect(await headline('Can lose any 1 node')).toMatchObject({ state: 'complete' });
  await run('kill', lab, 'node-2');
  const view = await seen(lab, (now) => verdictOf(now, now.at).expendable.length === 46);
  expect(verdictOf(view, view.at).expendable).not.toContain('node-1');
  await inNode(lab, 'node-17', 'ovn-nbctl --timeout=10 --may-exist ls-add still');
}

testLabsOn('docker', [{ recipe: 'ovn-raft', nodes: 50, settings: ['electionTimer=5000'], more: countsOnlyServers }]);
