import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { packageRoot } from '../../electron/lib/package-root.ts';
import { createNoopProgram } from '../fakes/cli/command-line.ts';

const written = readdirSync(join(packageRoot, 'docs')).filter((name) => name.endsWith('.md'));
const lines = ['README.md', ...written.map((name) => `docs/${name}`)].flatMap((page) =>
  [...readFileSync(join(packageRoot, page), 'utf8').matchAll(/^(?:\$ )?quorate (.*)/gm)].map(([, line = '']) => line),
);

it('the command line accepts every line of the manual that begins with quorate', async () => {
  const refused: string[] = [];
  for (const line of new Set(lines)) {
    const words = line.replaceAll(/'[^']*'|"[^"]*"/g, 'quoted').replace(/ +[|<>#&].*/, '');
    await createNoopProgram()
      .parseAsync(words.split(/ +/), { from: 'user' })
      .catch(() => refused.push(line));
  }
  expect(lines.length).toBeGreaterThan(100);
  expect(refused).toEqual([]);
});
