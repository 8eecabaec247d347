import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import type { StoredIncident } from '../../../shared/model/incident.ts';
import type { LabView } from '../../../shared/model/lab.ts';
import { ScriptedLab } from '../../../test/fakes/runs/scripted-lab.ts';
import { cluster } from '../../../test/fakes/shared/replicas.ts';
import { buildOtherProcessWarning } from './status/excuses/node-work.ts';
import { IncidentRecorder } from './incidents.ts';
import { Labs } from './labs.ts';

let lab: ScriptedLab;
let labs: Labs;
let view: LabView;
let incidents: StoredIncident[];
/** Whether another process holds the lab's lock. */
let isLocked: boolean;
/** Polls of the lock end only after this promise has resolved. */
let lockIsReadable: Promise<void>;

const seconds = (count: number) => vi.advanceTimersByTimeAsync(count * 1000);
const problem = { code: 'client/unreachable', message: 'Clients cannot reach node-1.' } as const;

beforeEach(async () => {
  vi.useFakeTimers();
  lab = await ScriptedLab.open();
  lab.close();
  await lab.engine.nodes.start(await lab.createNode('node-3', '10.9.0.13'));
  [incidents, isLocked, lockIsReadable] = [[], true, Promise.resolve()];
  const findUnfinishedRunWarning = async () => {
    await lockIsReadable;
    return isLocked ? buildOtherProcessWarning('a') : null;
  };
  labs = new Labs({ engine: lab.engine, recipes: lab.recipes, now: () => Date.now(), findUnfinishedRunWarning });
});

afterEach(() => {
  labs.close();
  vi.useRealTimers();
});

function openPage(): void {
  labs.watch('a', (next) => (view = next), vi.fn(), { needsUsage: false });
  const save = async (incident: StoredIncident) => void incidents.push(incident);
  new IncidentRecorder(
    labs,
    save,
    () => () => undefined,
    () => Date.now(),
  ).track('a');
}

/** Causes a fault, and lets the polls of the lock end only after a view has shown that fault. */
async function showFaultBeforeLock(cause: () => unknown, isShown: () => boolean): Promise<void> {
  const endPolls = await new Promise<() => void>((provide) => {
    lockIsReadable = new Promise((resolve) => provide(resolve));
  });
  await cause();
  await vi.waitFor(() => expect(isShown(), 'the view shows the fault').toBe(true), 20_000);
  endPolls();
}

const showsProblem = () => view.warnings.some(({ code }) => code === problem.code);

async function expectNoIncidentUntilUnlocked(): Promise<void> {
  await seconds(10);
  lab.script.update({});
  await seconds(1);
  expect(incidents).toEqual([]);
  isLocked = false;
  await seconds(10);
  lab.script.update({});
  await seconds(1);
  expect(incidents).not.toEqual([]);
}

it('records no incident from the views before the lock of a deploy is known', async () => {
  lab.script.update({ warnings: [problem] });
  await showFaultBeforeLock(openPage, showsProblem);
  await expectNoIncidentUntilUnlocked();
});

it('records none in the last steps of a deploy, when all nodes are members', async () => {
  lab.script.update({ databases: [cluster(['up', 'up', 'up'])] });
  openPage();
  await seconds(2);
  expect([view.state, view.warnings.some(({ code }) => code === 'change/running')]).toEqual(['complete', false]);
  await showFaultBeforeLock(() => lab.script.update({ warnings: [problem] }), showsProblem);
  await expectNoIncidentUntilUnlocked();
});

it.each([
  ['a run of another process', true, ['running', 'running']],
  ['someone else', false, ['running', 'running', 'gone']],
])('shows a node as gone only if no run removes it: %s', async (_words, hasRun, states) => {
  isLocked = false;
  lab.script.update({ databases: [cluster(['up', 'up', 'up'])] });
  openPage();
  await seconds(2);
  isLocked = hasRun;
  await seconds(1);
  await lab.engine.nodes.remove(lab.getNodeId('node-2'));
  await seconds(1);
  isLocked = false;
  await seconds(10);
  expect(view.nodes.map(({ state }) => state).toSorted((a, b) => b.localeCompare(a))).toEqual(states);
});

it('records none for a node that a run of another process has just killed', async () => {
  isLocked = false;
  lab.script.update({ databases: [cluster(['up', 'up', 'up'])] });
  openPage();
  await seconds(2);
  isLocked = true;
  await showFaultBeforeLock(
    () => lab.engine.nodes.kill(lab.getNodeId('node-2')),
    () => view.nodes.some(({ name, state }) => name === 'node-2' && state !== 'running'),
  );
  await expectNoIncidentUntilUnlocked();
});
