import { describe, expect, it } from 'vitest';
import { parseCib } from './cib.ts';
import { parseCrmMon, type CrmMon } from './crm-mon.ts';
import { buildPacemakerEntities } from './entities.ts';
import {
  buildPacemakerOpinion,
  readRecordedReasons,
  readPacemakerFixture,
  buildPacemakerReports,
} from '../../../../../test/fakes/products/pacemaker-opinions.ts';
import {
  forecastRecordedCase,
  loadRecordedSimulation,
} from '../../../../../test/fakes/products/pacemaker-simulations.ts';
import {
  buildPacemakerWarningFacts,
  listImmediatePacemakerWarnings,
  listDebouncedPacemakerWarnings,
} from '../../../../../test/fakes/products/pacemaker-warning-facts.ts';

/** Reports of a cluster in which p1 is the only node that responds. */
const reportsWith = (mon: CrmMon) =>
  buildPacemakerReports({ p1: { clusterView: buildPacemakerOpinion('p1', { pacemaker: mon }) }, p2: null, p3: null });

it('warns about notify=true on the resource instead of the clone', () => {
  const { cib } = readRecordedReasons();
  const resources = (cib?.resources ?? []).map((one) =>
    one.clone === null ? one : { ...one, notify: 'primitive' as const },
  );
  const facts = buildPacemakerWarningFacts(buildPacemakerReports(), {
    placementInputs: { scores: null, cib: cib === null ? null : { ...cib, resources } },
  });
  expect(listImmediatePacemakerWarnings(facts)).toEqual([
    {
      subjects: ['ovndb_servers'],
      code: 'resource/silent-notify',
      message:
        'notify=true is set on ovndb_servers, where it has no effect. Backups are not told which server was promoted, so they do not replicate.',
      fix: 'pcs resource meta ovndb_servers-master notify=true',
      remedies: [{ do: 'action', action: 'mend-notify' }],
    },
  ]);
});

it('warns about failures with their count, and about the constraint of an earlier move', () => {
  const mon = parseCrmMon(readPacemakerFixture('crm-mon-failed.xml').replaceAll('node-', 'p'));
  const cib = parseCib(readPacemakerFixture('cib-moved.xml'));
  const warnings = listImmediatePacemakerWarnings(
    buildPacemakerWarningFacts(reportsWith(mon), { placementInputs: { cib, scores: null } }),
  );
  expect(warnings.find(({ code }) => code === 'resource/failed')?.message).toBe(
    'ovndb_servers failed on p2: demote returned "not running" (fail count 2).',
  );
  expect(warnings.find(({ code }) => code === 'resource/moved')?.fix).toBe('pcs resource clear ovndb_servers-master');
});

it('describes a resource that is blocked after a failure with the same words everywhere', () => {
  const report = readPacemakerFixture('crm-mon-failed.xml')
    .replaceAll('node-', 'p')
    .replace('fail-count="2"', 'fail-count="1000000"');
  const reports = reportsWith(parseCrmMon(report));
  expect(listImmediatePacemakerWarnings(buildPacemakerWarningFacts(reports)).map(({ message }) => message)).toContain(
    'ovndb_servers is blocked on p2 after a failure: demote returned "not running".',
  );
  const [resource] = buildPacemakerEntities(reports, readRecordedReasons());
  expect(resource?.facts).toContainEqual({
    label: 'Fail count',
    value: 'blocked after a failure on p2',
    explains: true,
  });
  expect(resource?.facts.find(({ label }) => label === 'Why here')?.value).toMatch(
    /; blocked on p2 after a failure\.$/,
  );
});

