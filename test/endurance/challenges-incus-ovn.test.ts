import { playChallenges } from './play-challenges.ts';

playChallenges('incus-ovn');
