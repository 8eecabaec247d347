import { expect, it } from 'vitest';
import { cluster } from '../../../../test/fakes/shared/replicas.ts';
import type { LabView } from '../../../../shared/model/lab.ts';
import { recipes } from '../../../products/index.ts';
import { readWalkthrough } from '../parsing/read-walkthrough.ts';
import { buildWalkthroughDraft } from './draft.ts';
import { parseBashHistory } from '../../terminals/shell-history.ts';
import { LabRecording } from './recording.ts';

const observed = { source: 'test', observedAt: 1, answers: true };

/** A view of a lab of three nodes, of which some are members, and `down` are killed. */
function view(at: number, members: readonly string[], down: readonly string[] = []): LabView {
  const names = ['node-1', 'node-2', 'node-3'];
  const isDown = (name: string) => down.includes(name);
  return {
    observed: true,
    at,
    logical: { switches: [], routers: [] },
    entities: null,
    request: { name: 'a', recipe: 'lxd', nodes: 3, memoryMiB: 256, settings: { form: false, offlineThreshold: 20 } },
    nodes: names.map((name) => ({
      name,
      cut: false,
      answers: observed,
      ...(isDown(name) ? { state: 'stopped', ended: 'killed' } : { state: 'running', ended: null }),
    })),
    members: members.map((name) => ({ name, role: 'voter', status: 'ONLINE', ...observed })),
    databases: [cluster(names.map((name) => (isDown(name) ? 'silent' : 'up')))],
  } as unknown as LabView;
}

const secret = `eyJzZXJ2ZXJfbmFtZSI6Im5vZGUt${'MiIsImZpbmdlcnByaW50'.repeat(3)}`;

it('writes a draft from what was typed and done, with checks and without secrets', () => {
  const recording = new LabRecording();
  recording.add(view(1_766_277_600_000, ['node-1']));
  recording.add(view(1_766_277_612_000, ['node-1', 'node-2']));
  recording.add(view(1_766_277_620_000, ['node-1', 'node-2'], ['node-1']));
  recording.add(view(1_766_277_621_000, ['node-1', 'node-2'], ['node-1']));
  const typed = [
    ...parseBashHistory('old\n#1766277601\nlxc cluster add node-2 --password hunter2\n', 'node-1'),
    ...parseBashHistory(`#1766277610\njoin ${secret}\n#1766277611\nexit\n`, 'node-2'),
  ];
  const draft = buildWalkthroughDraft(recording, typed, recipes.get('lxd')?.info ?? null, 3);
  expect(draft).not.toContain(secret);
  expect(draft).toBe(`---
title: Draft
minutes: 3
recipe: lxd
nodes: 3
settings:
  form: false
---

Say here in one sentence what one learns.

## join $token

Say here what happens, and why.

On **node-1**:

\`\`\`bash node-1 save=token
lxc cluster add node-2 --password $PASSWORD
\`\`\`

On **node-2**:

\`\`\`bash node-2
join $token
\`\`\`

- [ ] node-2 is ONLINE \`members.node-2.status = ONLINE\`
- [ ] node-2 is voter \`members.node-2.role = voter\`

## quorate kill node-1

Say here what happens, and why.

\`\`\`bash quorate
quorate kill $lab node-1
\`\`\`

- [ ] node-1 is stopped \`nodes.node-1.state = stopped\`
- [ ] node-2 leads OVN NB \`databases.nb.quorum.leader = node-2\`
- [ ] OVN NB can lose 0 nodes \`databases.nb.quorum.canLose = 0\`
`);
  expect(readWalkthrough(draft.replaceAll(/^- \[ \].*databases.*\n/gm, ''), recipes).problems).toEqual([]);
});
