import { readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { parseShowStat } from './show-stat.ts';

const recorded = readFileSync(new URL('../../../../../test/fixtures/ha/show-stat.csv', import.meta.url), 'utf8');

/** The output of `echo 'show stat' | socat - /run/haproxy.sock | cut -d, -f1,2,18,37` (HAProxy 2.6.12). */
const cut = (...rows: string[]) =>
  ['# pxname,svname,status,check_status', 'ovn_nb,FRONTEND,OPEN,', ...rows, ''].join('\n');

describe('show stat', () => {
  it('reads the servers of each backend, with their checks, sessions and last change (HAProxy 2.6.12)', () => {
    const backends = parseShowStat(recorded);
    expect(backends.map(({ name, status }) => [name, status])).toEqual([
      ['nb', 'UP'],
      ['sb', 'UP'],
    ]);
    expect(backends[0]?.servers).toEqual([
      { name: 'node-1', status: 'UP', isUp: true, lastCheckResult: 'L7OK', secondsSinceChange: 34, sessionCount: 3 },
      {
        name: 'node-2',
        status: 'DOWN',
        isUp: false,
        lastCheckResult: 'L7TOUT',
        secondsSinceChange: 34,
        sessionCount: 0,
      },
    ]);
  });

  it('reads columns by their names, so that some may be missing', () => {
    const rows = ['nb,p1,UP,L7OK', 'nb,p2,DOWN,* L7TOUT', 'nb,p3,DOWN,L4CON', 'nb,BACKEND,UP,', 'stats,FRONTEND,OPEN,'];
    expect(parseShowStat(cut(...rows))).toEqual([
      {
        name: 'nb',
        status: 'UP',
        servers: [
          {
            name: 'p1',
            status: 'UP',
            isUp: true,
            lastCheckResult: 'L7OK',
            secondsSinceChange: null,
            sessionCount: null,
          },
          {
            name: 'p2',
            status: 'DOWN',
            isUp: false,
            lastCheckResult: 'L7TOUT',
            secondsSinceChange: null,
            sessionCount: null,
          },
          {
            name: 'p3',
            status: 'DOWN',
            isUp: false,
            lastCheckResult: 'L4CON',
            secondsSinceChange: null,
            sessionCount: null,
          },
        ],
      },
    ]);
  });

  it.each([
    ['UP 1/2', true],
    ['no check', true],
    ['DOWN 1/2', false],
    ['MAINT', false],
    ['DRAIN', false],
    ['NOLB', false],
  ])('sends to a server that is %s: %s', (status, up) => {
    expect(parseShowStat(cut(`nb,p1,${status},`, 'nb,BACKEND,UP,'))[0]?.servers[0]).toMatchObject({
      status,
      isUp: up,
      lastCheckResult: null,
    });
  });

  it('reads quoted values', () => {
    const text = '# pxname,svname,last_chk,status\nnb,p1,"closed, at ""step"" 2",DOWN\nnb,BACKEND,,DOWN\n';
    expect(parseShowStat(text)[0]?.servers[0]?.status).toBe('DOWN');
  });

  it.each(['', 'Unknown command.', '{"a":1}'])('refuses other output (%j)', (text) => {
    expect(() => parseShowStat(text)).toThrow(expect.objectContaining({ code: 'source/unreadable' }));
  });
});
