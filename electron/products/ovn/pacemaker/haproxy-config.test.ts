import { execFileSync } from 'node:child_process';
import { describe, expect, it } from 'vitest';
import { buildCheckEdit, buildHaproxyConfig, buildServerEdit } from './haproxy-config.ts';

const config = buildHaproxyConfig(
  [
    { name: 'p1', address: '10.233.0.21' },
    { name: 'p2', address: '10.233.0.22' },
  ],
  { nbPort: 6641, sbPort: 16642 },
);

it('checks every server of both databases with a delete that matches nothing', () => {
  for (const [schema, table] of [
    ['OVN_Northbound', 'Logical_Switch'],
    ['OVN_Southbound', 'Chassis'],
  ])
    expect(config).toContain(
      `    tcp-check send '{"id":0,"method":"transact","params":["${schema}",{"op":"delete","table":"${table}","where":[["name","==","__lb_probe__"]]}]}'\n    tcp-check expect string "count"\n`,
    );
  expect(config).toContain('backend sb\n    option tcp-check\n    tcp-check connect\n');
  expect(config).toContain('    server p1 10.233.0.21:6641 check\n    server p2 10.233.0.22:6641 check\n');
  expect(config).toContain('    bind :16642\n    default_backend sb\n');
});

describe.skipIf(process.platform === 'win32')('an edit', () => {
  const servers = (...numbers: number[]) => numbers.map((one) => ({ name: `node-${one}`, address: `10.0.0.1${one}` }));
  const customised = (...numbers: number[]) =>
    `${buildHaproxyConfig(servers(...numbers), { nbPort: 6641, sbPort: 6642 }).replaceAll(/ check$/gm, ' check maxconn 9')}backend own\n    server web 10.0.0.13:80\n`;
  const edit = (program: string, input: string) =>
    execFileSync('perl', ['-0777', '-pe', program], { input, encoding: 'utf8' });

  it('of the servers keeps all other lines, and gives a new server the options of the others', () => {
    expect(edit(buildServerEdit(servers(1, 2, 3, 4)), customised(1, 2))).toBe(customised(1, 2, 3, 4));
    expect(edit(buildServerEdit(servers(2)), customised(1, 2, 3))).toBe(customised(2));
  });

  it('of the health check can be reverted', () => {
    const connectOnly = edit(buildCheckEdit('connect'), customised(1, 2));
    expect(connectOnly).not.toContain('tcp-check');
    expect(edit(buildCheckEdit('transact'), connectOnly)).toBe(customised(1, 2));
  });
});
