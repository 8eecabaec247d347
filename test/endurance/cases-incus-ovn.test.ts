import { defineRecipeCaseTests } from '../troubles/live-cases.ts';

defineRecipeCaseTests('incus-ovn');
