import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { Readable } from 'node:stream';
import type { Engine } from '../../electron/engines/engine.ts';
import { detectEngine } from '../../electron/engines/discovery/detect.ts';
import { thisHost } from '../../electron/lib/host.ts';
import { packTar } from '../../electron/lib/tar.ts';
import { createVmTarget } from '../../electron/engines/vm/target.ts';
import { ensureBaseImage, findBaseImage } from '../../electron/engines/images/base-image.ts';
import { FakeEngine } from '../fakes/engines/fake-engine.ts';
import { buildCli } from './quorate.ts';

/** An engine to test, with an image that only sleeps. */
export interface EngineUnderTest {
  readonly engine: Engine;
  readonly image: string;
  close(): Promise<void>;
}

/** Describes an engine to test, and opens it on demand. */
export interface EngineUnderTestSource {
  readonly name: 'fake' | 'docker' | 'podman' | 'vm' | 'incus';
  /**
   * The first two bytes of the engine's test subnets. Each engine has different ones, because the real engines share
   * one machine.
   */
  readonly net: string;
  /** The reason why this machine does not have the engine. If it is set, the engine's tests are skipped. */
  readonly missing?: string;
  open(): Promise<EngineUnderTest>;
}

/**
 * Returns the tag of an engine's test image. Each engine has its own tag, because virtual machines and Incus get their
 * image from the container engine, and remove it there.
 */
export const getContractImageTag = (name: EngineUnderTestSource['name']): string =>
  `quorate/contract:${name}-${process.pid}`;

/**
 * Lists the fake engine, Docker and Podman, and marks those that are missing.
 * @throws if this machine has neither Docker nor Podman
 */
export async function listEnginesUnderTest(): Promise<readonly EngineUnderTestSource[]> {
  const found: EngineUnderTestSource[] = [{ name: 'fake', net: '10.210', open: openFake }];
  const kinds = [
    ['docker', '10.211'],
    ['podman', '10.212'],
  ] as const;
  for (const [name, net] of kinds) {
    const detected = await detectEngine({ ...thisHost(), env: { ...process.env, QUORATE_ENGINE: name } });
    await detected.close();
    const missing = detected.engine === null ? { missing: `${name}: ${detected.health.message}` } : {};
    found.push({ name, net, open: () => openReal(name), ...missing });
  }
  if (found.filter(({ missing }) => missing === undefined).length === 1)
    throw new Error('These tests need Docker or Podman.');
  return found;
}

function openFake(): Promise<EngineUnderTest> {
  const engine = new FakeEngine();
  const image = getContractImageTag('fake');
  engine.imageTags.add(image);
  engine.onExec = async ({ command, options, killed }) => {
    const [program, ...words] = command;
    if (program === 'cat') return { stdout: options.stdin ?? '' };
    if (program === 'sleep') await new Promise((resolve) => killed.addEventListener('abort', resolve));
    if (words[1] === 'echo out; echo err >&2; exit 3') return { stdout: 'out\n', stderr: 'err\n', exitCode: 3 };
    return {};
  };
  engine.onAttach = (program) => {
    if (program.command[0] === 'sh') return program.exit(7);
    program.onInput((bytes) => program.print(bytes));
    program.onInputEnd(() => program.exit(0));
  };
  return Promise.resolve({ engine, image, close: () => Promise.resolve() });
}

/** Describes the Docker engine that the environment selects at the time when it is opened. */
export const createDockerSource = (net: string): EngineUnderTestSource => ({
  name: 'docker',
  net,
  open: () => openReal('docker'),
});

/** The engine that runs nodes as virtual machines on this computer, with the images of its container engine. */
export const vmEngineSource: EngineUnderTestSource = { name: 'vm', net: '10.213', open: () => openReal('vm') };

async function detect(name: 'docker' | 'podman' | 'vm') {
  if (name !== 'vm') return detectEngine({ ...thisHost(), env: { ...process.env, QUORATE_ENGINE: name } });
  await buildCli();
  const containers = await detectEngine();
  if (containers.engine === null) return containers;
  const machines = await createVmTarget(thisHost()).connect(containers.engine.images);
  return { ...machines, close: () => machines.close().then(() => containers.close()) };
}

async function openReal(name: 'docker' | 'podman' | 'vm'): Promise<EngineUnderTest> {
  const { engine, health, close } = await detect(name);
  if (engine === null) throw new Error(`${name} is not available: ${health.message}`);
  if (name === 'podman' && (await findBaseImage(engine, 'trixie')) === null) await copyFromDocker();
  const image = getContractImageTag(name);
  await buildSleepingImage(engine, image);
  return {
    engine,
    image,
    close: async () => {
      await engine.images.remove(image);
      await close();
    },
  };
}

/**
 * Builds an image that only sleeps. The label makes the image unique: builds from the same Dockerfile yield one image
 * with several tags, and Docker removes such a tag even while a container uses it.
 */
export async function buildSleepingImage(engine: Engine, tag: string): Promise<void> {
  const { signal } = new AbortController();
  const canBootstrap = process.getuid?.() === 0;
  const base = await ensureBaseImage({ engine, canBootstrap, suite: 'trixie' }, () => undefined, signal);
  const text = `FROM ${base}\nLABEL io.quorate.test-image=${tag}\nCMD ["sleep","infinity"]\n`;
  const context = await packTar([{ path: 'Dockerfile', content: Buffer.from(text), mode: 0o644 }]);
  await engine.images.build({ tag, tar: Readable.from([context]) }, () => undefined, signal);
}

/** Copies the base image from Docker if it is there, so that Podman does not have to build it. */
async function copyFromDocker(): Promise<void> {
  const save = spawn('docker', ['save', 'quorate/base:trixie'], { stdio: ['ignore', 'pipe', 'ignore'] });
  const load = spawn('podman', ['load'], { stdio: [save.stdout, 'ignore', 'ignore'] });
  save.on('error', () => load.kill());
  await once(load, 'close').catch(() => undefined);
}
