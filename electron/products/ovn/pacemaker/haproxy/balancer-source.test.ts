import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { usualTiming } from '../../../../../test/fakes/engines/fake-sockets.ts';
import type { NodeSocket, NodeSockets } from '../../../../engines/nodes/node-sockets.ts';
import { readPacemakerFixture } from '../../../../../test/fakes/products/pacemaker-opinions.ts';
import { BalancerSource } from './balancer-source.ts';

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

it('a balancer is late for a while before it counts as not responding', async () => {
  let answers = true;
  const open = (): NodeSocket => {
    let emit: (text: string) => void = () => {};
    let ended: (reason: string) => void = () => {};
    return {
      write: () => {
        if (!answers) return;
        queueMicrotask(() => {
          emit(readPacemakerFixture('show-stat.csv'));
          ended('end of file');
        });
      },
      onText: (listener) => (emit = listener),
      onClose: (listener) => (ended = listener),
      onListening: () => {},
      onAbsent: () => {},
      close: () => {},
    };
  };
  const sockets = { open, ...usualTiming } as unknown as NodeSockets;
  const source = new BalancerSource({ sockets, node: 'balancer', now: () => Date.now(), onChange: () => {} });
  await vi.advanceTimersByTimeAsync(100);
  expect([source.answers, source.isResponseLate]).toEqual([true, false]);
  answers = false;
  await vi.advanceTimersByTimeAsync(5000);
  expect([source.answers, source.isResponseLate]).toEqual([false, true]);
  await vi.advanceTimersByTimeAsync(6000);
  expect([source.answers, source.isResponseLate]).toEqual([false, false]);
  source.close();
});
