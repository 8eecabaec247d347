import { expect, it } from 'vitest';
import { labOf } from '../../test/fakes/shared/judged.ts';
import { cluster } from '../../test/fakes/shared/replicas.ts';
import { threeVoters } from '../../test/fakes/shared/states.ts';
import type { Judged } from './judged.ts';
import { stripRepairs } from './strip-repairs.ts';
import { verdictOf } from './verdict.ts';

const offered = (lab: Judged, canResize = true) => stripRepairs(lab, verdictOf(lab, 0), { actions: [], canResize });
const small = labOf([cluster(['up', 'up'])]);
const warnings = [{ code: 'database/even-voters', message: '', remedies: [{ do: 'heal' }] }] as const;

it('offers another member to a healthy lab that is too small, if nothing else helps and it can grow', () => {
  expect(offered(small)).toEqual([{ do: 'add-member' }]);
  expect(offered({ ...small, warnings })).toEqual([{ do: 'heal' }]);
  expect(offered(small, false)).toEqual([]);
  expect(stripRepairs(small, verdictOf(small, 0), undefined)).toEqual([]);
  expect(offered(labOf([cluster(['up', 'up', 'silent'])]))).toEqual([]);
});

it('offers nothing beside a green headline, or while checks run', () => {
  const green = { ...labOf([threeVoters()]), warnings };
  expect([offered(green), offered({ ...green, unsettled: true })]).toEqual([[], []]);
});
