import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { afterEach, beforeEach, describe, expect, it, onTestFinished, vi } from 'vitest';
import { LabError } from '../../../shared/errors.ts';
import type { LabRequest } from '../../../shared/model/request.ts';
import { FakeEngine } from '../../../test/fakes/engines/fake-engine.ts';
import { startLocalNode } from '../../../test/fakes/engines/local-node.ts';
import type { Engine } from '../../engines/engine.ts';
import type { FoundNode } from '../../engines/found-resources.ts';
import { observeNodes } from './observe-nodes.ts';
import { observeWith } from './life-cycle.ts';
import type { OpenWatch } from './observed-lab.ts';
import type { Observations, ObserveContext, Observer } from './observer.ts';
import { pollNodes } from './poll-nodes.ts';

const found = (node: string, more: Partial<FoundNode> = {}): FoundNode => ({
  id: node,
  name: `a-${node}`,
  lab: 'a',
  node,
  state: 'running',
  since: 1,
  exitCode: null,
  createdAt: 0,
  memoryMiB: 256,
  labels: {},
  attachedNetworks: [],
  ...more,
});
const nothing: Observations = { databases: [], services: new Map(), answers: new Map(), warnings: [] };

/** Like a watched lab, it takes a view after each change. */
function watch(observe: (context: ObserveContext) => Observer, engine: Engine = new FakeEngine()) {
  const views: Observations[] = [];
  const onChange = () => void views.push(observer.current());
  const observer = observe({
    request: { name: 'a', settings: {} } as LabRequest,
    engine,
    now: () => Date.now(),
    onChange,
  });
  onTestFinished(() => observer.close());
  return { observer, views };
}

describe('a product that polls its nodes', () => {
  beforeEach(() => void vi.useFakeTimers());
  afterEach(() => void vi.useRealTimers());

  /** Each node reports its role after 10 ms. One without a role does not respond. */
  function open(roles: Record<string, string>) {
    const asked: string[] = [];
    const observe = observeNodes({
      service: 'toy',
      query: async ({ node }) => {
        asked.push(node);
        await new Promise((resolve) => setTimeout(resolve, 10));
        const role = roles[node];
        if (role === undefined) throw new LabError('source/silent', 'no answer');
        return role;
      },
      buildView: (nodes) => ({
        databases: [],
        config: Object.fromEntries(nodes.map(({ name, report }) => [name, report ?? 'unknown'])),
      }),
      listWarnings: ({ config }, lasts) =>
        config?.['n1'] === 'lost' && lasts('lost', 500) ? [{ code: 'database/no-quorum', message: 'Lost.' }] : [],
    });
    const { observer, views } = watch(observe);
    const last = () => [views.at(-1)?.answers.get('n1')?.answers, views.at(-1)?.config?.['n1']];
    return { observer, views, asked, last };
  }

  it('is settled once each running node has answered or failed', async () => {
    const { observer, views } = open({ n1: 'leader' });
    observer.updateNodes([found('n1'), found('n2'), found('n3', { state: 'stopped' })]);
    expect([observer.isSettled(), views.map(({ answers }) => answers.get('n2')?.asking)]).toEqual([false, [true]]);
    await vi.advanceTimersByTimeAsync(10);
    expect(observer.isSettled()).toBe(true);
    expect(views.at(-1)?.answers.get('n2')).toEqual({ source: 'toy', observedAt: null, answers: false });
    expect([...(views.at(-1)?.services.values() ?? [])]).toEqual([['toy'], [], []]);
  });

  it('does not report the same answer again', async () => {
    const { observer, views, asked } = open({ n1: 'leader' });
    observer.updateNodes([found('n1')]);
    await vi.advanceTimersByTimeAsync(2500);
    expect([asked.length, views.length]).toEqual([3, 2]);
  });

  it('does not ask a paused node, and reports its first answer afterwards', async () => {
    const { observer, asked, last } = open({ n1: 'leader' });
    observer.updateNodes([found('n1')]);
    await vi.advanceTimersByTimeAsync(10);
    observer.updateNodes([found('n1', { state: 'paused' })]);
    await vi.advanceTimersByTimeAsync(5000);
    expect([asked.length, last()]).toEqual([1, [false, 'leader']]);
    observer.updateNodes([found('n1')]);
    await vi.advanceTimersByTimeAsync(10);
    expect(last()).toEqual([true, 'leader']);
  });

  it('keeps the report of a stopped node until it starts again', async () => {
    const { observer, last } = open({ n1: 'leader' });
    observer.updateNodes([found('n1')]);
    await vi.advanceTimersByTimeAsync(10);
    observer.updateNodes([found('n1', { state: 'stopped' })]);
    expect(last()).toEqual([false, 'leader']);
    observer.updateNodes([found('n1', { since: 2 })]);
    expect([last(), observer.isSettled()]).toEqual([[false, 'unknown'], false]);
  });

  it('asks a node again that was listed as stopped by a late answer of its engine', async () => {
    const { observer, last } = open({ n1: 'leader' });
    for (const state of ['running', 'stopped', 'running'] as const) observer.updateNodes([found('n1', { state })]);
    await vi.advanceTimersByTimeAsync(10);
    expect(last()).toEqual([true, 'leader']);
  });

  it('reports a warning when its problem has lasted, without another answer', async () => {
    const { observer, views } = open({ n1: 'lost' });
    observer.updateNodes([found('n1')]);
    await vi.advanceTimersByTimeAsync(509);
    expect([views.at(-1)?.warnings.length, observer.awaitsWarnings?.()]).toEqual([0, true]);
    await vi.advanceTimersByTimeAsync(1);
    expect([views.at(-1)?.warnings.length, observer.awaitsWarnings?.()]).toEqual([1, false]);
  });

  it('leaves no timer when it is closed', async () => {
    const { observer } = open({ n1: 'lost' });
    observer.updateNodes([found('n1')]);
    await vi.advanceTimersByTimeAsync(10);
    observer.close();
    expect(vi.getTimerCount()).toBe(0);
  });
});

