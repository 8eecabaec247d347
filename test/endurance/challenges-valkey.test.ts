import { playChallenges } from './play-challenges.ts';

playChallenges('valkey');
