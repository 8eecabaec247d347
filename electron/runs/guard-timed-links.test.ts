import { expect, test, vi } from 'vitest';
import { LabError } from '../../shared/errors.ts';
import { guardTimedLinks } from './guard-timed-links.ts';

test('the guard looks again after an error of the engine', async () => {
  const links = [{ from: 'node-1', to: 'node-2', until: Date.now() + 15_000 }];
  const find = vi
    .fn()
    .mockResolvedValueOnce({ networks: [{ labels: {}, links }] })
    .mockRejectedValueOnce(new LabError('engine/unreachable', 'No response.'))
    .mockResolvedValue({ networks: [] });
  await guardTimedLinks({ labs: { find } } as never, 'timed', vi.fn(), new AbortController().signal);
  expect(find).toHaveLastResolvedWith({ networks: [] });
});
