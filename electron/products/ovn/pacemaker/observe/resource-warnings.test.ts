import { describe, expect, it } from 'vitest';
import { readCib } from './cib.ts';
import { readCrmMon, type CrmMon } from './crm-mon.ts';
import { readEntities } from './entities.ts';
import {
  healthy,
  opinionOf,
  reasons,
  recorded,
  reportsOf,
} from '../../../../../test/fakes/products/pacemaker-opinions.ts';
import { unmanagedIn } from './unmanaged.ts';
import { factsOf, warningsAtOnce } from '../../../../../test/fakes/products/pacemaker-warning-facts.ts';

/** Reports of a cluster in which p1 is the only node that responds. */
const reportsWith = (mon: CrmMon) =>
  reportsOf({ p1: { opinion: opinionOf('p1', { pacemaker: mon }) }, p2: null, p3: null });

it('warns about notify=true on the resource instead of the clone', () => {
  const { cib } = reasons();
  const resources = (cib?.resources ?? []).map((one) =>
    one.clone === null ? one : { ...one, notify: 'primitive' as const },
  );
  const facts = factsOf(reportsOf(), { reasons: { scores: null, cib: cib === null ? null : { ...cib, resources } } });
  expect(warningsAtOnce(facts)).toEqual([
    {
      code: 'resource/silent-notify',
      message:
        'notify=true is set on ovndb_servers, where it has no effect. Backups are not told which server was promoted, so they do not replicate.',
      fix: 'pcs resource meta ovndb_servers-master notify=true',
      remedies: [{ do: 'flow', flow: 'mend-notify' }],
    },
  ]);
});

it('warns about failures with their count, and about the constraint of an earlier move', () => {
  const mon = readCrmMon(recorded('crm-mon-failed.xml').replaceAll('node-', 'p'));
  const cib = readCib(recorded('cib-moved.xml'));
  const warnings = warningsAtOnce(factsOf(reportsWith(mon), { reasons: { cib, scores: null } }));
  expect(warnings.find(({ code }) => code === 'resource/failed')?.message).toBe(
    'ovndb_servers failed on p2: demote returned "not running" (fail count 2).',
  );
  expect(warnings.find(({ code }) => code === 'resource/moved')?.fix).toBe('pcs resource clear ovndb_servers-master');
});

it('describes a resource that is blocked after a failure with the same words everywhere', () => {
  const report = recorded('crm-mon-failed.xml')
    .replaceAll('node-', 'p')
    .replace('fail-count="2"', 'fail-count="1000000"');
  const reports = reportsWith(readCrmMon(report));
  expect(warningsAtOnce(factsOf(reports)).map(({ message }) => message)).toContain(
    'ovndb_servers is blocked on p2 after a failure: demote returned "not running".',
  );
  const [resource] = readEntities(reports, reasons());
  expect(resource?.facts).toContainEqual({
    label: 'Fail count',
    value: 'blocked after a failure on p2',
    explains: true,
  });
  expect(resource?.facts.find(({ label }) => label === 'Why here')?.value).toMatch(
    /; blocked on p2 after a failure\.$/,
  );
});

it('warns about a disabled resource once, with the command that enables it', () => {
  const text = recorded('crm-mon.xml').replaceAll('role="Unpromoted"', 'role="Stopped" target_role="Stopped"');
  expect(warningsAtOnce(factsOf(reportsWith(readCrmMon(text))))).toContainEqual({
    code: 'resource/disabled',
    message: 'ovndb_servers is disabled, so it runs on no node.',
    fix: 'pcs resource enable ovndb_servers',
    remedies: [{ do: 'type', command: 'pcs resource enable ovndb_servers' }],
  });
});

describe('a resource that Pacemaker does not manage', () => {
  const mon = healthy();
  const warned = (change: Partial<CrmMon>, managed: (node: string | undefined) => boolean) => {
    const instances = mon.instances.map((one) => ({ ...one, managed: managed(one.nodes[0]) }));
    const opinion = (node: string) => ({ opinion: opinionOf(node, { pacemaker: { ...mon, ...change, instances } }) });
    return warningsAtOnce(factsOf(reportsOf({ p1: opinion('p1'), p2: opinion('p2') }))).map(
      ({ code, message, fix }) => [code, message, fix],
    );
  };

  it.each<[string, Partial<CrmMon>, string, string]>([
    ['the whole cluster', { maintenance: true }, 'maintenance-mode=true', 'pcs property set maintenance-mode=false'],
    ['the resource', {}, 'is-managed=false', 'pcs resource manage ovndb_servers'],
  ])('has a warning with the reason and the fix: %s', (_what, change, why, fix) => {
    const message = `Pacemaker does not manage ovndb_servers on p1, p2 and p3 (${why}). If it fails there, it is not repaired.`;
    expect(warned(change, () => false)).toEqual([['resource/unmanaged', message, fix]]);
  });

  it('names the node, and knows whether another node can still be promoted', () => {
    const nodes = mon.nodes.map((one) => (one.name === 'p3' ? { ...one, status: 'maintenance' } : one));
    expect(warned({ nodes }, (node) => node !== 'p3')).toEqual([
      [
        'resource/unmanaged',
        'Pacemaker does not manage ovndb_servers on p3 (p3 is in maintenance). If it fails there, it is not repaired.',
        'pcs node unmaintenance p3',
      ],
    ]);
    const promoted = (...names: string[]) => {
      const instances = mon.instances.map((one) => ({ ...one, managed: !names.includes(one.nodes[0] ?? '') }));
      return unmanagedIn({ ...mon, instances }, 'ovndb_servers')?.promoted;
    };
    expect([promoted(), promoted('p3'), promoted('p1'), promoted('p1', 'p2', 'p3')]).toEqual([
      ...[undefined, false, true, true],
    ]);
  });
});
