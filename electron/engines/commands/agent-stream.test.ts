import { randomBytes } from 'node:crypto';
import { expect, it, vi } from 'vitest';
import { AgentStream } from './agent-stream.ts';

it('sends a large write in small frames, and no more than its window until the agent has passed that on', async () => {
  const frames: Uint8Array[] = [];
  const stream = new AgentStream((_type, bytes = new Uint8Array()) => frames.push(bytes));
  const bytes = randomBytes(2.5 * 2 ** 20);
  const written = new Promise((resolve) => stream.write(bytes, resolve));
  expect(frames.map(({ length }) => length)).toEqual(Array(16).fill(65_536));
  stream.acknowledge(2 ** 20);
  expect(frames).toHaveLength(32);
  stream.acknowledge(2 ** 20);
  await written;
  expect(Buffer.concat(frames).equals(bytes)).toBe(true);
});

it('drops the rest of a write when its command has ended', async () => {
  const send = vi.fn();
  const stream = new AgentStream(send);
  const written = new Promise((resolve) => stream.write(Buffer.alloc(2 ** 21), resolve));
  stream.endOutput();
  await written;
  expect(send).toHaveBeenCalledTimes(16);
});