it('does not offer a cleanup for a start that would fail again, and quotes its error', () => {
  const report = readPacemakerFixture('crm-mon-failed.xml')
    .replaceAll('node-', 'p')
    .replace('fail-count="2"', 'fail-count="1000000"')
    .replace(/<failure [^>]*>/, (failure) =>
      failure
        .replaceAll('demote', 'start')
        .replace('status="complete"', 'status="Timed Out"')
        .replace('exitreason=""', 'exitreason="Resource agent did not complete within 90s"'),
    );
  expect(listImmediatePacemakerWarnings(buildPacemakerWarningFacts(reportsWith(parseCrmMon(report))))).toContainEqual({
    subjects: ['ovndb_servers'],
    code: 'resource/failed',
    message: 'ovndb_servers is blocked on p2 after a failure: start timed out.',
    fix: 'The cause is not known. When it is repaired, let Pacemaker try again: `pcs resource cleanup ovndb_servers`',
    isCauseUnknown: true,
    quote: { node: 'p2', text: 'Resource agent did not complete within 90s' },
    node: 'p2',
  });
});

it('warns about a disabled resource once, with the command that enables it', () => {
  const text = readPacemakerFixture('crm-mon.xml').replaceAll(
    'role="Unpromoted"',
    'role="Stopped" target_role="Stopped"',
  );
  expect(listImmediatePacemakerWarnings(buildPacemakerWarningFacts(reportsWith(parseCrmMon(text))))).toContainEqual({
    subjects: ['ovndb_servers'],
    code: 'resource/disabled',
    message: 'ovndb_servers is disabled, so it runs on no node.',
    fix: 'pcs resource enable ovndb_servers',
    remedies: [{ do: 'type', command: 'pcs resource enable ovndb_servers' }],
  });
});

describe('a resource that Pacemaker does not manage', () => {
  const reports = reportsWith(loadRecordedSimulation('maintenance').crmMon);

  it('has one warning, with the cause from the CIB', async () => {
    const outlook = { forecast: await forecastRecordedCase('maintenance'), forecastError: null };
    expect(
      listImmediatePacemakerWarnings(buildPacemakerWarningFacts(reports, { failoverOutlook: outlook })).filter(
        ({ fix }) => fix?.startsWith('pcs'),
      ),
    ).toMatchObject([
      {
        code: 'resource/unmanaged',
        message:
          'Pacemaker does not manage ovndb_servers on node-1, node-2 and node-3: the cluster has maintenance-mode=true. If it fails there, it is not repaired.',
        fix: 'pcs property set maintenance-mode=false',
      },
    ]);
  });

  it('is reported without a cause if none is found in time', () => {
    const fixOf = (warnings: typeof listDebouncedPacemakerWarnings) =>
      warnings(buildPacemakerWarningFacts(reports)).find(({ code }) => code === 'resource/unmanaged')?.fix;
    expect([fixOf(listImmediatePacemakerWarnings), fixOf(listDebouncedPacemakerWarnings)]).toEqual([
      undefined,
      'The cause is not known.',
    ]);
  });
});

describe('a resource that fails to start on two nodes for the same reason', () => {
  function listWarnings(resource: string) {
    const mon = parseCrmMon(readPacemakerFixture('crm-mon.xml').replaceAll('node-', 'p'));
    const failedActions = ['p1', 'p2'].map((node) => ({
      node,
      operationKey: `${resource}_start_0`,
      actionName: 'start',
      callId: '9',
      result: 'error',
      reason: '[findif] failed',
      at: '',
    }));
    return listImmediatePacemakerWarnings(buildPacemakerWarningFacts(reportsWith({ ...mon, failedActions })))
      .filter(({ code }) => code === 'resource/failed')
      .map(({ informational, followsFrom, remedies }) => [informational, followsFrom?.node, remedies?.length]);
  }

  it('is one fault', () => {
    expect(listWarnings('VirtualIP')).toEqual([
      [undefined, undefined, 1],
      [undefined, 'p1', 1],
    ]);
  });

  it('is no fault if OVN does not depend on it', () => {
    expect(listWarnings('AdminIP')).toEqual([
      [true, undefined, undefined],
      [true, 'p1', undefined],
    ]);
  });
});
