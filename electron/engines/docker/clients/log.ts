import { buffer } from 'node:stream/consumers';
import type { ClientLogLine, EngineClients } from '../../clients.ts';
import { StreamDemultiplexer } from '../../commands/demux.ts';
import type { DockerApi } from '../api.ts';

/** A line of `GET /containers/{id}/logs?timestamps=1` begins with its time, e.g. `2026-01-31T14:05:00.123456789Z`. */
const linePattern = /^(\d{4}-\S+?:\d\d)(?:\.(\d+))?(Z|[+-]\d\d:\d\d) ?(.*?)\r?$/;

/** Reads the end of a container's output, from both of its streams. */
export async function readContainerLog(
  api: DockerApi,
  container: string,
  { maxLines, cursor = '' }: Parameters<EngineClients['readLog']>[1],
): Promise<readonly ClientLogLine[]> {
  const response = await api.stream({
    method: 'GET',
    path: `/containers/${container}/logs`,
    query: { stdout: true, stderr: true, timestamps: true, tail: maxLines },
    purpose: 'read the output of a client',
    signal: AbortSignal.timeout(30_000),
  });
  const frames: string[] = [];
  new StreamDemultiplexer((_stream, bytes) => frames.push(bytes.toString())).feed(await buffer(response));
  return frames.flatMap((frame) => frame.split('\n').flatMap(parseLogLine)).filter((line) => line.cursor > cursor);
}

function parseLogLine(line: string): readonly ClientLogLine[] {
  const [, seconds, fraction = '', zone = '', text = ''] = linePattern.exec(line) ?? [];
  if (seconds === undefined) return [];
  const wholeSecondsAt = Date.parse(`${seconds}${zone}`);
  const nanoseconds = fraction.padEnd(9, '0');
  return [{ at: wholeSecondsAt + Number(nanoseconds.slice(0, 3)), cursor: `${wholeSecondsAt}.${nanoseconds}`, text }];
}
