import { defineRecipeCaseTests } from '../troubles/live-cases.ts';

defineRecipeCaseTests('patroni');
