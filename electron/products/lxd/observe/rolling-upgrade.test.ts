import { expect, test } from 'vitest';
import { detectRollingUpgrade } from './rolling-upgrade.ts';

/** Members with Incus 6.0, or 7.0 if they are upgraded; see `upgrade-incus.txt`. */
const rowsOf = (...upgraded: readonly number[]) =>
  [1, 2, 3].map((n) => ({
    name: `node-${n}`,
    address: `172.28.31.1${n}:8443`,
    ...(upgraded.includes(n) ? { schema: 77, api_extensions: 562 } : { schema: 73, api_extensions: 450 }),
  }));
const nodeAt = (address: string) => `node-${/\.1(\d):/.exec(address)?.[1]}`;
const sentence = (notServing: readonly string[], ...upgraded: readonly number[]) =>
  detectRollingUpgrade({ nonServingNodes: notServing, versionRows: rowsOf(...upgraded), findNodeByAddress: nodeAt })
    ?.progressSentence;

test('finds out from the versions of the members which ones wait for which others', () => {
  expect(
    detectRollingUpgrade({ nonServingNodes: ['node-3'], versionRows: rowsOf(3), findNodeByAddress: nodeAt }),
  ).toEqual({
    waitingNodes: ['node-3'],
    outdatedNodes: ['node-1', 'node-2'],
    progressSentence: 'node-3 waits for the upgrade of node-1 and node-2',
  });
  expect(sentence(['node-1', 'node-2'], 1, 2)).toBe('node-1 and node-2 wait for the upgrade of node-3');
  // API extensions alone differ between the versions of LXD.
  const rows = rowsOf(1, 2, 3).map((row, i) => (i === 0 ? { ...row, api_extensions: 318 } : row));
  expect(
    detectRollingUpgrade({ nonServingNodes: ['node-2'], versionRows: rows, findNodeByAddress: nodeAt })?.outdatedNodes,
  ).toEqual(['node-1']);
});

test('a daemon that serves no requests for another reason does not wait for an upgrade', () => {
  expect(sentence(['node-1'])).toBeUndefined();
  expect(sentence(['node-1'], 3)).toBeUndefined();
  expect(sentence([], 3)).toBeUndefined();
  expect(
    detectRollingUpgrade({ nonServingNodes: ['node-1'], versionRows: null, findNodeByAddress: nodeAt }),
  ).toBeNull();
});
