import { describe, expect, it } from 'vitest';
import { assessCommits } from './observe/commits.ts';
import { buildPostgresReplicas } from './observe/database-view.ts';
import type { PostgresServerFacts } from './observe/server-facts.ts';
import {
  postgresAddressBook,
  postgresPrimaryFacts,
  postgresServerFacts,
  postgresStandbyFacts,
} from '../../../test/fakes/products/postgres-servers.ts';
import type { LabView } from '../../../shared/model/lab.ts';
import type { Setting } from '../../../shared/model/request.ts';
import {
  sampleListing,
  buildSamplePlanInput,
  sampleFoundNode,
  listPlannedNodeCommands,
  describeResultOf,
} from '../../../test/fakes/products/plans.ts';
import { partitionFaults, withLinkFaults } from '../../../test/fakes/shared/linked.ts';
import { postgres } from './postgres.ts';
import { streamingReplication } from './traits.ts';

/** A lab with these servers. */
function lab(...all: readonly PostgresServerFacts[]) {
  const database = { id: 'postgres', ...streamingReplication, ...assessCommits(all, postgresAddressBook) };
  const entities = ['role', 'database'].map((kind) => ({ kind, name: 'app' }));
  const view = {
    name: 'a',
    nodes: [],
    networks: [],
    databases: [{ ...database, replicas: buildPostgresReplicas(all, postgresAddressBook) }],
    entities: { entities },
  };
  return buildSamplePlanInput('postgres', {
    resources: sampleListing(...all.map((one) => sampleFoundNode(one.node.name, one.node.state))),
    view: view as unknown as LabView,
  });
}

function planSteps(
  id: string,
  present: ReturnType<typeof lab>,
  on: string | null,
  settings: Record<string, Setting> = {},
) {
  const action = postgres.actions.find(({ info }) => info.id === id) ?? expect.fail(`no action ${id}`);
  const defaults = Object.fromEntries(action.info.parameters.map((one) => [one.key, one.default]));
  return action.plan({ ...present, node: on, settings: { ...defaults, ...settings } });
}

function plan(...request: Parameters<typeof planSteps>) {
  return listPlannedNodeCommands(planSteps(...request))
    .map((line) => line.replace('runuser -u postgres -- ', '').replace('/usr/lib/postgresql/17/bin/', ''))
    .map((line) => line.split(' ').slice(0, 3).join(' '));
}

const three = lab(
  postgresPrimaryFacts('node-1', [2, 3]),
  postgresStandbyFacts('node-2', 1),
  postgresStandbyFacts('node-3', 1),
);

describe('a deploy', () => {
  it('never shows a password, and puts none on a command line', () => {
    const lines = listPlannedNodeCommands(
      postgres.planDeploy(buildSamplePlanInput('postgres', { resources: sampleListing(), view: null })),
    );
    expect(lines.filter((line) => /PASSWORD|pgpass/.test(line.split('\n')[0] ?? ''))).not.toEqual([]);
    for (const line of lines) expect(line.split('\n')[0]).not.toMatch(/\$(replicator|client)_password/);
    expect(lines.join('\n')).toContain('${replicator_password}');
  });

  it('copies the primary to a node without data, and changes nothing else', () => {
    const empty = postgresServerFacts('node-3', {}, { answers: false, absenceReason: 'none', report: null });
    const steps = postgres.planDeploy(
      lab(postgresPrimaryFacts('node-1', [2]), postgresStandbyFacts('node-2', 1), empty),
    );
    const lines = listPlannedNodeCommands(steps);
    expect(lines.some((line) => /initdb|CREATE/.test(line))).toBe(false);
    expect(lines.filter((line) => line.includes('pg_basebackup'))).toEqual([
      expect.stringMatching(/^node-3: .*--host=172\.28\.0\.11 /),
    ]);
  });

  it('is refused in a split', () => {
    const split = lab(postgresPrimaryFacts('node-1', []), postgresPrimaryFacts('node-2', []));
    expect(() => postgres.planDeploy(split)).toThrow('node-1 and node-2 are primaries.');
  });
});

