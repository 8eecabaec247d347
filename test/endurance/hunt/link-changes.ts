import type { LinkInput } from '../../../shared/model/link.ts';
import type { Change, ChangedLab } from './change.ts';

const all = ({ leader, followers }: ChangedLab) => [leader, ...followers];

/** Adds a fault in both directions between two sides. Without changes it is a cut. */
export async function between(
  lab: ChangedLab,
  side: readonly string[],
  other: readonly string[],
  fault: Partial<LinkInput> = {},
): Promise<void> {
  await lab.link(side, other, fault);
  await lab.link(other, side, fault);
}

/** Faults of links, for every product. @param ports those that it uses */
export const linkChanges = (...ports: readonly number[]): readonly Change[] => [
  { title: 'the leader is isolated', apply: (lab) => between(lab, [lab.leader], lab.followers) },
  { title: 'the leader receives nothing', apply: (lab) => lab.link(lab.followers, [lab.leader]) },
  { title: 'a follower is isolated', apply: (lab) => between(lab, [lab.followers[0]], all(lab)) },
  { title: 'the link between the followers is cut', apply: (lab) => lab.link(lab.followers, lab.followers) },
  { title: 'a follower is a bridge', apply: (lab) => between(lab, [lab.leader], [lab.followers[1]]) },
  {
    title: 'all links have a delay of 300 ms',
    apply: (lab) => lab.link(all(lab), all(lab), { delayMs: 300, loss: 0 }),
  },
  {
    title: 'the links of the leader lose 10 %',
    apply: (lab) => between(lab, [lab.leader], lab.followers, { loss: 10 }),
  },
  ...ports.flatMap((port): readonly Change[] => [
    { title: `port ${port} of the leader is cut`, apply: (lab) => between(lab, [lab.leader], lab.followers, { port }) },
    {
      title: `port ${port} is cut between the followers`,
      apply: (lab) => lab.link(lab.followers, lab.followers, { port }),
    },
  ]),
];
