import { defineRecipeCaseTests } from '../troubles/live-cases.ts';

defineRecipeCaseTests('ovn-active-backup');
