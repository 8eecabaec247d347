import { expect, it } from 'vitest';
import { buildHaproxyConfig } from './haproxy-config.ts';

const config = buildHaproxyConfig(
  [
    { name: 'p1', address: '10.233.0.21' },
    { name: 'p2', address: '10.233.0.22' },
  ],
  { nbPort: 6641, sbPort: 16642 },
  'transact',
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
