import { expect, it } from 'vitest';
import { omitTitle } from '../../../shared/incident/warning-text.ts';
import type { Warning } from '../../../shared/model/warning.ts';
import { computeVerdict } from '../../../shared/verdict/verdict.ts';
import { buildViewWithLinkFaults } from '../../../test/fakes/shared/linked.ts';
import { activeBackup, cluster } from '../../../test/fakes/shared/replicas.ts';
import { describePresent } from './present.ts';

const message = 'OVN NB is split: node-1 and node-2 accept writes.';
const split: Warning = { code: 'database/split', message, database: 'nb' };

it.each([
  ['OVN NB is split', 'node-1 and node-2 accept writes.'],
  ['2 faults at once', message],
])('states a split once under the title %s', (title, faultText) => {
  const view = buildViewWithLinkFaults([activeBackup(['active', 'active'])], [], { warnings: [split] });
  expect(
    describePresent(view, { verdict: computeVerdict(view, view.at), title, story: null, waits: [] }, null, view.at),
  ).toEqual({
    mark: 'danger',
    text: 'Writes to one active copy do not reach the other',
    risks: [],
  });
  expect(omitTitle(split, title)).toBe(faultText);
});

it('names the node that refuses clients while the others accept writes', () => {
  const warnings = [{ code: 'client/refused', node: 'node-2', message: 'It refuses.' }] as const;
  const view = buildViewWithLinkFaults([cluster(['up', 'up', 'up'])], [], { warnings });
  const card = { verdict: computeVerdict(view, view.at), title: '', story: null, waits: [] };
  expect(describePresent(view, card, null, view.at).text).toBe('Clients cannot write through node-2');
});
