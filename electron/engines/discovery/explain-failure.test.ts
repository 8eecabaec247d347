import { expect, it } from 'vitest';
import { getDockerPackages } from './explain-failure.ts';

it.each([
  ['ID=debian\nVERSION_ID="12"\n', 'docker.io'],
  ['ID=debian\nVERSION_ID="13"\n', 'docker.io docker-cli'],
  // Debian's next release has no number yet.
  ['ID=debian\n', 'docker.io docker-cli'],
  ['ID=ubuntu\nVERSION_ID="24.04"\n', 'docker.io'],
])('knows the packages of Docker on %j', (system, packages) => {
  expect(getDockerPackages(system)).toBe(packages);
});
