import { expect, it } from 'vitest';
import { ovndbClone } from './commands.ts';
import { findPromotingConstraints } from './takeover.ts';

const onNode = (node: string, score: string, rsc = ovndbClone) =>
  `<rsc_location id="c" rsc="${rsc}" role="Promoted" node="${node}" score="${score}"/>`;
const byRule = (score: string, attribute: string, operation: string, value: string) =>
  `<rsc_location id="c" rsc="${ovndbClone}"><rule role="Promoted" score="${score}"><expression attribute="${attribute}" operation="${operation}" value="${value}"/></rule></rsc_location>`;
const moves = (constraints: string) =>
  findPromotingConstraints(`<configuration><constraints>${constraints}</constraints></configuration>`, 'back', 'active')
    .length > 0;

it.each([
  ['a kept move', onNode('back', 'INFINITY'), true],
  ['a preference above the lead of the active server', onNode('back', '50'), true],
  ['small preferences that add up', onNode('back', '3') + onNode('active', '-3'), true],
  ['a rule for its name', byRule('100', '#uname', 'eq', 'back'), true],
  ['a rule against all other names', byRule('-100', '#uname', 'ne', 'back'), true],
  ['a rule for another attribute', byRule('100', 'site', 'eq', 'a'), true],
  ['a preference below that lead', onNode('back', '3'), false],
  ['a stronger preference for the active node', onNode('back', '50') + onNode('active', 'INFINITY'), false],
  ['a move to a third node', onNode('other', 'INFINITY'), false],
  ['a ban', onNode('back', '-INFINITY'), false],
  ['a constraint of another resource', onNode('back', 'INFINITY', 'other'), false],
])('knows whether %s promotes a node that comes back', (_, constraints, isPromoted) => {
  expect(moves(constraints)).toBe(isPromoted);
});
