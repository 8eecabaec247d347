import { expect, it, vi } from 'vitest';
import { formatRemedyCommand } from '../../../../shared/verdict/remedy.ts';
import { listRepairs } from '../../../../shared/verdict/repairs.ts';
import { computeVerdict } from '../../../../shared/verdict/verdict.ts';
import {
  buildReplicaStatus,
  parseTestRecipeFile,
  buildRaftStatus,
  StatusLab,
} from '../../../../test/fakes/recipe-folders/status-lab.ts';

const rest = `join: [{ title: Join, run: join }]
actions:
  copy: { title: Copy again, on: node, steps: [{ title: Copy, run: copy }] }
  force: { title: Form a group, on: node, repairs: quorum, steps: [{ title: Form, run: form }] }
causes:
  - { pattern: log * was removed, sentence: The leader no longer has its log., repair: copy }
  - { pattern: [out of range, crc mismatch], sentence: It has lost its data., repair: remove-member }
  - { pattern: NOAUTH, sentence: It needs a password }`;

const raft = (more = '') =>
  parseTestRecipeFile(
    `services: { raft: { run: exec server } }\ndatabases: { raft: { kind: majority, status: raft${more} } }\n${rest}`,
  );

const managed = parseTestRecipeFile(`services: { db: { run: exec server } }
databases:
  db: { kind: primary, status: db, promotedBy: { title: Manager, needs: raft, choosesNewest: true } }
  raft: { kind: majority, status: raft }
${rest}`);

const logged = (text: string, ago = 0) => `${new Date(Date.now() - ago).toISOString().slice(0, -1)}00 ${text}\n`;

/** What a lab shows once its problems have lasted. */
async function shown(lab: StatusLab) {
  await lab.start();
  for (let round = 0; round < 16; round++) await lab.readState(500);
  const { view } = await lab.readState();
  const { text, detail, mark, healthy } = computeVerdict(view, 0);
  const repairs = listRepairs(view, lab.recipe.info.actions).map((remedy) => formatRemedyCommand('a', remedy));
  return { text, detail, mark, healthy, warnings: view.warnings, repairs, view };
}

it('reads no log of a healthy lab', async () => {
  const lab = new StatusLab(raft());
  lab.says = (_, n) => buildRaftStatus(n, 1);
  expect(await shown(lab)).toMatchObject({ healthy: true, warnings: [] });
  expect(lab.looks).toBe(0);
});

it('says that a server keeps crashing, quotes the line before its stack, and does not offer a start', async () => {
  const lab = new StatusLab(raft());
  lab.says = (_, n) => (n === 3 ? { role: 'stopped' } : buildRaftStatus(n, 1));
  lab.services = 'down: /etc/service/raft: 1s, normally up, want up; run: log: (pid 9) 50s';
  lab.log = ['panic: tocommit(9) is out of range', 'goroutine 1 [running]:', '\t/src/raft.go:12']
    .map((line) => logged(line))
    .join('');
  expect(await shown(lab)).toMatchObject({
    warnings: [
      {
        code: 'replica/crashing',
        message: 'raft keeps crashing on node-3.',
        fix: 'It has lost its data. Replace node-3: `quorate member replace a node-3`',
        quote: { text: 'panic: tocommit(9) is out of range' },
      },
    ],
    repairs: ['quorate member replace a node-3'],
  });
});

it.each([
  [5, 'The leader no longer has its log.'],
  [1000, 'It has lost its data.'],
])('goes by the order of the causes only for lines that belong together: %i ms apart', async (ms, fix) => {
  const lab = new StatusLab(raft());
  lab.says = (_, n) => (n === 3 ? { role: 'stopped' } : buildRaftStatus(n, 1));
  lab.services = 'down: /etc/service/raft: 1s, normally up, want up';
  lab.log = logged('out of range: log 7 was removed', ms) + logged('panic: out of range');
  expect((await shown(lab)).warnings[0]?.fix).toContain(fix);
});

