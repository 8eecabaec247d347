import { beforeEach, expect, it, onTestFinished, vi } from 'vitest';
import { Heartbeat } from './heartbeat.ts';
import type { LocalMember } from './local-member.ts';

vi.mock('./log.ts');
beforeEach(() => {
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
