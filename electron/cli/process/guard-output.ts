import { escapeControlCharacters } from '../../../shared/text/printable.ts';

/**
 * Patches a stream to escape the control characters in every string that is written to it. Text can come from files and
 * nodes, and a terminal would interpret these characters.
 * Buffers pass unchanged, so `exec`, `shell` and the progress line write buffers.
 */
export function escapeControlCharactersOnWrite(stream: Pick<NodeJS.WritableStream, 'write'>): void {
  const originalWrite = stream.write.bind(stream) as (chunk: unknown, ...rest: unknown[]) => boolean;
  stream.write = (chunk: unknown, ...rest: unknown[]) =>
    originalWrite(typeof chunk === 'string' ? escapeControlCharacters(chunk) : chunk, ...rest);
}