it('explains a follower that does not replicate by its log, but not by a line from before its start', async () => {
  const fixAfter = async (seconds: number) => {
    const lab = new StatusLab(managed);
    lab.says = (id, n) =>
      id === 'raft' ? buildRaftStatus(n, 1) : { ...buildReplicaStatus(n), ...(n === 2 && { connected: false }) };
    lab.services = `run: /etc/service/db: (pid 7) ${seconds}s`;
    lab.log = logged('the log 0007 was removed', 60_000);
    return (await shown(lab)).warnings.map(({ fix }) => fix);
  };
  expect(await fixAfter(100)).toEqual(['The leader no longer has its log. To repair it: `quorate do a copy node-2`']);
  expect(await fixAfter(20)).toEqual(['The cause is not known.']);
});

it('quotes the error of a server that does not start, unless it is about the test table', async () => {
  const warningAfter = async (text: string) => {
    const lab = new StatusLab(raft());
    lab.says = (_, n) => (n === 3 ? { role: 'stopped' } : buildRaftStatus(n, 1));
    lab.services = 'run: /etc/service/raft: (pid 7) 100s';
    lab.log = logged(text);
    const { warnings, repairs } = await shown(lab);
    return [warnings[0]?.quote?.text, repairs];
  };
  expect(await warningAfter('ERROR: bad page')).toEqual(['ERROR: bad page', []]);
  expect(await warningAfter('ERROR: relation "quorate_canary" does not exist')).toEqual([undefined, []]);
});

it('counts a refusal as a response, and offers no restart for it', async () => {
  const lab = new StatusLab(raft());
  lab.says = () => ({ exitCode: 1, stderr: 'NOAUTH Authentication required.' });
  const { text, detail, warnings, repairs } = await shown(lab);
  expect([text, detail, repairs]).toEqual(['Unknown', 'The servers of raft refuse to report their state', []]);
  expect(warnings[0]).toMatchObject({ code: 'status/refused', fix: 'It needs a password.' });
});

it('does not count a voter whose index stands still', async () => {
  const lab = new StatusLab(raft());
  lab.says = (_, n) => ({ ...buildRaftStatus(n, 1), index: n === 3 ? 9 : 44 });
  expect(await shown(lab)).toMatchObject({
    text: 'Cannot lose another node',
    warnings: [{ code: 'replica/behind', node: 'node-3' }],
  });
});

it('cannot lose the leader if no other voter can be elected, and is red without it', async () => {
  const lab = new StatusLab(raft());
  const passedOver = 'Its priority is 0.';
  lab.says = (_, n) => ({ ...buildRaftStatus(n, 1), ...(n > 1 && { passedOver }) });
  expect((await shown(lab)).text).toBe('Can lose only node-2 or node-3');
  const leaderless = new StatusLab(raft());
  leaderless.says = (_, n) => (n === 1 ? { role: 'stopped' } : { ...buildRaftStatus(n, null), passedOver });
  expect(await shown(leaderless)).toMatchObject({ mark: 'danger', detail: 'No voter of raft can become its leader' });
});

it('reports a field that the kind ignores, and stays healthy', async () => {
  const lab = new StatusLab(raft());
  lab.says = (_, n) => ({ ...buildRaftStatus(n, 1), needsFollowers: 1 });
  expect(await shown(lab)).toMatchObject({ healthy: true, mark: 'ok', warnings: [{ code: 'status/ignored' }] });
});

it.each(['joining', 'candidate'])('names a node that is %s beside a group that has forgotten it', async (role) => {
  const lab = new StatusLab(raft(', leaderless: true'));
  lab.says = (_, n) =>
    n === 1 ? { role } : { role: 'follower', members: [{ address: 'node-2' }, { address: 'node-3' }] };
  await lab.start();
  expect(computeVerdict((await lab.readState(100)).view, 0).healthy).toBe(false);
  expect((await lab.readState(3000)).view.warnings).toMatchObject([{ code: 'replica/outside', node: 'node-1' }]);
});

