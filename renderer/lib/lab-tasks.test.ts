import { expect, test } from 'vitest';
import { formatContainerNames } from './lab-tasks.ts';

test('the question before a destroy does not list containers that are gone', () => {
  const node = (name: string, state: 'running' | 'gone') => ({ name, state, cut: false });
  const nodes = [node('node-1', 'running'), node('node-2', 'gone'), node('node-3', 'running')];
  expect(formatContainerNames('a', nodes)).toBe('a-node-1, -node-3');
  expect(formatContainerNames('a', [node('node-1', 'gone')])).toBe('');
});
