import { printable } from '../../../shared/text/printable.ts';

/**
 * Makes a stream write out the control characters of every text, whoever prints it: texts can come from files and
 * nodes, and a terminal would obey them. Bytes pass unchanged, which is how `exec`, `shell` and the progress line
 * write.
 */
export function guardOutput(stream: Pick<NodeJS.WritableStream, 'write'>): void {
  const write = stream.write.bind(stream) as (chunk: unknown, ...rest: unknown[]) => boolean;
  stream.write = (chunk: unknown, ...rest: unknown[]) =>
    write(typeof chunk === 'string' ? printable(chunk) : chunk, ...rest);
}
