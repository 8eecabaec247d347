import { createHash } from 'node:crypto';
import type { ScheduleStep } from './schedule.ts';

/** The nodes and engine features available to random faults. */
export interface RandomFaultTargets {
  /** The running members. */
  readonly nodes: readonly string[];
  readonly canPause: boolean;
}

/**
 * Generates the schedule of a random experiment: one fault after another, each followed by a failover and a recovery.
 * The random numbers are hashes of the seed, so the same input gives the same steps on every machine.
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
  // Each fault has a generator: a function that draws the fault's node or amounts, and returns its step.
  // A ring involves all members, so it has no node. `sizes` is only for partitions with explicit sides.
  const partitionWithShape = (name: 'isolate' | 'one-way' | 'bridge' | 'ring') => (): ScheduleStep => ({
    kind: 'partition',
    shape: name,
    sizes: [],
    nodes: name === 'ring' ? [] : pickTarget(),
  });
  const nodeFault = (action: 'kill' | 'pause') => (): ScheduleStep => ({ kind: 'node', action, nodes: pickTarget() });
  const badLinks = (): ScheduleStep => ({
    kind: 'link',
    fault: { delayMs: pickRandom([20, 50, 200]), loss: pickRandom([0, 5, 20]) },
    oneWay: false,
    nodes: [],
  });
  const ifEnoughMembers = (members: number, ...generators: (() => ScheduleStep)[]) =>
    nodes.length >= members ? generators : [];
  // `isolate` is listed twice, so that it is drawn twice as often.
  const faultGenerators = [
    nodeFault('kill'),
    ...(canPause ? [nodeFault('pause')] : []),
    ...ifEnoughMembers(
      2,
      partitionWithShape('isolate'),
      partitionWithShape('isolate'),
      partitionWithShape('one-way'),
      badLinks,
    ),
    ...ifEnoughMembers(3, partitionWithShape('bridge')),
    ...ifEnoughMembers(4, partitionWithShape('ring')),
  ];
  const rounds = Array.from({ length: faultCount }, (): readonly ScheduleStep[] => [
    pickRandom(faultGenerators)(),
    randomWait(2, 4),
    { kind: 'failover', nodes: [] },
    randomWait(2, 5),
    { kind: 'recover', nodes: [] },
    randomWait(2, 3),
  ]);
  return [randomWait(2, 2), ...rounds.flat()];
}
