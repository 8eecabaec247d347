import type { NodeJoin } from '../../../shared/model/forming.ts';

/** The texts of the card, and of the canvas, while a cluster is formed step by step. */
export const formingWords = {
  title: 'Form the cluster',
  additionTitle: (node: string) => `Join ${node}`,
  progress: (doneCount: number, count: number) =>
    count === 0 ? 'steps not known yet' : `${doneCount} of ${count} steps done`,
  on: (node: string) => `on ${node}`,
  next: (title: string) => `Next: ${title}`,
  run: 'Run',
  typeOnly: (node: string) => `Type it into the terminal of ${node}, without running it`,
  moreLines: (count: number) => `Show all ${count} lines that Run types`,
  byHandHint: 'Or type the commands yourself.',
  runAll: 'Run all remaining',
  fold: 'Fold the steps',
  unfold: 'Show the steps',
  reset: (node: string) => `Reset ${node}…`,
  resetQuestion: (node: string) => `Reset ${node}?`,
  resetExplanation: (node: string) =>
    `An empty node takes the place of ${node}. Its data is deleted, and the other nodes keep theirs.`,
  resetButton: (node: string) => `Reset ${node}`,
  cancel: 'Cancel',
  states: {
    outside: 'not a member',
    'token-issued': 'token issued',
    joining: 'joining',
    refused: 'join failed',
    'own-cluster': 'own cluster',
  } satisfies Partial<Record<NodeJoin['state'], string>>,
  readyToJoin: 'Ready to join',
  tokenUnused: 'The token has not been used yet.',
  token: (node: string) => `Token for ${node}`,
  tokenLife: (remainingText: string | null) =>
    remainingText === null ? 'works once' : `works once · expires in ${remainingText}`,
} as const;
