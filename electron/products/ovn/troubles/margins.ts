import { blockPortScript, fillSmallDiskScript } from '../../../core/recipes/troubles/common.ts';
import type { Trouble } from '../../../core/recipes/troubles/trouble.ts';
import {
  marginTrouble,
  dependsOnNodes,
  survivesOnlyFollowerLoss,
} from '../../../core/recipes/troubles/verdict-troubles.ts';
import { moveNorthboundToSmallDiskScript, moveLeadershipScript, bulkWriteScript, type OvnLayout } from './layout.ts';

/**
 * Builds the troubles that check the headline's fault tolerance (`margin`) where it depends on which Raft servers could
 * become the leader. Nodes are named by their role before the fault: `leader`, and the followers `follower` and
 * `other`.
 */
export const raftMarginTroubles = (layout: OvnLayout): readonly Trouble[] => [
  marginTrouble({
    name: 'node-stopped',
    title: "The leader's node is shut down",
    stage: [{ on: 'leader', act: 'stop' }],
    margin: dependsOnNodes('followers'),
  }),
  marginTrouble({
    name: 'successors-port-blocked',
    title: "The followers' port for clients is blocked",
    stage: [{ on: 'followers', run: blockPortScript(6641) }],
    margin: survivesOnlyFollowerLoss,
    warning: 'client/unreachable',
  }),
  marginTrouble({
    name: 'leader-disk-full',
    title: 'The disk of the leader is full',
    stage: [
      { on: 'follower', run: moveNorthboundToSmallDiskScript(layout) },
      { on: 'all', run: moveLeadershipScript(layout, 'nb', '$followerAddress') },
      // A server on a full disk may be unable to write the term in which it would lead.
      { on: 'follower', run: fillSmallDiskScript },
      { on: 'leader', run: bulkWriteScript },
    ],
    margin: dependsOnNodes('leader', 'other'),
    warning: 'replica/cannot-write',
  }),
];
