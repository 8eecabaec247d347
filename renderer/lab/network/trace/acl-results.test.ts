import { expect, it } from 'vitest';
import { buildTestAcl, buildTestNetwork, buildTestSwitch } from '../../../../test/fakes/shared/networks.ts';
import type { TraceHop } from '../../../../shared/network/trace.ts';
import { listHopAcls, describeAclAction, findDecidingHopIndex, inferAclResult } from './acl-results.ts';

const inbound = { direction: 'from-lport' };
const acls = [
  buildTestAcl('high', 3, 'allow'),
  buildTestAcl('same', 2, 'allow'),
  buildTestAcl('out', 2, 'drop'),
  buildTestAcl('low', 1, 'allow'),
  buildTestAcl('later', 9, 'allow', { tier: 1 }),
  buildTestAcl('in-high', 3, 'allow', inbound),
  buildTestAcl('in', 2, 'drop', inbound),
];
const hop = (name: string, rest: Partial<TraceHop> = {}): TraceHop => ({
  kind: 'switch',
  id: `ls ${name}`,
  name,
  node: null,
  inPort: null,
  outPort: null,
  state: 'passed',
  text: '',
  stage: null,
  matched: [],
  ...rest,
});
const resultsAt = (at: TraceHop) => acls.map((acl) => inferAclResult(acl, acls, at));

it('only says "no match" of ACLs that come before the one that matched', () => {
  const results = resultsAt(hop('db', { state: 'dropped', stage: 'ls_out_acl_eval', matched: ['acl out'] }));
  expect(results).toEqual(['no-match', 'unknown', 'matches', 'skipped', 'unknown', 'unknown', 'unknown']);
});

it('a packet that is dropped as it enters meets no to-lport ACL', () => {
  const results = resultsAt(hop('db', { state: 'dropped', stage: 'ls_in_acl_eval', matched: ['acl in'] }));
  expect(results).toEqual(['skipped', 'skipped', 'skipped', 'skipped', 'skipped', 'no-match', 'matches']);
});

it('an ACL after the load balancers comes after the others, and does not compete with them', () => {
  const all = [...acls, buildTestAcl('late', 8, 'drop', { ...inbound, afterLb: true })];
  const network = buildTestNetwork({
    acls: all,
    switches: [buildTestSwitch('db', [], { acls: all.map(({ id }) => id) })],
  });
  const at = hop('db', { state: 'dropped', stage: 'ls_in_acl_after_lb_eval', matched: ['acl in-high', 'acl late'] });
  const listed = listHopAcls(network, at);
  expect(listed.map(({ name }) => name).join(' ')).toBe('in-high in late high same out low later');
  expect(listed.slice(0, 3).map((acl) => `${describeAclAction(acl)}: ${inferAclResult(acl, listed, at)}`)).toEqual([
    'allow: matches',
    'drop: skipped',
    'drop, after load balancers: matches',
  ]);
});

it('does not say "no match" of an ACL that was not parsed', () => {
  expect(resultsAt(hop('db', { matched: ['acl low'], unparsed: [{ id: 'acl high', text: '' }] }))[0]).toBe('unparsed');
});

it('explains the last switch with a matching ACL, and never one that the packet did not reach', () => {
  const switches = ['a', 'b', 'c'].map((name) => buildTestSwitch(name, [], { acls: ['acl high'] }));
  const network = buildTestNetwork({ acls, switches });
  const matched = ['acl high'];
  expect(
    findDecidingHopIndex(network, [hop('a', { matched }), hop('b'), hop('c', { matched, state: 'unreached' })]),
  ).toBe(0);
  expect(findDecidingHopIndex(network, [hop('a'), hop('b'), hop('other')])).toBe(1);
  expect(findDecidingHopIndex(network, [hop('other')])).toBe(-1);
});
