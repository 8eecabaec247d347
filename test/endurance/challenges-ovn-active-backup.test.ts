import { playChallenges } from './play-challenges.ts';

playChallenges('ovn-active-backup');