describe('a nested watch', () => {
  it('shares one relay in each node with the outer one, which ends with the observer', async () => {
    const node = await startLocalNode();
    onTestFinished(() => node.remove());
    const file = join(node.folder, 'role');
    writeFileSync(file, 'leader');
    const reading =
      (inner?: OpenWatch): OpenWatch =>
      (lab) => {
        const seen = pollNodes(lab, { query: ({ sockets }) => text(sockets.stream(`file:${file}`)) });
        const nested = inner === undefined ? () => nothing : lab.nestWatch(inner);
        return {
          getObservations: () => ({
            ...nothing,
            nodesWithoutServer: [seen()[0]?.report ?? '', ...(nested().nodesWithoutServer ?? [])],
          }),
        };
      };
    const { observer } = watch(observeWith(reading(reading(reading()))), node.engine);
    observer.updateNodes([found('n1', { id: node.id })]);
    await vi.waitFor(() => expect(observer.current().nodesWithoutServer).toEqual(['leader', 'leader', 'leader']), 5000);
    expect(node.programs).toEqual({ started: 1, running: 1 });
    observer.close();
    await vi.waitFor(() => expect(node.programs.running).toBe(0), 5000);
  });

  it('gets only its own nodes, is waited for, and is part of the same single change', () => {
    const inner: OpenWatch = (lab) => ({
      follow: lab.reportChange,
      settled: false,
      waiting: true,
      getObservations: () => ({ ...nothing, nodesWithoutServer: lab.nodes.names }),
    });
    const { observer, views } = watch(
      observeWith((lab) => ({ getObservations: lab.nestWatch(inner, ({ node }) => node !== 'n2') })),
    );
    observer.updateNodes([found('n1'), found('n2')]);
    expect(views.map(({ nodesWithoutServer }) => nodesWithoutServer)).toEqual([['n1']]);
    expect([observer.isSettled(), observer.awaitsWarnings?.()]).toEqual([false, true]);
    observer.close();
    observer.updateNodes([found('n1')]);
    expect(views).toHaveLength(1);
  });
});

it('gives one view for many answers that contain nothing new, and none if a change comes first', async () => {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  const labs: Parameters<OpenWatch>[0][] = [];
  const { observer, views } = watch(observeWith((lab) => (labs.push(lab), { getObservations: () => nothing })));
  observer.updateNodes([found('n1')]);
  for (let answer = 0; answer < 10; answer++) labs[0]?.reportUnchanged();
  expect(views).toHaveLength(1);
  await vi.advanceTimersByTimeAsync(5000);
  expect(views).toHaveLength(2);
  labs[0]?.reportUnchanged();
  labs[0]?.reportChange();
  await vi.advanceTimersByTimeAsync(5000);
  expect(views).toHaveLength(3);
});

describe('a problem that is still being timed', () => {
  beforeEach(() => void vi.useFakeTimers());
  afterEach(() => void vi.useRealTimers());

  const warning = { code: 'replica/stopped', message: 'It is stopped.' } as const;
  const timed: OpenWatch = () => ({
    getObservations: (hasPersisted) => ({ ...nothing, warnings: hasPersisted('stopped', 15_000) ? [warning] : [] }),
  });
  const nested: OpenWatch = (lab) => {
    const observeInner = lab.nestWatch(timed);
    return { getObservations: () => ({ ...nothing, warnings: observeInner().warnings }) };
  };

  it.each([timed, nested])('is unconfirmed after a moment, and a warning once it is due (%#)', (openWatch) => {
    const { observer, views } = watch(observeWith(openWatch));
    observer.updateNodes([found('node-1')]);
    vi.advanceTimersByTime(15_000);
    expect(views.map(({ unconfirmed = [], warnings }) => [unconfirmed, warnings])).toEqual([
      [[], []],
      [[warning], []],
      [[], [warning]],
    ]);
  });
});
