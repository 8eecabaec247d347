import { expect, it } from 'vitest';
import { LabError } from '../../../shared/errors.ts';
import { addBuildFix } from './build-fix.ts';

it('advises a build of Quorate if the programs for the nodes are missing', () => {
  const detail = 'COPY failed: file not found in build context: stat dist/: file does not exist';
  const error = addBuildFix(new LabError('image/build-failed', 'The build failed.', { detail }));
  expect((error as LabError).fix).toContain('`npm run build`');
});
