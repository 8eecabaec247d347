import { randomUUID } from 'node:crypto';
import { LabError } from '../../../shared/errors.ts';
import { labelKeys } from '../labels.ts';
import type { ExecOptions, ExecResult } from '../node-access.ts';
import type { DockerApi } from './api.ts';
import { startSidecar } from './sidecars/run.ts';

/** The purpose in the label of the containers of {@link execInImage}. */
export const execPurpose = 'exec';

/** The exit code of `timeout` when its time is up. */
const timeoutExitCode = 124;

/**
 * Runs a command in a temporary container of a node's image, which has no network, no capabilities and none of the
 * node's files. The container removes itself, and belongs to the node's lab until then.
 * @throws LabError 'cancelled' | 'engine/*'
 */
export async function execInImage(
  api: DockerApi,
  engineKind: 'docker' | 'podman',
  id: string,
  command: readonly string[],
  { timeoutMs, signal, stdin = '' }: Pick<ExecOptions, 'timeoutMs' | 'signal' | 'stdin'>,
): Promise<ExecResult> {
  const { Image, Name, Config } = await api.withClient({ purpose: 'inspect the node' }, (docker) =>
    docker.getContainer(id).inspect(),
  );
  const name = Name.replace(/^\//, '');
  const { attached } = await startSidecar(api, engineKind, {
    node: { id, name, lab: Config.Labels[labelKeys.lab] ?? '', node: Config.Labels[labelKeys.node] ?? '' },
    name: `${name}-${execPurpose}-${randomUUID().slice(0, 6)}`,
    purpose: execPurpose,
    image: Image,
    command: ['timeout', '-k', '1', String(timeoutMs / 1000), ...command],
    needs: [],
    isIsolated: true,
  });
  const [stdout, stderr]: [Uint8Array[], Uint8Array[]] = [[], []];
  attached.onData((bytes) => stdout.push(bytes));
  attached.onStderr((bytes) => stderr.push(bytes));
  attached.write(Buffer.from(stdin));
  attached.endInput();
  const exitCode = await new Promise<number | null>((resolve) => {
    attached.onEnd(resolve);
    if (signal?.aborted === true) resolve(null);
    signal?.addEventListener('abort', () => resolve(null), { once: true });
  });
  if (exitCode === null) {
    await attached.kill();
    throw signal?.aborted === true
      ? new LabError('cancelled', 'Cancelled.')
      : new LabError('engine/unreachable', `The connection to a container of the image of ${name} broke.`);
  }
  const toText = (chunks: readonly Uint8Array[]) => Buffer.concat(chunks).toString();
  return { exitCode, stdout: toText(stdout), stderr: toText(stderr), timedOut: exitCode === timeoutExitCode };
}
