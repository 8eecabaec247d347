import { expect, it } from 'vitest';
import { LabError } from '../../../shared/errors.ts';
import { addBuildFix, findBuildCause } from './build-fix.ts';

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

const docker = (...output: string[]) =>
  [
    'Step 2/3 : RUN true',
    'earlier output',
    'Step 3/3 : RUN make',
    ' ---> Running in fb68f8fdbb78',
    ...output,
    'Removing intermediate container fb68f8fdbb78',
    "The command '/bin/sh -c make' returned a non-zero code: 2",
  ].join('\n');

it.each([
  [docker('cc -c a.c', 'make: *** [a.o] Error 1'), 'make: *** [a.o] Error 1'],
  [docker('E: Unable to locate package jqq', 'E: Sub-process failed'), 'E: Unable to locate package jqq'],
  [docker(), "The command '/bin/sh -c make' returned a non-zero code: 2"],
  [
    'STEP 1/2: FROM a\nSTEP 2/2: COPY b /\nbuilding at STEP "COPY b /": no such file',
    'building at STEP "COPY b /": no such file',
  ],
])('finds the cause in %j', (log, cause) => expect(findBuildCause(log)).toBe(cause));
