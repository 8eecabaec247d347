import { LabError } from '../../../../shared/errors.ts';
import { nodeAbilities, type PreflightCheck } from '../../../../shared/model/engine.ts';
import { kernelAbilities } from '../../../../shared/model/link.ts';
import { withTimeout } from '../../../lib/with-timeout.ts';
import { labelKeys } from '../../labels.ts';
import type { AttachedProcess, NodeAccess } from '../../node-access.ts';
import type { NodeCapability, NodeSpec } from '../../specs.ts';
import type { DockerApi } from '../api.ts';
import { removeHelperContainer, startAttachedContainer } from '../attached-container.ts';
import { buildContainerBody } from '../nodes.ts';

/** Where and how a preflight check runs. */
export interface PreflightContext extends Pick<NodeAccess, 'exec'> {
  readonly api: DockerApi;
  readonly kind: 'docker' | 'podman';
  readonly hasAppArmor: boolean;
  /** The limits of the container, or 0 for one that the engine cannot set. */
  readonly limits: Pick<NodeSpec, 'memoryMiB' | 'pids'>;
  /** The caller must hold a lock on this name. A container that has it is left from a killed check, and is removed. */
  readonly containerName: string;
  readonly image: string;
  readonly signal: AbortSignal;
}

/** How long the container may take to start, and again to run the script. */
const timeoutMs = 30_000;
const cancelGraceMs = 3000;

/**
 * Prints a line for each ability: its name, and `ok` or the error. Commands in a node signal both their own children
 * and the processes that the engine has started, which a security module can label differently.
 */
const script = `
try() { if why=$("$2" 2>&1); then echo "$1 ok"; else echo "$1" $why; fi; }
signal() { sleep 20 >/dev/null 2>&1 & kill -TERM $! && kill -0 1; }
tun() { (exec 3<>/dev/net/tun) && { ! command -v ip >/dev/null || ip tuntap add mode tap name preflight0; }; }
packet() { perl -e 'socket my $raw, 17, 3, 0 or print("socket(AF_PACKET): $!"), exit 1'; }
try signal signal
try tun tun
if command -v perl >/dev/null; then try packet-socket packet; fi
if command -v quorate-links >/dev/null; then quorate-links --check; fi`;

/** The errors with which a node's settings keep a container from starting, whichever image it has. */
const refusedStartPattern = /operation not permitted|permission denied|docker-init|catatonit/i;

/**
 * Tries what labs need in one container that has the settings of a node, but no network and no lab. Further containers
 * only run after a failure, to find out what still works.
 * @throws LabError if the check could not run
 */
export async function tryAbilities(context: PreflightContext): Promise<readonly PreflightCheck[]> {
  const checks = await tryWithAndWithoutTun(context);
  const deniesSignals = checks.some(({ ability, works }) => ability === 'signal' && !works);
  if (!deniesSignals || !context.hasAppArmor) return checks;
  // This need turns the AppArmor profile off, as in the nodes of some recipes.
  const unconfinedChecks = await runContainer(context, ['root', 'net-settings']).catch((error: unknown) => {
    if (!(error instanceof LabError) || error.code === 'cancelled') throw error;
    return [];
  });
  const unconfinedSignal = unconfinedChecks.find(({ ability }) => ability === 'signal');
  return unconfinedSignal === undefined ? checks : [...checks, { ...unconfinedSignal, ability: 'unconfined-signal' }];
}

async function tryWithAndWithoutTun(context: PreflightContext): Promise<readonly PreflightCheck[]> {
  const needs = ['root', 'net-admin', 'net-raw'] as const;
  try {
    return await runContainer(context, [...needs, 'tun']);
  } catch (error) {
    // An engine that lacks the device refuses a container that asks for it.
    if (!(error instanceof LabError) || !isAboutTun(error)) throw error;
    const tunFailure = { ability: 'tun', works: false, why: error.detail ?? '' } as const;
    return (await runContainer(context, needs)).map((check) => (check.ability === 'tun' ? tunFailure : check));
  }
}

