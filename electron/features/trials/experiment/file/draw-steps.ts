import { createHash } from 'node:crypto';
import type { ScheduleStep } from './schedule.ts';

/** What faults can be drawn for. */
export interface DrawnFor {
  /** The members that run. */
  readonly nodes: readonly string[];
  readonly canPause: boolean;
}

/**
 * One fault after the other, each with a failover and a recovery. The same input gives the same steps on every machine.
 */
export function drawSteps(seed: number, faults: number, { nodes, canPause }: DrawnFor): readonly ScheduleStep[] {
  let drawn = 0;
  const below = (count: number) => createHash('sha256').update(`${seed} ${drawn++}`).digest().readUInt32BE() % count;
  const oneOf = <T>(choices: readonly T[]) => choices[below(choices.length)] as T;
  const wait = (least: number, most: number): ScheduleStep => ({
    kind: 'wait',
    ms: (least + below(most - least + 1)) * 1000,
    nodes: [],
  });
  // The leader is where most goes wrong.
  const target = () => [below(2) === 0 ? 'leader' : oneOf(nodes)];
  const shape = (name: 'isolate' | 'one-way' | 'bridge' | 'ring') => (): ScheduleStep => ({
    kind: 'partition',
    shape: name,
    sizes: [],
    nodes: name === 'ring' ? [] : target(),
  });
  const onNode = (action: 'kill' | 'pause') => (): ScheduleStep => ({ kind: 'node', action, nodes: target() });
  const badLinks = (): ScheduleStep => ({
    kind: 'link',
    fault: { delayMs: oneOf([20, 50, 200]), loss: oneOf([0, 5, 20]) },
    oneWay: false,
    nodes: [],
  });
  const needed = (members: number, ...draws: (() => ScheduleStep)[]) => (nodes.length >= members ? draws : []);
  const kinds = [
    onNode('kill'),
    ...(canPause ? [onNode('pause')] : []),
    ...needed(2, shape('isolate'), shape('isolate'), shape('one-way'), badLinks),
    ...needed(3, shape('bridge')),
    ...needed(4, shape('ring')),
  ];
  const rounds = Array.from({ length: faults }, (): readonly ScheduleStep[] => [
    oneOf(kinds)(),
    wait(2, 4),
    { kind: 'failover', nodes: [] },
    wait(2, 5),
    { kind: 'recover', nodes: [] },
    wait(2, 3),
  ]);
  return [wait(2, 2), ...rounds.flat()];
}
