import { describe, expect, test } from 'vitest';
import { buildLxdEvidence } from '../../../../test/fakes/products/lxd-evidence.ts';
import { dqlite } from '../../../../test/fakes/shared/replicas.ts';
import { buildViewWithLinkFaults } from '../../../../test/fakes/shared/linked.ts';
import { analyseFaults } from '../../../../shared/incident/faults.ts';
import { buildAbsenceWarnings, withRootCauses } from '../../../../shared/verdict/root-causes.ts';
import type { ClusterMember } from './cluster-members.ts';
import { lxdSources } from './sources.ts';
import { ProblemDebouncer } from '../../../core/observers/problem-debouncer.ts';
import { findLeftovers, buildLxdWarnings } from './warnings.ts';
import type { LxdWarningFacts } from './warning-facts.ts';

const database = dqlite(['up', 'up', 'up']);
const raft = (database.replicas[0]?.servers ?? []).map(({ id, address }) => ({ id, address, role: 'voter' }));
const rows = raft.map(({ address }, i) => ({ name: `node-${i + 1}`, address, state: 0 }));
const names = ['node-1', 'node-2', 'node-3'];
const members = raft.map(({ address }) => ({ address, failureDomain: 'default' }) as ClusterMember);
const facts = (more: Partial<LxdWarningFacts>): LxdWarningFacts => ({
  lab: 'a',
  sources: lxdSources,
  database,
  impairments: new Map(),
  upgrade: null,
  leftovers: [],
  apiError: null,
  evidence: buildLxdEvidence(),
  memberRows: rows,
  members,
  findNodeByAddress: (address) => {
    const number = /\.1(\d):8443$/.exec(address)?.[1];
    return number === undefined ? null : `node-${number}`;
  },
  respondingNodes: names,
  ...more,
});
/** Returns the warnings of one lab at a time. */
const make =
  (lasting = new ProblemDebouncer()) =>
  (now: number, more: Partial<LxdWarningFacts> = {}) =>
    lasting.runRound(now, (lasts) => buildLxdWarnings(facts(more), lasts));
/** The warnings after a condition has lasted this long. */
const after = (ms: number, more: Partial<LxdWarningFacts>) => {
  const warnings = make();
  expect(warnings(0, more).filter(({ code }) => code !== 'database/no-quorum')).toEqual([]);
  return warnings(ms, more);
};

describe('the warnings of LXD', () => {
  test('are empty for a healthy lab', () => {
    expect(after(60_000, {})).toEqual([]);
  });

  test('name a lost majority, how to bring back each voter, and how to recover without them', () => {
    const lost = dqlite(['gone', 'paused', 'up'], false);
    expect(make()(0, { database: lost, members: null, memberRows: null })).toEqual([
      {
        code: 'database/no-quorum',
        message:
          "dqlite has no quorum. 1 of 3 voters responds, 2 are needed. LXD's API hangs until then; instances keep running.",
        fix: 'Start node-1 · Resume node-2. If they are lost for good: `quorate do a recover-quorum node-3` runs `lxd cluster recover-from-quorum-loss`.',
        remedies: [{ do: 'action', action: 'recover-quorum', node: 'node-3' }],
        subjects: ['node-1', 'node-2'],
        database: 'dqlite',
      },
    ]);
  });

  test('name a leftover in Raft if it lasts', () => {
    const left = { id: '9', address: '172.28.31.19:8443', role: 'voter' };
    const warning = {
      code: 'database/leftover',
      subjects: ['172.28.31.19:8443'],
      message: 'node-9 (172.28.31.19:8443) is a leftover: a voter of the database, but not a member.',
      fix: '`quorate do a remove-raft-node --set address=172.28.31.19:8443`',
      remedies: [{ do: 'action', action: 'remove-raft-node', settings: { address: '172.28.31.19:8443' } }],
      node: 'node-9',
      database: 'dqlite',
    };
    expect(make()(0, { leftovers: [left] })).toEqual([warning]);
    const lasting = new ProblemDebouncer();
    const at = (now: number) => lasting.runRound(now, (lasts) => findLeftovers([...raft, left], rows, lasts));
    // While a member is removed, this is normal.
    expect([at(1000), at(5999), at(6000)]).toEqual([[], [], [left]]);
  });

  test('name the row of a join that hangs, but not of one in progress', () => {
    const pending = [...rows, { name: 'node-4', address: '172.28.31.14:8443', state: 1 }];
    expect(after(14_999, { memberRows: pending })).toEqual([]);
    expect(after(15_000, { memberRows: pending })).toMatchObject([{ code: 'member/pending', node: 'node-4' }]);
  });

  test('name a running node that is not a member, unless the members are unknown', () => {
    expect(after(5000, { respondingNodes: [...names, 'node-4'] })).toMatchObject([
      {
        code: 'node/not-a-member',
        node: 'node-4',
        message: 'node-4 is running, but is not a member of the LXD cluster.',
      },
    ]);
    const unlisted = after(5000, { respondingNodes: [...names, 'node-4'], members: null });
    expect(unlisted.map(({ code }) => code)).toEqual(['database/api-silent']);
  });

  test('say that LXD does not respond although its database has a leader', () => {
    expect(after(2999, { members: null })).toEqual([]);
    expect(after(3000, { members: null })).toMatchObject([
      { code: 'database/api-silent', message: "LXD's API does not respond, although node-1 leads the database." },
    ]);
  });

  test.each([
    ['gone', 'stopped'],
    ['paused', 'paused'],
  ] as const)('put a silent API down to a member that is %s, and still advise waiting', (kind, state) => {
    const degraded = dqlite(['up', 'up', kind]);
    const base = buildViewWithLinkFaults([degraded], []);
    const nodes = base.nodes.map((node) => (node.name === 'node-3' ? { ...node, state } : node));
    const warnings = [
      ...after(3000, { database: degraded, members: null }),
      ...buildAbsenceWarnings({ ...base, nodes }).map(({ warning }) => warning),
    ];
    const { faults, explainedWarnings } = analyseFaults(withRootCauses({ ...base, nodes, warnings }), []);
    expect(faults.map(({ key }) => key)).toEqual(['node node-3']);
    expect(explainedWarnings).toMatchObject([{ code: 'database/api-silent', fix: expect.stringMatching(/^Wait/) }]);
  });

  test('quote what a follower keeps reporting about its clock', () => {
    const text = 'leaderTime: 2026-12-26 10:00:00 +0000 UTC, localTime: 2026-12-26 10:07:00 +0000 UTC';
    const productWarnings = ['node-1', 'node-2'].map((node) => ({ node, failedNode: null, text }));
    const [evidence, at] = [buildLxdEvidence({}, { productWarnings }), make()];
    expect(at(0, { evidence })).toEqual([]);
    expect(at(15_000, { evidence })).toMatchObject([{ code: 'member/clock', node: 'node-2', quote: { text } }]);
  });

  test('advise no restart for voters whose daemon does not respond', () => {
    const [{ fix } = {}] = make()(0, {
      database: dqlite(['silent', 'gone', 'up'], false),
      members: null,
      memberRows: null,
    });
    expect(fix).toMatch(/^Start the daemon of node-1 · Start node-2\./);
  });

  test('count the time again after an interruption', () => {
    const warnings = make();
    const strange = { respondingNodes: [...names, 'node-4'] };
    warnings(0, strange);
    warnings(3000);
    warnings(4000, strange);
    expect(warnings(8999, strange)).toEqual([]);
    expect(warnings(9000, strange)).toHaveLength(1);
  });
});
