import { describe, expect, it } from 'vitest';
import { activeBackup } from '../../../../../test/fakes/shared/replicas.ts';
import { verdictOf } from '../../../../../shared/verdict/verdict.ts';
import { readCrmMon } from './crm-mon.ts';
import { blockerOf, withBlockers, type Blocker } from './blockers.ts';
import { membershipView } from './membership.ts';
import { opinionOf, recorded } from '../../../../../test/fakes/products/pacemaker-opinions.ts';
import type { Scores } from './scores.ts';

const nodes = ['node-1', 'node-2', 'node-3'];
/** `crm_mon` of a healthy cluster, with these attributes of node-3 changed. */
const monWith = (change: Readonly<Record<string, string>> = {}, report = recorded('crm-mon.xml')) => {
  const lines = report.replaceAll('name="p', 'name="node-').split('\n');
  const changed = lines.map((line) =>
    line.includes('<node name="node-3" id="3" online')
      ? Object.entries(change).reduce(
          (text, [name, value]) => text.replace(new RegExp(` ${name}="[^"]*"`), ` ${name}="${value}"`),
          line,
        )
      : line,
  );
  return readCrmMon(changed.join('\n'));
};
const blocked = monWith(
  {},
  recorded('crm-mon.xml').replace(
    /(<node name="p3">\s*<resource_history id="ovndb_servers"[^>]*)>/,
    '$1 fail-count="1000000">',
  ),
);

/** The headline and the cells for three nodes that all respond, with their blockers. */
function verdict(mon: ReturnType<typeof monWith>, scores: Scores | null = null) {
  const found = nodes.flatMap((node): [string, Blocker][] => {
    const blocker = blockerOf(mon, node, ['ovndb_servers', 'VirtualIP'], scores);
    return blocker === null ? [] : [[node, blocker]];
  });
  const corosync = membershipView(
    nodes.map((node, index) => {
      const own = opinionOf(`p${index + 1}`);
      const links =
        own.corosync?.members.map((member) => ({ ...member, name: member.name.replace('p', 'node-') })) ?? [];
      const opinion = {
        ...own,
        pacemaker: mon,
        corosync: own.corosync && { ...own.corosync, members: links },
        configured: [],
      };
      return {
        node,
        state: 'running',
        cut: false,
        answers: true,
        asking: false,
        lastAnswerAt: 1,
        opinion,
      } as const;
    }),
    null,
  );
  const nb = activeBackup(['active', 'backup', 'backup'], 1, { promotedBy: 'Pacemaker' });
  const databases = [corosync, nb].map((database) => withBlockers(database, new Map(found)));
  const { text, detail, cells } = verdictOf(
    { state: 'complete', nodes: nodes.map((name) => ({ name, state: 'running' })), databases },
    0,
  );
  return [text, detail, ...cells.map(({ words }) => words)];
}

describe('a node that responds', () => {
  it('votes, and can take over, if Pacemaker has nothing against it', () => {
    expect(verdict(monWith())).toEqual([
      'Can lose any 1 node',
      '',
      '3 of 3 voting · can lose 1',
      '1 active, 2 backups · promotion by Pacemaker',
    ]);
  });

  it.each([
    [{ online: 'false' }, 'node-3 responds, but its status in Pacemaker is OFFLINE'],
    [{ unclean: 'true' }, 'node-3 responds, but its status in Pacemaker is UNCLEAN (online)'],
    [{ pending: 'true' }, 'node-3 is still joining the cluster'],
  ])('neither votes nor can take over if it is offline or joining: %o', (change, why) => {
    expect(verdict(monWith(change))).toEqual([
      'Cannot lose another node',
      why,
      '2 of 3 voting · can lose 0',
      '1 active, 1 of 2 backups can take over · promotion by Pacemaker',
    ]);
  });

  it.each([
    ['standby', monWith({ standby: 'true' }), 'it is in standby', 'pcs node unstandby node-3'],
    ['on-fail', monWith({ standby_onfail: 'true' }), 'it is in standby after a failure', 'pcs resource cleanup'],
    ['maintenance', monWith({ maintenance: 'true' }), 'it is in maintenance', 'pcs node unmaintenance node-3'],
    ['blocked', blocked, 'ovndb_servers is blocked there after a failure', 'pcs resource cleanup ovndb_servers'],
  ])('votes but cannot take over: %s', (_, mon, why, fix) => {
    expect(verdict(mon)).toEqual([
      'Can lose any 1 node',
      `node-3 cannot take over: ${why}`,
      '3 of 3 voting · can lose 1',
      '1 active, 1 of 2 backups can take over · promotion by Pacemaker',
    ]);
    expect(blockerOf(mon, 'node-3', ['ovndb_servers'], null)?.impairment.fix).toBe(fix);
  });

  it('votes but cannot take over if a constraint forbids its promotion', () => {
    // The promotion scores after `pcs resource ban ovndb_servers-master node-3 --promoted`.
    const promotion = [
      { resource: 'ovndb_servers', node: 'node-1', score: '10' },
      { resource: 'ovndb_servers', node: 'node-2', score: '5' },
      { resource: 'ovndb_servers', node: 'node-3', score: '-INFINITY' },
    ];
    expect(verdict(monWith(), { promotion, allocation: [] })).toEqual([
      'Can lose any 1 node',
      'node-3 cannot take over: a constraint forbids its promotion',
      '3 of 3 voting · can lose 1',
      '1 active, 1 of 2 backups can take over · promotion by Pacemaker',
    ]);
  });
});
