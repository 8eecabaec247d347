import { expect, it } from 'vitest';
import { formatRemedyCommand } from '../../../../shared/verdict/remedy.ts';
import { listRepairs } from '../../../../shared/verdict/repairs.ts';
import { computeVerdict } from '../../../../shared/verdict/verdict.ts';
import {
  buildRaftStatus,
  parseTestRecipeFile,
  startHealthyRaftLab,
  statusLabAddress,
  StatusLab,
  type StatusScriptOutcome,
} from '../../../../test/fakes/recipe-folders/status-lab.ts';

const file = parseTestRecipeFile(`services: { raft: { run: exec server }, manager: { run: exec manager } }
databases: { raft: { kind: majority, status: raft, service: raft } }
causes: [{ pattern: backup failed, sentence: Its disk is too small., command: backup }]`);

/** Starts a healthy lab, changes the status lines to these, and returns what it shows after some time. */
async function show(says: (n: number) => StatusScriptOutcome, { seconds = 12, services = '' } = {}) {
  const lab = new StatusLab(file);
  lab.says = (_, n) => buildRaftStatus(n, 1);
  await (await lab.start()).readState(1000);
  Object.assign(lab, { services, says: (_: string, n: number) => says(n) });
  for (let second = 0; second < seconds; second++) await lab.readState(1000);
  const { view } = await lab.readState();
  const repairs = listRepairs(view, lab.recipe.info.actions).map((remedy) => formatRemedyCommand('a', remedy));
  return { mark: computeVerdict(view, 0).mark, warnings: view.warnings, repairs };
}

const withFields = (n: number, nodes: readonly number[], fields: object) => ({
  ...buildRaftStatus(n, 1),
  ...(nodes.includes(n) && fields),
});

it('passes on a diagnosis whose cause is not known', async () => {
  expect(await show((n) => withFields(n, [2], { diagnoses: [{ text: 'flux is low' }] }))).toMatchObject({
    mark: 'warn',
    warnings: [
      {
        code: 'product/diagnosis',
        node: 'node-2',
        message: 'raft on node-2 reports: flux is low.',
        isCauseUnknown: true,
      },
    ],
  });
});

it('merges an informational diagnosis of two nodes, with the advice for both, and stays green', async () => {
  const diagnoses = [{ text: 'backup failed', informational: true }];
  expect(await show((n) => withFields(n, [2, 3], { diagnoses }))).toMatchObject({
    mark: 'ok',
    warnings: [
      {
        message: 'raft on node-2 and node-3 reports: backup failed.',
        fix: 'Its disk is too small. Run: `quorate exec a node-2 -- backup` and `quorate exec a node-3 -- backup`',
        subjects: ['node-2', 'node-3'],
      },
    ],
  });
});

const callsThirdDown = { diagnoses: [{ text: 'a peer is down', about: statusLabAddress(3) }] };

it('names a disagreement about a node that works, but not a brief one', async () => {
  const says = (n: number) => withFields(n, [1], callsThirdDown);
  expect((await show(says)).warnings).toMatchObject([{ code: 'product/diagnosis', node: 'node-3', peers: ['node-1'] }]);
  expect((await show(says, { seconds: 4 })).warnings).toEqual([]);
});

it('gives one warning for a server that calls several others down', async () => {
  const diagnoses = [1, 2].map((n) => ({ text: `peer ${n} is down`, about: `id${n}` }));
  expect((await show((n) => withFields(n, [3], { diagnoses }))).warnings).toMatchObject([
    { node: 'node-3', peers: ['node-1', 'node-2'], message: 'raft on node-3 reports: peer 1 is down (and 1 more).' },
  ]);
});

it('does not repeat the warning about a server that is stopped', async () => {
  const { warnings } = await show((n) => (n === 3 ? { role: 'stopped' } : withFields(n, [1], callsThirdDown)));
  expect(warnings.map(({ code }) => code)).toEqual(['replica/stopped']);
});

it('takes neither a diagnosis nor a quorum from a server of another cluster', async () => {
  const foreign = { ...buildRaftStatus(3, 3, [3]), cluster: 'other', needed: 3, diagnoses: [{ text: 'flux is low' }] };
  const { mark, warnings } = await show((n) => (n === 3 ? foreign : { ...buildRaftStatus(n, 1), cluster: 'own' }));
  expect(mark).toBe('warn');
  expect(warnings.map(({ code }) => code)).toEqual(['replica/foreign']);
});

it.each([
  ['normally up', ['quorate do a start-services node-1']],
  ['disabled', []],
])('offers to start a stopped service that its server outlives, if it is enabled: %s', async (flag, repairs) => {
  const services = `run: /etc/service/raft: (pid 5) 90s\ndown: /etc/service/manager: 9s, ${flag}`;
  const says = (n: number) => withFields(n, [1], { warning: `no manager at ${statusLabAddress(2)}:80` });
  expect(await show(says, { services })).toMatchObject({
    warnings: [{ code: 'status/warning', subjects: ['node-1', 'node-2', statusLabAddress(2)] }],
    repairs,
  });
});

it('says that the others still follow a leader whose script fails', async () => {
  const { warnings } = await show((n) => (n === 1 ? { exitCode: 1, stderr: 'denied' } : buildRaftStatus(n, 1)));
  expect(warnings.find(({ code }) => code === 'status/failed')?.message).toBe(
    'The state of raft on node-1 is unknown: denied. According to node-2 and node-3, it still leads.',
  );
});

it('passes on a warning of a status line only once it lasts, since one poll can be unlucky', async () => {
  const lab = await startHealthyRaftLab();
  lab.says = (_, n) => ({ ...buildRaftStatus(n, 1), ...(n === 2 && { warning: 'Its manager does not respond' }) });
  const messagesAfter = async (ms: number) => (await lab.readState(ms)).view.warnings.map(({ message }) => message);
  lab.asked.length = 0;
  while (!lab.asked.includes('raft node-2')) await lab.readState(100);
  expect(await messagesAfter(1000)).toEqual([]);
  expect(await messagesAfter(1500)).toEqual(['node-2: Its manager does not respond.']);
});
