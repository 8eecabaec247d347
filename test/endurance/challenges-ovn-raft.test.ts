import { playChallenges } from './play-challenges.ts';

playChallenges('ovn-raft');
