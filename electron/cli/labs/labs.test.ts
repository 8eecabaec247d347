import { afterEach, expect, it, vi } from 'vitest';
import type { LabState, LabSummary, NodeState } from '../../../shared/model/lab.ts';
import type { Cli } from '../cli.ts';
import { list } from './labs.ts';

afterEach(() => vi.useRealTimers());

const lab = (name: string, node: NodeState, state: LabState = 'unknown'): LabSummary => ({
  name,
  recipe: 'ovn-raft',
  recipeTitle: 'OVN on Raft',
  createdAt: null,
  state,
  runId: null,
  nodes: [{ name: 'node-1', state: node, cut: false }],
  databases: [],
  warnings: [],
});

/** Lists labs whose views have these states, one after the other. */
async function printed(labs: readonly LabSummary[], viewStates: Readonly<Record<string, readonly LabState[]>>) {
  const asked: string[] = [];
  let open = 0;
  let out = '';
  const subscribe = (topic: string, input: { readonly lab?: string }, onValue: (value: unknown) => void) => {
    open += 1;
    if (topic === 'labs') queueMicrotask(() => onValue(labs));
    else {
      asked.push(input.lab ?? '');
      for (const state of viewStates[input.lab ?? ''] ?? []) onValue({ state });
    }
    return () => (open -= 1);
  };
  const cli = {
    json: false,
    signal: new AbortController().signal,
    write: (text: string) => (out += text),
    client: { call: () => Promise.resolve({ state: 'ready' }), subscribe },
  } as unknown as Cli;
  vi.useFakeTimers();
  const listing = list(cli);
  await vi.advanceTimersByTimeAsync(2500);
  await listing;
  const states = out
    .trim()
    .split('\n')
    .slice(1)
    .map((line) => line.split(/\s+/)[4]);
  return { states, asked, open };
}

it('gets the state of each lab from its nodes, and asks them only if it has to', async () => {
  const labs = [
    lab('well', 'running'),
    lab('half', 'running'),
    lab('silent', 'running'),
    lab('asleep', 'stopped'),
    lab('new', 'running', 'incomplete'),
    lab('away', 'unreachable'),
  ];
  const states = { well: ['unknown', 'incomplete', 'complete'], half: ['incomplete'] } as const;
  expect(await printed(labs, states)).toEqual({
    states: ['complete', 'incomplete', 'unknown', 'unknown', 'incomplete', 'unreachable'],
    asked: ['well', 'half', 'silent'],
    open: 0,
  });
});

it('ends at Ctrl-C or at its time limit if the engine never lists its labs', async () => {
  vi.useFakeTimers();
  const client = { call: () => Promise.resolve({ state: 'ready' }), subscribe: () => () => {} };
  const [pressed, patient] = [new AbortController(), new AbortController()];
  const ends = Promise.allSettled([pressed, patient].map(({ signal }) => list({ client, signal } as unknown as Cli)));
  await vi.advanceTimersByTimeAsync(1000);
  pressed.abort();
  await vi.advanceTimersByTimeAsync(45_000);
  expect(await ends).toMatchObject([{ reason: { code: 'cancelled' } }, { reason: { code: 'engine/unreachable' } }]);
});