describe('promote', () => {
  it('stops a primary that responds first, so that no write is lost, and lets all others follow', () => {
    expect(plan('promote', three, 'node-2')).toEqual([
      'node-1: pg_ctl stop',
      'node-2: pg_ctl promote',
      'node-3: bash -eo',
      'node-1: sh -c',
      'node-1: pg_rewind --target-pgdata=/var/lib/postgresql/17/main',
      'node-1: bash -eo',
      'node-1: systemctl start',
    ]);
  });

  it.for([
    [[1, 2], false, 'node-1 still accepts writes'],
    [[1, 2, 3], false, 'node-1 and node-3 still accept writes'],
    [[1, 2], true, 'node-1 is beyond the cut and still a primary, which is split brain: what it acknowledges'],
    [
      [1, 2, 3],
      true,
      'node-1 and node-3 are beyond the cut and still primaries, which is split brain: what they acknowledge ',
    ],
  ] as const)('reports a split between the nodes %j, with a cut: %s', ([primaries, isCut, text]) => {
    const view = three.view ?? expect.fail('no view');
    const steps = planSteps(
      'promote',
      { ...three, view: isCut ? withLinkFaults(view, partitionFaults([2], [1, 3])) : view },
      'node-2',
    );
    const after = lab(...primaries.map((number) => postgresPrimaryFacts(`node-${number}`, [])));
    expect(describeResultOf(steps, after.view ?? expect.fail('no view'))).toContain(text);
  });

  it('kills a primary that hangs, but not a standby that does', () => {
    const hung = postgresServerFacts('node-1', {}, { answers: false, report: null, startMode: 'primary' });
    const steps = plan(
      'promote',
      lab(hung, postgresStandbyFacts('node-2', 1), postgresStandbyFacts('node-3', 1, {}, { answers: false })),
      'node-2',
    );
    expect(steps).toEqual(['node-1: sh -c', 'node-2: pg_ctl promote']);
  });

  it('is refused for a primary, and for a server that is stopped', () => {
    expect(() => plan('promote', three, 'node-1')).toThrow('node-1 is already a primary.');
    const stopped = postgresStandbyFacts('node-2', 1, {}, { answers: false, absenceReason: 'stopped' });
    expect(() => plan('promote', lab(postgresPrimaryFacts('node-1', []), stopped), 'node-2')).toThrow(
      'The server of node-2 is stopped.',
    );
  });
});

describe('rejoin', () => {
  it('makes the old primary a standby of the other one in a split', () => {
    const split = lab(
      postgresPrimaryFacts('node-1', []),
      postgresPrimaryFacts('node-2', [3]),
      postgresStandbyFacts('node-3', 2),
    );
    expect(plan('rejoin', split, 'node-1')).toEqual([
      'node-1: pg_ctl stop',
      'node-1: pg_rewind --target-pgdata=/var/lib/postgresql/17/main',
      'node-1: sh -c',
      'node-1: pg_rewind --target-pgdata=/var/lib/postgresql/17/main',
      'node-1: bash -eo',
      'node-1: systemctl start',
    ]);
    expect(plan('rejoin', split, 'node-1', { how: 'copy' }).slice(1, 3)).toEqual([
      'node-1: pg_basebackup --host=172.28.0.12',
      'node-1: pg_ctl stop',
    ]);
  });

  it('is refused for the only primary', () => {
    expect(() => plan('rejoin', three, 'node-1')).toThrow('node-1 is the only primary.');
  });
});

it('never removes the only primary, or a standby that commits wait for', () => {
  const remove = (present: ReturnType<typeof lab>, name: string) => () =>
    postgres.planRemoveMember({ ...present, node: name, force: true });
  expect(remove(three, 'node-1')).toThrow('node-1 is the primary.');
  expect(remove(three, 'node-2')().map(({ id }) => id)).toEqual(['compare', 'remove:node-2', 'slot']);
  const waiting = lab(
    postgresPrimaryFacts('node-1', [2], { synchronous: 'ANY 1 (*)' }),
    postgresStandbyFacts('node-2', 1),
  );
  expect(remove(waiting, 'node-2')).toThrow('Commits wait for node-2');
});

describe('a drill', () => {
  const canary = postgres.canary ?? expect.fail('no canary');
  const drill = { ...three, nodes: ['node-1', 'node-2', 'node-3'], target: 'node-1', fault: 'kill' } as never;
  const lines = (commands: readonly { readonly node: string; readonly words: readonly unknown[] }[] = []) =>
    commands.map((one) => `${one.node}: ${one.words.join(' ')}`);

  it('promotes the standby with the smallest lag, and the lost node follows it when it is back', () => {
    const promoted = canary.buildPromoteCommands?.(drill) ?? [];
    expect(lines(promoted)).toEqual([
      expect.stringMatching(/^node-2: .*pg_ctl promote/),
      expect.stringMatching(/^node-3: .*host=172\.28\.0\.12/),
    ]);
    const back = lines(canary.buildRejoinCommands?.(drill, promoted));
    expect(back.map((line) => /await-server|diverged|stop|umask|pg_rewind|create-slot|start/.exec(line)?.[0])).toEqual([
      'await-server',
      'stop',
      'umask',
      'pg_rewind',
      'create-slot',
      'start',
      'diverged',
    ]);
    expect(canary.buildRejoinCommands?.(drill, [])).toEqual([]);
  });

  it('runs the commands of the action promote', () => {
    const promoted = canary.buildPromoteCommands?.(drill) ?? [];
    const ofAction = planSteps('promote', three, 'node-2').flatMap((step) =>
      step.kind === 'commands' ? step.chains.flat() : [],
    );
    expect(ofAction).toEqual(expect.arrayContaining([...promoted]));
  });

  it('leaves a cascading standby with its source', () => {
    const cascade = lab(
      postgresPrimaryFacts('node-1', [2, 3]),
      postgresStandbyFacts('node-2', 1),
      postgresStandbyFacts('node-3', 1),
      postgresStandbyFacts('node-4', 3),
    );
    expect(plan('promote', cascade, 'node-2').filter((line) => /^node-[34]/.test(line))).toEqual(['node-3: bash -eo']);
  });
});
