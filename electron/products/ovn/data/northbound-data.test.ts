import { Readable } from 'node:stream';
import { buffer } from 'node:stream/consumers';
import { describe, expect, it } from 'vitest';
import { readSetColumn, readMapColumn, type OvsdbRow } from '../../../../shared/ovsdb/rows.ts';
import { northboundFile } from '../../../../test/fakes/products/northbound-files.ts';
import type { OvsdbContents } from './contents.ts';
import { addLoadedMarker } from './loaded-marker.ts';
import { adaptFileToLab, northboundData } from './northbound-data.ts';
import { parseOvsdbFile } from './read-database.ts';
import type { DataServer } from '../../../core/recipes/data/data.ts';

const lab = () => parseOvsdbFile(northboundFile('lab-25.03-standalone'));
const site = { name: 'site.db', content: northboundFile('site-23.03-clustered') };
const all = (contents: OvsdbContents, table: string) => [...contents.rows(table).values()];
const map = (entries: Readonly<Record<string, string>>) => ['map', Object.entries(entries)];
const optionsOf = (contents: OvsdbContents) =>
  Object.fromEntries(readMapColumn(all(contents, 'NB_Global')[0]?.['options']));

/** A file of the lab's version, with more rows. */
function fileWith(rows: Readonly<Record<string, Readonly<Record<string, OvsdbRow>>>>, schema: object = {}) {
  const contents = lab();
  contents.schema = { ...contents.schema, ...schema };
  for (const [table, added] of Object.entries(rows))
    for (const [uuid, row] of Object.entries(added)) contents.rows(table).set(uuid, row);
  return { name: 'nb.db', content: Buffer.from(contents.toFile()) };
}

describe('the file of a real site', () => {
  it('names everything that is left out', () => {
    const { format, leftOut } = adaptFileToLab(lab(), site);
    expect([format, ...leftOut.map(({ what }) => what)]).toEqual([
      'clustered database, schema 7.0.0, converted to 7.11.0',
      '1 listener (Connection)',
      '1 TLS configuration (SSL)',
      '1 remote mirror (Mirror)',
      '1 BFD session (BFD)',
      '1 health check (Load_Balancer_Health_Check)',
      'name, ipsec, options:northd_probe_interval and external_ids of NB_Global',
    ]);
  });

  it('brings its network, and none of the addresses and files of the site', () => {
    const { contents } = adaptFileToLab(lab(), site);
    expect(all(contents, 'Logical_Switch_Port').map(({ name, up }) => [name, up])).toEqual([
      ['a', undefined],
      ['b', undefined],
    ]);
    expect(contents.toFile()).not.toMatch(/192\.0\.2\.|\/etc\/site|site-a/);
    const references = [
      all(contents, 'Logical_Router_Static_Route')[0]?.['bfd'],
      all(contents, 'Load_Balancer')[0]?.['health_check'],
      all(contents, 'Logical_Switch_Port')[0]?.['mirror_rules'],
    ];
    expect(references).toEqual(Array(3).fill(['set', []]));
  });

  it("keeps the lab's listeners and options, apart from those that decide about packets", () => {
    const { contents } = adaptFileToLab(lab(), site);
    const [global] = all(contents, 'NB_Global');
    expect(contents.rows('Connection')).toEqual(lab().rows('Connection'));
    expect(readSetColumn(global?.['connections'])).toHaveLength(1);
    expect(optionsOf(contents)).toEqual({
      mac_prefix: 'f2:93:5d',
      northd_probe_interval: '1000',
      default_acl_drop: 'true',
    });
  });
});

it("keeps an option of the lab's config, whatever the file has", () => {
  const own = lab();
  own.editRows('NB_Global', (row) => ({ ...row, options: map({ default_acl_drop: 'false' }) }));
  const { contents } = adaptFileToLab(own, site, { 'options:default_acl_drop': 'false' });
  expect(optionsOf(contents)['default_acl_drop']).toBe('false');
});

it('takes the MAC prefix of a file with dynamic addresses', () => {
  const own = lab();
  own.editRows('NB_Global', (row) => ({ ...row, options: map({ mac_prefix: '0a:00:02' }) }));
  const file = fileWith({ Logical_Switch_Port: { p: { dynamic_addresses: 'f2:93:5d:00:00:01 10.0.0.2' } } });
  expect(optionsOf(adaptFileToLab(own, file).contents)['mac_prefix']).toBe('f2:93:5d');
});

