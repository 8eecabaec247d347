import { expect, it } from 'vitest';
import { withReplicaOverrides } from '../../../test/fakes/shared/judged.ts';
import { threeNodeLab } from '../../../test/fakes/shared/lab-view.ts';
import { cluster } from '../../../test/fakes/shared/replicas.ts';
import { createNoResponseError } from './no-response.ts';

it('advises a restart only of nodes that were all seen to fail', () => {
  const failed = cluster(['up', 'silent', 'silent']);
  const describe = (database: typeof failed) => {
    const { message, fix } = createNoResponseError(threeNodeLab([database]), ['node-2', 'node-3'], 'who leads');
    return `${message} ${fix}`;
  };
  expect(describe(failed)).toContain('restart node-2 and node-3');
  expect(describe(withReplicaOverrides(failed, { 'node-3': { asking: true } }))).toBe(
    'Quorate has heard nothing from node-3, so it is unknown who leads. Try again. This computer or the engine may be busy.',
  );
});
