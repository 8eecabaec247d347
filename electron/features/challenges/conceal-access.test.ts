import { expect, it } from 'vitest';
import type { ForwardView } from '../../../shared/model/forward.ts';
import { createStubHandlers } from '../../../test/fakes/rpc/handlers.ts';
import { createDirectClient } from '../../lib/rpc/direct-client.ts';
import type { Challenges } from './challenges.ts';
import { withChallengeConcealment } from './conceal.ts';

const obstacle = 'Nothing listens on port 80 of node-2.';
const createForward = (lab: string) => ({ lab, obstacle }) as ForwardView;
const handlers = createStubHandlers({
  calls: { 'forward.open': async ({ lab }) => createForward(lab) },
  topics: { forwards: (_input, push) => (push(['quiz', 'demo'].map(createForward)), () => undefined) },
});
const challenges = {
  isConcealed: (lab: string) => lab === 'quiz',
  forgetIfReplaced: () => undefined,
} as unknown as Challenges;
const client = createDirectClient(() => withChallengeConcealment(handlers, challenges));

it("does not say why a forward into a challenge's lab reaches no server", async () => {
  const forwards = await new Promise<readonly ForwardView[]>((resolve) => client.subscribe('forwards', {}, resolve));
  expect(forwards.map((forward) => forward.obstacle)).toEqual([null, obstacle]);
  expect((await client.call('forward.open', { lab: 'quiz', target: 'node-2', port: 80 })).obstacle).toBeNull();
});
