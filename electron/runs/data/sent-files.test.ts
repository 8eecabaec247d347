import { randomBytes } from 'node:crypto';
import { afterEach, expect, it, vi } from 'vitest';
import { uploadLimits } from '../../../shared/model/upload.ts';
import type { Client } from '../../../shared/rpc/rpc.ts';
import { withSentFile } from '../../../shared/rpc/send-data.ts';
import { SentFiles } from './sent-files.ts';

afterEach(() => void vi.useRealTimers());

it('has the whole file while it is used, and forgets it afterwards', async () => {
  const [files, bytes] = [new SentFiles(), randomBytes(2 * uploadLimits.chunkBytes + 1)];
  const call = async (name: string, { id, base64 }: { id: string; base64: string }) =>
    name === 'data.send' ? { id: files.add(base64, id) } : files.discard(id);
  const part = async (at: number) => bytes.toString('base64', at, at + uploadLimits.chunkBytes);
  const source = { name: 'a', size: bytes.length, part };
  const [id, isWhole] = await withSentFile({ call } as unknown as Client, source, async (sent) => {
    return [sent, files.read({ id: sent, name: 'a' }).content.equals(bytes)] as const;
  });
  expect(isWhole).toBe(true);
  expect(() => files.read({ id, name: 'a' })).toThrow('no longer has the file');
});

it('forgets the file of a client that has gone', () => {
  vi.useFakeTimers();
  const files = new SentFiles();
  const id = files.add('YQ==');
  vi.advanceTimersByTime(29 * 60_000);
  expect(files.read({ id, name: 'a' }).content.toString()).toBe('a');
  vi.advanceTimersByTime(60_000);
  expect(() => files.read({ id, name: 'a' })).toThrow('no longer has the file');
});
