import { Readable } from 'node:stream';
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { loadRecordedSimulation } from '../../../../../test/fakes/products/pacemaker-simulations.ts';
import type { ExecOptions } from '../../../../engines/node-access.ts';
import type { ObservedLab } from '../../../../core/observers/observed-lab.ts';
import { usualTiming } from '../../../../../test/fakes/engines/fake-sockets.ts';
import { FailoverForecaster } from './forecaster.ts';

const { crmMon, runQuery } = loadRecordedSimulation('healthy');
/** The programs that were run, and the file in the node. */
let ran: string[];
let kept: string;
let hangs: boolean;

async function exec(_id: string, [program = '', ...words]: readonly string[], { stdin = '' }: ExecOptions) {
  ran.push(program);
  if (program === 'dd') kept = stdin;
  if (program === 'dd' || hangs) return { exitCode: 0, stdout: '', stderr: '', timedOut: hangs };
  const lost = words.flatMap((word) => /^--node-fail=(.*)/.exec(word)?.[1] ?? []);
  const label = program === 'cibadmin' ? 'cib' : `without ${lost.join(' ')}`;
  return { ...(await runQuery({ cacheKey: label, argv: words })), timedOut: false };
}

const lab = {
  engine: { exec },
  nodes: { findByName: () => undefined, getState: () => 'running' },
  getSockets: () => ({ ...usualTiming, stream: () => Readable.from([Buffer.from(kept)]) }),
  now: () => Date.now(),
  reportChange: () => {},
} as unknown as ObservedLab;

const state = (digest: string) => ({ node: 'node-1', crmMon: { ...crmMon, digest } });
const simulations = () => ran.splice(0).filter((program) => program === 'crm_simulate').length;

async function opened(): Promise<FailoverForecaster> {
  const forecaster = new FailoverForecaster(lab, 'ovndb_servers');
  forecaster.setState(state('first'));
  expect(forecaster.settled).toBe(false);
  await vi.advanceTimersByTimeAsync(1);
  expect(forecaster.settled).toBe(true);
  return forecaster;
}

beforeEach(() => {
  vi.useFakeTimers();
  [ran, kept, hangs] = [[], '', false];
});
afterEach(() => void vi.useRealTimers());

it('simulates at once, and never again while nothing changes', async () => {
  const forecaster = await opened();
  expect([simulations(), forecaster.forecast?.activeNode]).toEqual([4, 'node-2']);
  forecaster.setState(state('first'));
  await vi.advanceTimersByTimeAsync(600_000);
  expect(ran).toEqual([]);
});

it('runs nothing in a new process, because the node has the answers', async () => {
  await opened();
  ran = [];
  expect([(await opened()).forecast?.activeNode, ran]).toEqual(['node-2', []]);
});

it('waits for the end of a series of changes, but not forever', async () => {
  const forecaster = await opened();
  ran = [];
  for (let change = 0; change < 19; change++) {
    forecaster.setState(state(`change ${change}`));
    await vi.advanceTimersByTimeAsync(500);
  }
  expect([simulations(), forecaster.waiting]).toEqual([0, true]);
  forecaster.setState(state('last'));
  await vi.advanceTimersByTimeAsync(501);
  expect([simulations(), forecaster.waiting]).toEqual([4, false]);
});

it('drops its forecast if a tool hangs, and tries again', async () => {
  const forecaster = await opened();
  hangs = true;
  forecaster.setState(state('second'));
  await vi.advanceTimersByTimeAsync(1001);
  expect([forecaster.forecast, forecaster.forecastError?.text]).toEqual([null, 'cibadmin did not end within 30 s']);
  hangs = false;
  await vi.advanceTimersByTimeAsync(5001);
  expect([forecaster.forecast?.activeNode, forecaster.forecastError]).toEqual(['node-2', null]);
});