it('leaves out what newer versions can send, but keeps a local mirror', () => {
  const { contents, leftOut } = adaptFileToLab(
    lab(),
    fileWith({
      Mirror: { m: { name: 'near', type: 'local', sink: 'vm1' } },
      DHCP_Relay: { d: { servers: '192.0.2.67' } },
      Sample_Collector: { c: { id: 1 } },
      Sample: { s: { collectors: ['uuid', 'c'] } },
      Sampling_App: { a: { type: 'drop' } },
      Logical_Router: { r: { options: map({ 'dynamic-routing': 'true', chassis: 'gw' }) } },
    }),
  );
  expect(leftOut.map(({ what }) => what).slice(1)).toEqual([
    '1 DHCP relay (DHCP_Relay)',
    '1 sample collector (Sample_Collector)',
    '1 sampling rule (Sample)',
    '1 sampling application (Sampling_App)',
    '1 option for dynamic routing',
  ]);
  expect([all(contents, 'Mirror').length, all(contents, 'Logical_Router')]).toEqual([
    1,
    [{ options: map({ chassis: 'gw' }) }],
  ]);
});

it("names the columns with values that the lab's schema lacks", () => {
  const { leftOut } = adaptFileToLab(lab(), fileWith({ ACL: { a: { former: 'x', unused: ['set', []] } } }));
  expect(leftOut.at(-1)).toEqual({ what: 'ACL.former', why: 'Not in the schema 7.11.0.' });
});

it('converts a newer schema, and names the rows with values that only it allows', () => {
  const rows = {
    ACL: { old: { action: 'drop', tier: 3 }, action: { action: 'later' }, tier: { action: 'drop', tier: 9 } },
    QoS: { q: { action: ['map', [['later', 1]]] } },
    Logical_Switch: { s: { acls: ['set', ['old', 'action', 'tier'].map((id) => ['uuid', id])] } },
  };
  const { format, leftOut, contents } = adaptFileToLab(lab(), fileWith(rows, { version: '7.100.0' }));
  expect(format).toBe('standalone database, schema 7.100.0, converted to 7.11.0');
  expect(
    leftOut
      .at(-1)
      ?.what.match(/\w+\.\w+/g)
      ?.toSorted(),
  ).toEqual(['ACL.action', 'ACL.tier', 'QoS.action']);
  expect(contents.rows('Logical_Switch').get('s')).toEqual({ acls: ['set', [['uuid', 'old']]] });
});

const backup = northboundFile('site-23.03-backup');

it.each([
  ['is a Southbound', fileWith({}, { name: 'OVN_Southbound', version: '20.41.0' })],
  ['is the database Open_vSwitch', fileWith({}, { name: 'Open_vSwitch' })],
  ['has a schema but no rows', { name: 'nb.db', content: backup.subarray(0, backup.indexOf('OVSDB JSON', 1)) }],
])('refuses a file that %s', (why, file) => {
  expect(() => adaptFileToLab(lab(), file)).toThrow(
    expect.objectContaining({ code: 'input/invalid', message: expect.stringContaining(`nb.db ${why}`) }),
  );
});

const serverWith = ({ content }: { readonly content: Buffer }, file = Buffer.of()) =>
  ({
    lab: { request: {} },
    workspace: { node: 'node-1', scriptCommand: () => [], streamScriptOutput: () => Readable.from(file) },
    operator: {
      runWithLargeOutput: async () => content.toString(),
      attempt: async () => ({ exitCode: 0, stdout: '' }),
    },
  }) as unknown as DataServer;
const dataInput = { fileNamesText: 'nb.db', addsToExistingData: false, requireMemory: () => {} };

it('saves neither the rows of test clients nor the mark of a load', async () => {
  const { contents } = adaptFileToLab(lab(), site);
  contents.editRows('NB_Global', (row) => addLoadedMarker(row, '1'));
  contents.rows('DNS').set('test', { external_ids: map({ 'quorate-canary': 'a' }) });
  contents.rows('DNS').set('own', { records: map({ web: '10.1.0.11' }) });
  const { content } = await northboundData({ idleMiB: 0 }).save(
    serverWith({ content: Buffer.from(contents.toFile()) }),
  );
  expect((await buffer(Readable.from(content))).toString()).not.toContain('quorate');
  expect([
    ...parseOvsdbFile(await buffer(Readable.from(content)))
      .rows('DNS')
      .keys(),
  ]).toEqual(['own']);
});

it('expects more memory for more ports, for a large set of addresses, and for what it replaces', async () => {
  const needs = async (rows: Parameters<typeof fileWith>[0], replaced: typeof rows = {}) =>
    (await northboundData({ idleMiB: 60 }).check(serverWith(fileWith(replaced), fileWith(rows).content), dataInput))
      .description.memoryMiB;
  const numbers = (length: number) => Array.from({ length }, (_, n) => `10.1.${n >> 8}.${n % 256}`);
  expect(await needs({})).toBeLessThan(70);
  expect(await needs({}, { ACL: Object.fromEntries(numbers(3000).map((n) => [n, {}])) })).toBeGreaterThan(100);
  expect(await needs({ Logical_Switch_Port: Object.fromEntries(numbers(3000).map((n) => [n, {}])) })).toBeGreaterThan(
    256,
  );
  expect(await needs({ Address_Set: { a: { addresses: ['set', numbers(60_000)] } } })).toBeGreaterThan(80);
});
