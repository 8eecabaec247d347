import { expect, it } from 'vitest';
import { formatRemedyCommand } from '../../../../shared/verdict/remedy.ts';
import { listRepairs } from '../../../../shared/verdict/repairs.ts';
import { computeVerdict } from '../../../../shared/verdict/verdict.ts';
import {
  buildRaftStatus,
  parseTestRecipeFile,
  StatusLab,
  type StatusScriptOutcome,
} from '../../../../test/fakes/recipe-folders/status-lab.ts';

const file = parseTestRecipeFile(`services: { raft: { run: exec server } }
databases: { raft: { kind: majority, status: raft, ports: { peers: 2380, clients: 2379 } } }
join: [{ title: Join, run: join }]`);

const refused = { exitCode: 1, stderr: 'Connection refused' };

/** Returns what a lab shows if the status script has this outcome on node-3, or on its only node. */
async function show(outcome: StatusScriptOutcome, facts: Partial<StatusLab>, nodes = 3) {
  const lab = Object.assign(new StatusLab(file, nodes), facts);
  lab.says = (_, n) => (n === nodes ? outcome : buildRaftStatus(n, 1));
  await lab.start();
  for (let round = 0; round < 16; round++) await lab.readState(500);
  const { view } = await lab.readState();
  const repairs = listRepairs(view, lab.recipe.info.actions).map((remedy) => formatRemedyCommand('a', remedy));
  return { mark: computeVerdict(view, 0).mark, warnings: view.warnings, repairs };
}

it.each([
  [{ role: 'stopped' }, 'tcp://10.0.1.11:2379', 'it runs outside the service raft, and listens on 10.0.1.11:2379'],
  [refused, 'tls://0.0.0.0:2379\ntcp://0.0.0.0:2380', 'it uses TLS on 0.0.0.0:2379'],
  [refused, 'tcp://0.0.0.0:12379\ntcp://0.0.0.0:2380', 'not the ports of the recipe'],
  [refused, 'tcp://10.0.1.11:2379\ntcp://10.0.1.11:2380', 'and not on 127.0.0.1'],
  [{ exitCode: 1, stderr: '401 Unauthorized' }, 'tcp://0.0.0.0:2379', 'it asks for a login'],
])('says why it cannot look, without an outage or a repair: %j, %j', async (outcome, listeners, reason) => {
  expect(await show(outcome, { listeners }, 1)).toMatchObject({
    mark: 'todo',
    warnings: [{ code: 'status/unobservable', message: expect.stringContaining(reason) as string }],
    repairs: [],
  });
});

it('still restarts a server with TLS that hangs', async () => {
  const { repairs } = await show(
    { exitCode: 1, stderr: 'no response within 1 s' },
    { listeners: 'tls://0.0.0.0:2379' },
  );
  expect(repairs[0]).toBe('quorate do a start-services node-3');
});

it.each([
  ['down: /etc/service/raft: 60s, normally up', 'quorate do a start-services node-3'],
  ['run: /etc/service/raft: (pid 7) 60s', undefined],
])(
  'only starts a service that is down, and erases no server that its service may be restarting: %s',
  async (services, repair) => {
    const log = '2026-12-26T16:21:00.00000 FATAL: page 7 is not a leaf\n';
    expect((await show({ role: 'stopped' }, { services, log })).repairs).toEqual(repair === undefined ? [] : [repair]);
  },
);
