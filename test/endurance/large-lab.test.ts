import { beforeAll, expect } from 'vitest';
import { computeVerdict } from '../../shared/verdict/verdict.ts';
import { buildCli } from '../engine/quorate.ts';
import { retryInNode } from '../engine/recipe-rows.ts';
import { expectQuorateSucceeds, waitForInspectedView, testLabsOnTarget } from './place-suite.ts';

beforeAll(buildCli);

async function countsOnlyServers(lab: string): Promise<void> {
  const headline = (text: string) => waitForInspectedView(lab, (view) => computeVerdict(view, view.at).text === text);
  expect((await headline('Can lose any 1 node')).warnings).toEqual([]);
  await retryInNode(lab, 'node-50', 'ping -c 1 -W 3 -I vm50 10.0.0.10');
  await expectQuorateSucceeds('member', 'remove', lab, 'node-17', '--yes');
  await expectQuorateSucceeds('member', 'add', lab);
  await expectQuorateSucceeds('kill', lab, 'node-20');
  expect(await headline('Can lose any 1 node')).toMatchObject({ state: 'complete' });
  await expectQuorateSucceeds('kill', lab, 'node-2');
  const view = await waitForInspectedView(lab, (now) => computeVerdict(now, now.at).expendable.length === 46);
  expect(computeVerdict(view, view.at).expendable).not.toContain('node-1');
  await retryInNode(lab, 'node-17', 'ovn-nbctl --timeout=10 --may-exist ls-add still');
}

testLabsOnTarget('docker', [
  { recipe: 'ovn-raft', nodes: 50, settings: ['electionTimer=5000'], more: countsOnlyServers },
]);
