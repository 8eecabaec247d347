import { expect, it } from 'vitest';
import { LabError } from '../../../shared/errors.ts';
import { addBuildFix } from './build-fix.ts';

it('advises a build of Quorate if the programs for the nodes are missing', () => {
  const detail = 'COPY failed: file not found in build context: stat dist/: file does not exist';
  const error = addBuildFix(new LabError('image/build-failed', 'The build failed.', { detail }));
  expect((error as LabError).fix).toContain('`npm run build`');
});

it('advises a login if the registry refuses the image of a FROM line', () => {
  const detail = 'toomanyrequests: You have reached your pull rate limit.';
  const error = addBuildFix(new LabError('image/build-failed', 'The build failed.', { detail }));
  expect((error as LabError).fix).toContain('Log in');
});
