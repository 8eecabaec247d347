import { escapeControlCharacters } from '../../../shared/text/printable.ts';

/**
 * Patches a stream so that control characters in every string are escaped, whoever prints it: text can come from files
 * and nodes, and a terminal would interpret them. Buffers pass unchanged, which is how `exec`, `shell` and the progress
 * line write.
 */
export function escapeControlCharactersOnWrite(stream: Pick<NodeJS.WritableStream, 'write'>): void {
  const write = stream.write.bind(stream) as (chunk: unknown, ...rest: unknown[]) => boolean;
  stream.write = (chunk: unknown, ...rest: unknown[]) =>
    write(typeof chunk === 'string' ? escapeControlCharacters(chunk) : chunk, ...rest);
}
