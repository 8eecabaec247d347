import { expect, it, onTestFinished } from 'vitest';
import { createLabId, mayBeTemporaryLab } from '../../engines/lab-id.ts';
import { isReservedLabName, reserveName } from './reserved-names.ts';

it('marks a lab as temporary only if the process that deploys it has reserved its name', async () => {
  const { name, release } = await reserveName('run');
  onTestFinished(release);
  const nameOfOtherProcess = name.replace(/....$/, 'zzzz');
  const isTemporary = (lab: string) => mayBeTemporaryLab(createLabId(isReservedLabName(lab)));
  expect([name, `${name}-2`, nameOfOtherProcess].map(isTemporary)).toEqual([true, true, false]);
});
