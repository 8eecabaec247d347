import { randomBytes } from 'node:crypto';
import { afterAll, beforeAll, beforeEach } from 'vitest';
import { openEngine } from './open-engine.ts';
import type { Engine } from '../../electron/engines/engine.ts';
import { buildLabLabels } from '../../electron/engines/labels.ts';
import { Terminals } from '../../electron/features/terminals/terminals.ts';
import { until } from './until.ts';
import { buildSleepingImage } from './subjects.ts';

/** The default size of test terminals. */
export const defaultTestTerminalSize = { cols: 80, rows: 24 };

/**
 * Sets up the fixture for terminal tests: one idle node for all tests of a file, and a new `Terminals` registry for
 * each test.
 */
export function setUpTerminalNode() {
  const lab = `door-${randomBytes(3).toString('hex')}`;
  const subnet = `10.213.${20 + ((randomBytes(1)[0] ?? 0) % 200)}`;
  const network = `${lab}-mgmt`;
  const image = `quorate/${lab}:1`;
  const request = { name: lab, recipe: 'none', nodes: 1, memoryMiB: 128, settings: {} };
  let engine: Engine;
  let nodeId = '';
  let terminals: Terminals;
  let counter = 0;

  beforeAll(async () => {
    engine = await openEngine();
    const signal = new AbortController().signal;
    await buildSleepingImage(engine, image);
    const labels = buildLabLabels(request, { role: 'mgmt' });
    await engine.networks.create(
      { name: network, lab, role: 'mgmt', subnet: `${subnet}.0/24`, internal: true, labels },
      signal,
    );
    nodeId = await engine.nodes.create(
      {
        name: `${lab}-node-1`,
        lab,
        node: 'node-1',
        image,
        networks: [{ name: network, address: `${subnet}.11` }],
        needs: [],
        memoryMiB: 256,
        pids: 200,
        environment: {},
        labels: buildLabLabels(request, { node: 'node-1', role: 'node' }),
      },
      signal,
    );
    await engine.nodes.start(nodeId);
  });

  afterAll(async () => {
    await engine.nodes.remove(nodeId);
    await engine.networks.remove(network);
    await engine.images.remove(image);
    engine.close();
  });

  beforeEach(() => {
    terminals = new Terminals({ engine });
    return () => terminals.dispose();
  });

  return {
    lab,
    get engine() {
      return engine;
    },
    get id() {
      return nodeId;
    },
    get terminals() {
      return terminals;
    },
    /** Opens a terminal on the node, a new one unless a key is given. */
    open: (key = `key-${(counter += 1)}`, of = defaultTestTerminalSize) =>
      terminals.open({ lab, node: 'node-1', key, ...of }),
    page: (terminalId: string, options: { acks?: boolean } = {}) => page(terminals, terminalId, options),
    /** Returns the number of processes on the node. */
    processes: async (): Promise<number> => {
      const { stdout } = await engine.exec(nodeId, ['sh', '-c', 'set -- /proc/[0-9]*; echo $#'], { timeoutMs: 5000 });
      return Number(stdout.trim());
    },
    /**
     * Returns the number of the node's processes that belong to this terminal, or to any terminal if no id is given.
     */
    shells: async (terminalId = ''): Promise<number> => {
      const script = 'grep -lsaz "QUORATE_TERMINAL=$1" /proc/[0-9]*/environ | grep -vc "/proc/$$/"; true';
      const { stdout } = await engine.exec(nodeId, ['sh', '-c', script, 'sh', terminalId], { timeoutMs: 5000 });
      return Number(stdout.trim());
    },
  };
}

/** The number of trailing output bytes that a simulated page retains. */
const keptBytes = 2_000_000;

/**
 * Simulates a page of the app that shows a terminal. It collects the output as text, and acknowledges it unless `acks`
 * is false.
 */
function page(terminals: Terminals, terminalId: string, options: { acks?: boolean }) {
  let kept: Buffer[] = [];
  let keptLength = 0;
  let bytes = 0;
  let ended = false;
  const text = () => Buffer.concat(kept).toString('utf8');
  const source = terminals.attach(terminalId, {
    onOutput: (piece) => {
      bytes += piece.length;
      kept.push(Buffer.from(piece));
      keptLength += piece.length;
      if (keptLength > 2 * keptBytes) {
        kept = [Buffer.concat(kept).subarray(-keptBytes)];
        keptLength = keptBytes;
      }
      if (options.acks !== false) source.ack(piece.length);
    },
    onEnd: () => {
      ended = true;
    },
  });
  return {
    text,
    saw: (expectedText: string, timeoutMs = 30_000) =>
      until(
        () => (text().includes(expectedText) ? true : null),
        () => text().slice(-2000),
        timeoutMs,
      ),
    source,
    type: (keys: string) => source.write(Buffer.from(keys)),
    bytes: () => bytes,
    ended: () => ended,
    /** Drops the output so far. */
    forget: () => {
      kept = [];
      keptLength = 0;
    },
  };
}

/**
 * Repeats `probe` until `isExpected` accepts its value, and returns that value.
 * @throws with the last value after `timeoutMs`
 */
export async function waitForValue<T>(
  probe: () => T | Promise<T>,
  isExpected: (value: T) => boolean,
  timeoutMs = 30_000,
): Promise<T> {
  let lastValue: T | undefined;
  const poll = async () => ((lastValue = await probe()), isExpected(lastValue) ? { value: lastValue } : null);
  return (await until(poll, () => lastValue, timeoutMs)).value;
}

/** Repeats `probe` until it has returned the same number ten times in a row. */
export async function waitForStableValue(probe: () => number): Promise<number> {
  let lastValue = Number.NaN;
  let times = 0;
  return waitForValue(
    () => {
      const value = probe();
      times = value === lastValue ? times + 1 : 0;
      lastValue = value;
      return value;
    },
    () => times === 10,
  );
}