it('offers the repair of a lost quorum on the most recent replica, and refuses it on an older one', async () => {
  const lab = new StatusLab(raft(', leaderless: true'));
  lab.says = (_, n) => ({ role: 'joining', index: n === 2 ? 8 : 7 });
  expect(await shown(lab)).toMatchObject({
    detail: '0 of 3 are in a group, 2 are needed',
    repairs: ['quorate do a force node-2'],
  });
  const now = await lab.readState();
  const plan = (node: string, force = false) =>
    lab.recipe.actions.find(({ info }) => info.id === 'force')?.plan({ ...now, node, settings: { force } });
  expect(() => plan('node-1')).toThrow('node-2 is at index 8 of raft, and node-1 only at 7');
  expect([plan('node-2'), plan('node-1', true)].map((steps) => steps?.length)).toEqual([1, 1]);
});

it("goes on writing while the manager's database refuses writes, but cannot lose the primary", async () => {
  const lab = new StatusLab(managed);
  lab.says = (id, n) => (id === 'raft' ? { ...buildRaftStatus(n, 1), outage: 'It is corrupt' } : buildReplicaStatus(n));
  expect(await shown(lab)).toMatchObject({
    text: 'Can lose only node-2 or node-3',
    detail: 'raft refuses writes, so Manager can promote nothing',
  });
});

it.each([
  [{ 1: { needsCandidates: 3 } }, 'Manager needs 3 replicas of db to promote one'],
  [{ 2: { needsFollowers: 2 } }, 'node-2 would refuse writes without 2 replicas'],
])('cannot lose the primary with %j', async (more: Record<number, object>, detail) => {
  const lab = new StatusLab(managed);
  lab.says = (id, n) => (id === 'raft' ? buildRaftStatus(n, 1) : { ...buildReplicaStatus(n), ...more[n] });
  expect(await shown(lab)).toMatchObject({ text: 'Can lose only node-2 or node-3', detail });
});

it('stops reading the logs of a node that works again', async () => {
  const lab = new StatusLab(raft());
  lab.says = (_, n) => (n === 3 ? { role: 'stopped' } : buildRaftStatus(n, 1));
  await shown(lab);
  lab.says = (_, n) => buildRaftStatus(n, 1);
  for (let round = 0; round < 8; round++) await lab.readState(2000);
  const { looks } = lab;
  await vi.advanceTimersByTimeAsync(60_000);
  expect([looks > 0, lab.looks]).toEqual([true, looks]);
});

it('advises nothing that needs a quorum or a container, if the containers of the majority are gone', async () => {
  const lab = new StatusLab(raft(), 1);
  lab.says = (_, n) => buildRaftStatus(n, null);
  const { text, repairs, warnings } = await shown(lab);
  expect(text).toBe('raft has no quorum');
  expect(JSON.stringify([repairs, warnings])).not.toMatch(/member re|Restart/);
});

it('does not explain a disabled service by an error from long before it stopped', async () => {
  const lab = new StatusLab(raft());
  lab.says = (_, n) => (n === 3 ? { role: 'none' } : buildRaftStatus(n, 1));
  lab.services = 'down: /etc/service/raft: 10s; run: log: (pid 9) 10s';
  lab.log = logged('crc mismatch', 60_000);
  const { warnings } = await shown(lab);
  expect(warnings).toMatchObject([{ code: 'replica/lost', fix: expect.stringContaining('systemctl enable raft') }]);
});

it('quotes the reason of the last failed start, and not an error of the shutdown before it', async () => {
  const lab = new StatusLab(raft());
  lab.says = (_, n) => (n === 3 ? { role: 'stopped' } : buildRaftStatus(n, 1));
  lab.services = 'down: /etc/service/raft: 1s, normally up, want up; run: log: (pid 9) 50s';
  const reason = 'cat: /etc/missing.conf: No such file or directory';
  lab.log = logged('ERROR serving failed: Server closed', 1500) + logged(reason, 1000) + logged(reason);
  expect((await shown(lab)).warnings).toMatchObject([{ code: 'replica/crashing', quote: { text: reason } }]);
});

it('quotes no line that the recipe calls routine', async () => {
  const lab = new StatusLab({ ...raft(), routine: ['client * hung up'] });
  lab.says = (_, n) => (n === 3 ? 'hangs' : buildRaftStatus(n, 1));
  lab.log = logged('ERROR cannot sync') + logged('ERROR client 127.0.0.1 hung up');
  expect((await shown(lab)).warnings).toMatchObject([{ code: 'status/failed', quote: { text: 'ERROR cannot sync' } }]);
});
