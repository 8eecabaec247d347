import { createHash } from 'node:crypto';
import type { ScheduleStep } from './schedule.ts';

/** The nodes and engine features available to random faults. */
export interface RandomFaultTargets {
  /** The running members. */
  readonly nodes: readonly string[];
  readonly canPause: boolean;
}

/**
 * Generates the schedule of a random experiment: one fault after another, each followed by a wait for a failover, and a
 * recovery. The random numbers are hashes of the seed, so the same input gives the same steps on every machine.
 */
export function generateRandomSteps(
  seed: number,
  faultCount: number,
  { nodes, canPause }: RandomFaultTargets,
): readonly ScheduleStep[] {
  let drawCount = 0;
  const randomBelow = (count: number) => {
    const hash = createHash('sha256').update(`${seed} ${drawCount}`).digest();
    drawCount++;
    return hash.readUInt32BE() % count;
  };
  const pickRandom = <T>(choices: readonly T[]) => choices[randomBelow(choices.length)] as T;
  const randomWait = (minSeconds: number, maxSeconds: number): ScheduleStep => ({
    kind: 'wait',
    ms: (minSeconds + randomBelow(maxSeconds - minSeconds + 1)) * 1000,
    nodes: [],
  });
  // Target the leader half of the time, because its faults reveal the most.
  const pickTarget = () => [randomBelow(2) === 0 ? 'leader' : pickRandom(nodes)];
  // A fault generator draws the node or the amounts of a fault, and returns its step.
  const partitionGenerator = (shape: 'isolate' | 'one-way' | 'bridge' | 'ring') => (): ScheduleStep => ({
    kind: 'partition',
    shape,
    // Only partitions with explicit sides have sizes.
    sizes: [],
    // A ring involves all members, so it has no target.
    nodes: shape === 'ring' ? [] : pickTarget(),
  });
  const nodeFaultGenerator = (action: 'kill' | 'pause') => (): ScheduleStep => ({
    kind: 'node',
    action,
    nodes: pickTarget(),
  });
  const linkFaultGenerator = (): ScheduleStep => ({
    kind: 'link',
    fault: { delayMs: pickRandom([20, 50, 200]), loss: pickRandom([0, 5, 20]) },
    oneWay: false,
    nodes: [],
  });
  const ifEnoughMembers = (minMembers: number, ...generators: (() => ScheduleStep)[]) =>
    nodes.length >= minMembers ? generators : [];
  // `isolate` is listed twice, so that it is drawn twice as often.
  const faultGenerators = [
    nodeFaultGenerator('kill'),
    ...(canPause ? [nodeFaultGenerator('pause')] : []),
    ...ifEnoughMembers(
      2,
      partitionGenerator('isolate'),
      partitionGenerator('isolate'),
      partitionGenerator('one-way'),
      linkFaultGenerator,
    ),
    ...ifEnoughMembers(3, partitionGenerator('bridge')),
    ...ifEnoughMembers(4, partitionGenerator('ring')),
  ];
  const rounds = Array.from({ length: faultCount }, (): readonly ScheduleStep[] => [
    pickRandom(faultGenerators)(),
    randomWait(2, 4),
    // This step lets another node take over if the leader is lost.
    { kind: 'failover', nodes: [] },
    randomWait(2, 5),
    { kind: 'recover', nodes: [] },
    randomWait(2, 3),
  ]);
  return [randomWait(2, 2), ...rounds.flat()];
}
