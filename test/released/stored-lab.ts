import { cp, mkdir, mkdtemp, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { afterEach, beforeAll, beforeEach, expect, onTestFinished, vi } from 'vitest';
import { labelKeys } from '../../electron/engines/labels.ts';
import * as owner from '../../electron/engines/owner.ts';
import { EngineWatch } from '../../electron/engines/routing/engine-watch.ts';
import type { NetworkSpec, NodeSpec } from '../../electron/engines/specs.ts';
import { createDirectClient } from '../../electron/lib/rpc/direct-client.ts';
import { createWorkbench, type Workbench } from '../../electron/backend/workbench.ts';
import type { Snapshot } from '../../shared/model/snapshot.ts';
import { runCommandLineInProcess } from '../fakes/cli/command-line.ts';
import { FakeEngine } from '../fakes/engines/fake-engine.ts';
import { readAllReleaseRecordings, recordingPath, type Release } from './recordings.ts';

/** A line of `labs.jsonl`: the networks and containers that a released version created for a lab, with their labels. */
export interface StoredLab {
  readonly recipe: string;
  /** What sets the lab apart, e.g. `layer`, since 7ede9b109. Absent if it has the default settings. */
  readonly after?: string;
  readonly networks: readonly Pick<NetworkSpec, 'name' | 'subnet' | 'internal' | 'labels'>[];
  readonly nodes: readonly (Required<Pick<NodeSpec, 'name' | 'labels' | 'networks' | 'volumes'>> &
    Pick<NodeSpec, 'sharedVolume'>)[];
}

/**
 * A line of `snapshots.jsonl`: a snapshot that a released version took. The last volume holds the snapshot's record.
 */
export interface StoredSnapshot {
  readonly recipe: string;
  /** That of its lab. */
  readonly after?: string;
  readonly volumes: readonly Pick<NodeSpec, 'name' | 'labels'>[];
  readonly images: readonly string[];
  readonly listed: Snapshot;
}

/** The name of every recorded lab. */
export const releasedLabName = 'demo';

/** The `requirepass` in the labels of the `valkey` lab of 7ede9b109. */
export const releasedPassword = 'correct-horse-battery';

/** The labs of all releases. */
export const storedLabs = readAllReleaseRecordings<StoredLab>('labs');

/** Returns the recorded lab of a recipe from a release, by default the newest that has one. */
export const getReleasedLab = (recipe: string, release?: string, after?: string): StoredLab =>
  storedLabs.findLast(
    (one) => one.recipe === recipe && one.after === after && one.release === (release ?? one.release),
  ) ?? expect.fail(`No lab of ${recipe}.`);

/** Makes the user the owner of the recorded labs until the test ends, so that the consents of their deploys hold. */
export function actAsOwner(): void {
  const { isOwnedByUser } = owner;
  const asOwner = vi
    .spyOn(owner, 'isOwnedByUser')
    .mockImplementation((labels) => isOwnedByUser(labels, { name: 'user@laptop', findId: () => null }));
  onTestFinished(() => asOwner.mockRestore());
}

const { signal } = new AbortController();

/**
 * Sets up a fixture for backward compatibility tests. Each test gets the current backend with a fake engine and an
 * empty state folder, into which it can load what a release stored.
 * @param name the name of the test file, used for its output folder
 * @param isApp whether it is the backend of the app, and not that of a command
 */
export function useCompatibilityBackend(name: string, { isApp = false } = {}) {
  // This is not a temporary folder, because a cancelled run can write its history after the test has ended.
  const folders = join(import.meta.dirname, '..', 'output', 'released-state', name);
  let workbench: Workbench | undefined;
  const client = createDirectClient(() => (workbench ?? expect.fail('The backend has not started.')).handlers);

  const backend = {
    client,
    engine: new FakeEngine(),
    stateFolder: '',
    get applications() {
      return workbench?.applications;
    },

    /**
     * Restarts the backend on a release's recorded state folder, as after an update.
     * @param prepare can modify the copied state folder before the backend starts
     */
    async restartWithState(prepare?: (folder: string) => Promise<void>, release: Release = '19e4a0b2'): Promise<void> {
      await workbench?.close();
      await cp(recordingPath(release, 'state'), backend.stateFolder, { recursive: true });
      await prepare?.(backend.stateFolder);
      await start();
    },

    /**
     * Creates a recorded lab's networks and nodes in the engine, and returns the nodes' ids. The nodes are stopped, so
     * that nothing waits for them to respond.
     */
    async load({ networks, nodes }: StoredLab): Promise<string[]> {
      const { engine } = backend;
      engine.imageTags.add('released');
      for (const network of networks)
        await engine.networks.create(
          { ...network, lab: releasedLabName, role: network.labels[labelKeys.role] ?? '' },
          signal,
        );
      const nodeDefaults = {
        lab: releasedLabName,
        image: 'released',
        needs: [],
        memoryMiB: 256,
        pids: 512,
        environment: {},
      };
      const ids = [];
      for (const node of nodes) {
        const id = await engine.nodes.create(
          { ...node, ...nodeDefaults, node: node.labels[labelKeys.node] ?? '' },
          signal,
        );
        await engine.nodes.start(id);
        await engine.nodes.stop(id, 0);
        ids.push(id);
      }
      return ids;
    },

    /** Creates a snapshot of these nodes in the engine, with this text as its record. */
    async save(name: string, record: string, ids: readonly string[]): Promise<void> {
      await backend.engine.snapshots.begin({ lab: releasedLabName, name }, record);
      for (const id of ids) await backend.engine.snapshots.save(id, { lab: releasedLabName, name }, signal);
    },

    /** Creates a recorded snapshot in the engine, with the disks of these nodes. */
    saveRecorded({ listed, volumes }: StoredSnapshot, ids: readonly string[]): Promise<void> {
      return backend.save(listed.name, volumes.at(-1)?.labels[labelKeys.snapshotRecord] ?? '', ids);
    },

    /** Runs a command with `--json`, expects it to succeed, and returns its parsed output. */
    async quorate(...args: readonly string[]): Promise<unknown> {
      const { code, error, stdout } = await runCommandLineInProcess(backend, ...args, '--json');
      expect({ code, error }).toEqual({ code: 0, error: null });
      return JSON.parse(stdout);
    },

    /** Cancels a run, which would otherwise wait for fake nodes to elect a leader. */
    async cancel(runId: string): Promise<void> {
      await client.call('run.cancel', { runId });
      await new Promise<void>((resolve) => {
        client.subscribe(
          'run',
          { runId },
          ({ endedAt }) => endedAt === null || resolve(),
          () => resolve(),
        );
      });
    },
  };

  async function start(): Promise<void> {
    const { engine } = backend;
    const detected = { health: await engine.health(), engine, close: () => Promise.resolve() };
    workbench = createWorkbench({ isApp, engineWatch: new EngineWatch(() => Promise.resolve(detected)) });
  }

  beforeAll(async () => {
    await rm(folders, { recursive: true, force: true });
    await mkdir(folders, { recursive: true });
  });
  beforeEach(async () => {
    const home = await mkdtemp(join(folders, 'test-'));
    vi.stubEnv('XDG_STATE_HOME', home);
    vi.stubEnv('QUORATE_MAKE_IMAGES', 'no');
    Object.assign(backend, { engine: new FakeEngine(), stateFolder: join(home, 'quorate') });
    await start();
  });
  afterEach(async () => {
    await workbench?.close();
    vi.unstubAllEnvs();
  });
  return backend;
}
