import { isDeepStrictEqual } from 'node:util';
import { beforeEach, expect, it, onTestFinished, vi } from 'vitest';
import { stubMachineLoad } from '../../../../../test/fakes/machine-load.ts';
import { Heartbeat } from './heartbeat.ts';
import type { LocalMember } from './local-member.ts';
import { deleteMember } from './operations.ts';

vi.mock('./log.ts');
beforeEach(() => {
  stubMachineLoad(0);
  vi.useFakeTimers();
  return () => vi.useRealTimers();
});

/** Runs the heartbeat of three voters and a stand-by. The probes of the voter `c` end with their timeout of 2 s. */
function startHeartbeat() {
  const members = ['a', 'b', 'c', 'd'].map((name) => {
    const role = name === 'd' ? 'stand-by' : 'voter';
    return { name, address: `${name}:6443`, role, assignedRole: role, startedAtMs: 0, isLeaving: false };
  });
  const contents = { members };
  const kickMember = vi.fn<(address: string) => Promise<void>>();
  const onChange = vi.fn<(listener: () => void) => void>();
  const heartbeat = new Heartbeat({
    identity: { name: 'a' },
    database: { isLeader: true, contents, onChange, transactOnContents: async () => {} },
    server: { kickMember, listRaftAddresses: async () => [] },
    isResponsive: async ({ name }: { name: string }, timeoutMs: number) =>
      name !== 'c' || new Promise((resolve) => setTimeout(resolve, timeoutMs, false)),
  } as unknown as LocalMember);
  onTestFinished(() => heartbeat.stop());
  return { kickMember, requestExtraRound: () => onChange.mock.lastCall?.[0]() };
}

it.for([
  ['follows a regular one', 11_000],
  ['delays a regular one', 9000],
] as const)('takes a vote away after two regular rounds, even if an extra round %s', async ([, requestedAtMs]) => {
  const { kickMember, requestExtraRound } = startHeartbeat();
  await vi.advanceTimersByTimeAsync(requestedAtMs);
  requestExtraRound();
  await vi.advanceTimersByTimeAsync(19_000 - requestedAtMs);
  expect(kickMember).not.toHaveBeenCalled();
  await vi.advanceTimersByTimeAsync(4000);
  expect(kickMember.mock.calls).toEqual([['c:6443']]);
});

it.for([
  ['keeps a silent node whose join has succeeded', [], 0, false],
  ['keeps a joining node that has responded lately', ['central'], 100_000, false],
  ['removes a node that fell silent during its join', ['central'], 0, true],
] as const)('%s', async ([, plannedServices, lastHeartbeat, isRemoved]) => {
  vi.setSystemTime(120_000);
  const leader = { name: 'a', address: 'a:6443', role: 'voter', assignedRole: 'voter' };
  const times = { joinedAtMs: 0, startedAtMs: 1, lastHeartbeat };
  const contents = { members: [leader, { name: 'b', role: 'PENDING', assignedRole: null, plannedServices, ...times }] };
  const operations: unknown[] = [];
  const transactOnContents = async (build: (current: unknown) => unknown[]) => void operations.push(...build(contents));
  const heartbeat = new Heartbeat({
    identity: { name: 'a' },
    database: { isLeader: true, contents, onChange: () => {}, transactOnContents },
    server: { listRaftAddresses: async () => [] },
    isResponsive: async ({ name }: { name: string }) => name === 'a',
  } as unknown as LocalMember);
  onTestFinished(() => heartbeat.stop());
  await vi.advanceTimersByTimeAsync(10_500);
  expect(operations).not.toEqual([]);
  expect(operations.some((operation) => isDeepStrictEqual(operation, deleteMember('b')))).toBe(isRemoved);
});
