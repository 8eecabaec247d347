import { expect, it } from 'vitest';
import { drawUntilStaged } from './draw-until-staged.ts';

it('draws again until a fault is staged, and no further', async () => {
  const tried: string[] = [];
  const outcome = await drawUntilStaged(['a', 'b', 'c'], async (draw) => {
    tried.push(draw);
    return draw === 'a' ? { whyUnstaged: 'no such node' } : { outcome: `${draw} failed` };
  });
  expect([outcome, tried]).toEqual(['b failed', ['a', 'b']]);
});

it('fails with all causes if nothing can be staged', async () => {
  await expect(drawUntilStaged(['a', 'b'], async (draw) => ({ whyUnstaged: `${draw} needs TLS` }))).rejects.toThrow(
    'None of 2 draws could be staged.\n\na needs TLS\n\nb needs TLS',
  );
});
