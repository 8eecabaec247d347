import { expect, it } from 'vitest';
import { followLab } from './follow-lab.ts';
import type { BackendClient } from './client.ts';

it('continues with the next lab of the same name', () => {
  const open = new Map<string, { value: (value: unknown) => void; end: (error: null) => void }>();
  const subscribe = (topic: string, _input: unknown, value: (value: unknown) => void, end: (error: null) => void) => {
    open.set(topic, { value, end });
    return () => open.delete(topic);
  };
  const seen: unknown[] = [];
  const client = { subscribe } as unknown as Pick<BackendClient, 'subscribe'>;
  const stop = followLab(
    client,
    'a',
    (view) => seen.push(view),
    () => seen.push('end'),
  );
  open.get('lab')?.value('first');
  open.get('lab')?.end(null);
  const labs = open.get('labs')?.value;
  labs?.([{ name: 'a' }]);
  labs?.([{ name: 'b' }]);
  open.delete('lab');
  labs?.([{ name: 'a' }, { name: 'b' }]);
  open.get('lab')?.value('second');
  expect(seen).toEqual(['first', 'end', 'second']);
  expect([...open.keys()]).toEqual(['lab']);
  stop();
  expect(open.size).toBe(0);
});
