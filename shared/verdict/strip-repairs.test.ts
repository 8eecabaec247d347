import { expect, it } from 'vitest';
import { buildVerdictInput } from '../../test/fakes/shared/judged.ts';
import { cluster } from '../../test/fakes/shared/replicas.ts';
import { threeVoters } from '../../test/fakes/shared/states.ts';
import type { VerdictInput } from './verdict-types.ts';
import { listHeadlineRepairs } from './strip-repairs.ts';
import { computeVerdict } from './verdict.ts';

const offered = (lab: VerdictInput, canResize = true) =>
  listHeadlineRepairs(lab, computeVerdict(lab, 0), { actions: [], canResize });
const small = buildVerdictInput([cluster(['up', 'up'])]);
const warnings = [{ code: 'database/even-voters', message: '', remedies: [{ do: 'heal' }] }] as const;

it('offers another member to a healthy lab that is too small, if nothing else helps and it can grow', () => {
  expect(offered(small)).toEqual([{ do: 'add-member' }]);
  expect(offered({ ...small, warnings })).toEqual([{ do: 'heal' }]);
  expect(offered(small, false)).toEqual([]);
  expect(listHeadlineRepairs(small, computeVerdict(small, 0), undefined)).toEqual([]);
  expect(offered(buildVerdictInput([cluster(['up', 'up', 'silent'])]))).toEqual([]);
});

it('offers nothing beside a green headline, or while checks run', () => {
  const green = { ...buildVerdictInput([threeVoters()]), warnings };
  expect([offered(green), offered({ ...green, unsettled: true })]).toEqual([[], []]);
});