const isAboutTun = ({ detail = '' }: LabError) => detail.includes('/dev/net/tun');

/** Starts the container, runs the script in it as commands run in a node, and removes it. */
async function runContainer(
  context: PreflightContext,
  needs: readonly NodeCapability[],
): Promise<readonly PreflightCheck[]> {
  const { api, containerName, exec, signal } = context;
  await removeHelperContainer(api, containerName);
  const id = await createContainer(context, needs);
  let detach = () => {};
  try {
    const refusal = await startAttachedContainer(api, id, 'start the test container')
      .then((container) => {
        ({ detach } = container);
        return waitUntilStarted(container.attached, signal);
      })
      .then(() => null, readRefusedStart);
    if (refusal !== null) return [{ ability: 'start', works: false, why: refusal }];
    const { exitCode, stdout, stderr } = await exec(id, ['sh', '-c', script], { timeoutMs, signal });
    if (exitCode !== 0)
      throw new LabError('command/failed', `The test exited with ${exitCode}.`, { detail: stderr.trim() });
    return parseChecks(`start ok\n${stdout}`);
  } finally {
    // The container exits at the end of its input, which works even if it takes no signals.
    detach();
    await removeHelperContainer(api, id);
  }
}

/** A cancelled call first waits a moment for the engine, which creates the container anyway. */
async function createContainer(
  { api, kind, containerName: name, image, limits, signal: cancelSignal }: PreflightContext,
  needs: readonly NodeCapability[],
): Promise<string> {
  const labels = { [labelKeys.sidecar]: 'preflight' };
  const node = { name, lab: '', node: '', hostname: 'preflight', image, networks: [], environment: {}, labels };
  const body = buildContainerBody({ ...node, ...limits, needs }, kind);
  const delayedCancel = new AbortController();
  const { signal } = delayedCancel;
  cancelSignal.addEventListener('abort', () => setTimeout(() => delayedCancel.abort(), cancelGraceMs).unref(), {
    once: true,
  });
  const container = await api.withClient({ purpose: 'create the test container', signal }, (docker) =>
    docker.createContainer({
      ...body,
      name,
      User: 'root',
      Entrypoint: ['sh', '-c', 'echo started; read -r end'],
      OpenStdin: true,
      StdinOnce: true,
      AttachStdin: true,
      HostConfig: { ...body.HostConfig, AutoRemove: true },
    }),
  );
  return container.id;
}

function waitUntilStarted(container: AttachedProcess, signal: AbortSignal): Promise<void> {
  let output = '';
  const createError = (message: string) => new LabError('engine/refused', message, { detail: output.trim() });
  const started = new Promise<void>((resolve, reject) => {
    const onOutput = (bytes: Uint8Array) => {
      output += Buffer.from(bytes).toString();
      if (/^started$/m.test(output)) resolve();
    };
    container.onData(onOutput);
    container.onStderr(onOutput);
    container.onEnd(() => reject(createError('The test container exited at once.')));
  });
  const onTimeout = () => createError(`The test container did not start within ${timeoutMs / 1000} s.`);
  return withTimeout(started, timeoutMs, onTimeout, { signal });
}

/** Returns the engine's words if no node could start either. @throws any other error */
function readRefusedStart(error: unknown): string {
  const isRefusal = error instanceof LabError && error.code === 'engine/refused' && !isAboutTun(error);
  if (!isRefusal || !refusedStartPattern.test(error.detail ?? '')) throw error;
  return error.detail ?? '';
}

/** Parses lines such as `drop ok` or `delay nft: Could not process rule`. An ability without a line was not tried. */
const parseChecks = (output: string): readonly PreflightCheck[] =>
  [...nodeAbilities, ...kernelAbilities].flatMap((ability): PreflightCheck[] => {
    const result = new RegExp(`^${ability} (.*)$`, 'm').exec(output)?.[1]?.trim();
    if (result === undefined) return [];
    return [result === 'ok' ? { ability, works: true } : { ability, works: false, why: result }];
  });
