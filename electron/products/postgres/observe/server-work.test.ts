import { describe, expect, it } from 'vitest';
import type { RunningPrograms } from '../../../core/observers/running-programs.ts';
import {
  postgresAddressBook,
  postgresPrimaryFacts,
  postgresServerFacts,
  postgresStandbyFacts,
} from '../../../../test/fakes/products/postgres-servers.ts';
import { listRepairs } from '../../../../shared/verdict/repairs.ts';
import { formatRemedyCommand } from '../../../../shared/verdict/remedy.ts';
import { postgresActions } from '../actions/index.ts';
import { streamingReplication } from '../traits.ts';
import { findAbandonedPort } from './client-watch.ts';
import { buildPostgresReplicas } from './database-view.ts';
import type { PostgresServerFacts } from './server-facts.ts';
import { findPostmaster } from './server-locator.ts';
import { findDataTool } from './data-tool.ts';
import { buildPostgresWarnings } from './warnings.ts';

function diagnose(...servers: readonly PostgresServerFacts[]) {
  const replicas = buildPostgresReplicas(servers, postgresAddressBook);
  const database = { id: 'postgres', title: 'PG', short: 'PG', ...streamingReplication, electionTimer: null, replicas };
  const warnings = buildPostgresWarnings({ lab: 'lab', database, servers }, () => true);
  const nodes = servers.map(({ node }) => ({ name: node.name, state: node.state }));
  const actions = postgresActions.map(({ info }) => info);
  const repairs = listRepairs({ state: 'complete', nodes, databases: [database], warnings }, actions);
  return {
    codes: warnings.map(({ code }) => code),
    repairs: repairs.map((remedy) => formatRemedyCommand('lab', remedy)).join('\n'),
  };
}

const silent = (name: string, facts: Partial<PostgresServerFacts>) =>
  postgresServerFacts(name, {}, { answers: false, report: null, ...facts });
const stopped = (name: string, facts: Partial<PostgresServerFacts>, text: string | null = null) =>
  silent(name, {
    absenceReason: 'stopped',
    stopReason: { quote: text === null ? null : { node: name, text }, neverRan: false },
    ...facts,
  });
const primary = postgresPrimaryFacts('node-1', []);
const orphan = postgresStandbyFacts('node-2', 1, { receiver: null });
const atTarget = { recovery: true, isRestoring: true, paused: true, recoveryTarget: "recovery_target_name = 'good'" };

describe('work in progress', () => {
  it('is resumed, and not undone by a promotion', () => {
    const { repairs } = diagnose(postgresServerFacts('node-1', atTarget), orphan);
    expect(repairs).toContain('pg_wal_replay_resume');
    expect(repairs).not.toContain('promote');
  });

  it('is not undone by a promotion while the recovery waits for its start', () => {
    const { repairs } = diagnose(stopped('node-1', { startMode: 'recovery' }), orphan);
    expect(repairs).toBe('quorate do lab start-server node-1');
  });

  it.each([
    ['a recovery beside a primary', [primary, postgresServerFacts('node-2', atTarget)]],
    ['a rewind', [primary, stopped('node-2', { startMode: 'primary', tool: { name: 'pg_rewind', pid: 7 } })]],
    [
      'a base backup',
      [
        primary,
        silent('node-2', { absenceReason: 'none', hasLostData: true, tool: { name: 'pg_basebackup', pid: 7 } }),
      ],
    ],
    ['an upgrade', [stopped('node-1', { startMode: 'primary', tool: { name: 'pg_upgrade', pid: 7 } }), orphan]],
    [
      'a slow start',
      [primary, silent('node-2', { startMode: 'standby', isStarting: true, sessionRefusal: 'starting' })],
    ],
  ])('gets no repair: %s', (_, servers) => {
    const { codes, repairs } = diagnose(...servers);
    expect(codes).toContain('replica/restoring');
    expect(repairs).toBe('');
  });

  it('on a standby does not hold up a failover', () => {
    const copying = stopped('node-3', { startMode: 'standby', tool: { name: 'pg_basebackup', pid: 7 } });
    expect(diagnose(stopped('node-1', { startMode: 'primary' }), orphan, copying).repairs).toContain('promote node-2');
  });
});

it('does not restart a server that only refuses the observer', () => {
  const lockedOut = silent('node-2', { startMode: 'standby', isLockedOut: true, sessionRefusal: 'no entry' });
  expect(diagnose(primary, lockedOut)).toEqual({ codes: ['status/locked-out'], repairs: '' });
});

describe('a replacement', () => {
  it.each([
    ['damaged', stopped('node-2', { startMode: 'standby' }, 'FATAL:  incorrect checksum in control file')],
    ['foreign', postgresStandbyFacts('node-2', 1, { system: '88', receiver: null })],
    ['new', postgresServerFacts('node-2', { system: '88', client: { exists: false, settings: [] } })],
  ])('is offered for %s data', (_, server) => {
    expect(diagnose(primary, server).repairs).toContain('member replace lab node-2');
  });

  it('is not offered for the standbys of a primary that has lost their database', () => {
    const standbys = ['node-2', 'node-3'].map((node) =>
      postgresStandbyFacts(node, 1, { system: '88', receiver: null }),
    );
    expect(diagnose(primary, ...standbys).repairs).not.toMatch(/node-[23]/);
  });
});

const running = (...lines: readonly string[]): RunningPrograms => ({
  listeners: [],
  programs: lines.map((line, index) => ({
    pid: index + 1,
    uid: 1,
    name: line.split(/:? /)[0] ?? '',
    argv: line.split(' '),
  })),
});

it.each([
  ['pg_basebackup -D /data', true],
  ['pg_basebackup --pgdata=/backups/today', false],
  ['pg_rewind --source-server=x', true],
  ['rsync -a /backups/ /data/', true],
  ['rsync -a /a /b', false],
  ['pgbackrest backup', false],
])('%s works on the data: %s', (line, isExpected) => {
  expect(findDataTool(running(line), '/data') !== null).toBe(isExpected);
});

it("takes a further cluster for the lab's only if the deployed one is gone", () => {
  const other = running('postgres -c config_file=/etc/postgresql/17/main2/postgresql.conf');
  expect([findPostmaster(other, false), findPostmaster(other, true)]).toEqual([null, 1]);
  expect(findPostmaster(running('postgres -D /etc/postgresql/17/main'), false)).toBe(1);
});

it('keeps clients on the old port only if the primary has moved alone', () => {
  const find = (report: object) => findAbandonedPort([primary, postgresStandbyFacts('node-2', 1, report)], 'node-1');
  expect(find({ primaryPort: 5432, receiver: null })).toBe(5432);
  expect(find({ primaryPort: 5433, receiver: null })).toBeNull();
  expect(find({ primaryPort: 5432 })).toBeNull();
});
