import { expect, it } from 'vitest';
import type { LabView } from '../../shared/model/lab.ts';
import { createHandlers, type HandlerDependencies } from './handlers.ts';
import { createDirectClient } from '../lib/rpc/direct-client.ts';

it.each([
  [{}, ['bound', 'unbound']],
  [{ boundPortsOnly: true }, ['bound']],
])('sends the logical ports of a lab that was asked for with %o: %o', async (options, names) => {
  const ports = [
    { name: 'bound', node: 'node-1' },
    { name: 'unbound', node: null },
  ];
  const watch = (_lab: string, onView: (view: unknown) => void) => (onView({ logical: { ports } }), () => {});
  const handlers = createHandlers({ labs: { watch } } as unknown as HandlerDependencies);
  const client = createDirectClient(() => handlers);
  const view = await new Promise<LabView>((resolve) => client.subscribe('lab', { lab: 'a', ...options }, resolve));
  expect(view.logical.ports.map(({ name }) => name)).toEqual(names);
});
