import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { expect, test } from 'vitest';
import { recipes } from '../../electron/products/index.ts';
import { parseRemedyCommand } from '../../shared/verdict/remedy.ts';

const root = fileURLToPath(new URL('../..', import.meta.url));

/**
 * Texts that only the command line prints, those about the commands in walkthrough files, and how to connect from a
 * shell.
 */
const notOnScreens =
  /^electron\/(?:cli|setup|features\/(?:walkthroughs|trials\/recipe-test))\/|\/connections\.ts$|\.test\.ts$|-for-tests\.ts$/;

/**
 * Commands without a button, each with the words of the same text that name another way, or say why there can be none.
 */
const withAnotherWay: Readonly<Record<string, RegExp>> = {
  'quorate doctor': /Home and |Podman is installed/,
  'quorate doctor --clean': /Free some space/,
  'quorate deploy x --memory x': /on Home or/,
  'quorate deploy x --set x=previous': /on Home or/,
  'quorate deploy x --set x=true': /on Home or/,
  'quorate disk x x --wipe --force': /howToForce/,
  'quorate challenge RECIPE': /on Home or/,
  'quorate challenge --again x': /in its pane or/,
  'quorate challenge give-up x': /in its pane or/,
  'quorate challenge check x': /in its pane or/,
  'quorate challenge hint x': /in its pane or/,
  'quorate list': /the app's Home screen/,
  'quorate script x': /"Show as script" in the app/,
  'quorate deploy … --set-file x=FILE': /Write its lines below/,
  'quorate remote remove x': /Choose another name/,
  // The error first says how to keep the data, which also lets the app's proof run.
  'quorate prove x --force': /in a shell/,
  'quorate snapshot take x x --force': /in a shell/,
  'quorate snapshot restore x x': /in the app or/,
  'quorate destroy x': /in its menu or/,
  'quorate finish x x=VALUE': /Start the nodes that are down/,
  'quorate heal x --force': /--force/,
  'quorate link': /--force/,
  'quorate partition': /--force/,
  // The button starts the same nodes.
  'quorate start x': /startsWholeLab/,
  'quorate x x': /^\s*const command = /,
  'quorate x': /The same as /,
  'quorate kill': /The same as /,
  'quorate disk': /The same as /,
  // They describe keys of recipe.yaml to its author.
  'quorate disk --wipe': /folder/,
  'quorate data': /Scripts for/,
  'quorate recipe test': /Further states that/,
  'quorate finish': /be safe to repeat/,
  // Part of how to connect from a shell.
  'quorate exec -n $lab $node -- x config trust add --quiet x$lab': /const createTokenCommand = /,
  'quorate cp --user NAME': /Choose another path/,
  'quorate recipe add FOLDER': /or the desktop app/,
  'quorate deploy FILE': /^\s*description: /,
  // The import of the app reads preseeds itself, and has a button for the similar lab.
  'quorate deploy lxd --set-file bootstrapPreseed=FILE': /Pass it to a recipe/,
  'quorate deploy x --nodes x': /The most similar lab/,
};

const lines = ['electron', 'renderer', 'shared']
  .flatMap((folder) => readdirSync(join(root, folder), { recursive: true }).map((path) => `${folder}/${String(path)}`))
  .map((path) => path.replaceAll('\\', '/'))
  .filter((path) => /\.(?:ts|svelte)$/.test(path) && !notOnScreens.test(path) && path !== 'shared/verdict/remedy.ts')
  .flatMap((path) =>
    readFileSync(join(root, path), 'utf8')
      .replaceAll(/<!--[^]*?-->/g, (comment) => comment.replaceAll(/./g, ''))
      .split('\n')
      .map((text, at) => ({ place: `${path}:${at + 1}`, text })),
  )
  .filter(({ text }) => !/^\s*(?:\/?\*|\/\/)/.test(text));

test('no warning or error names a command of the command line as the only way', () => {
  const commands = lines.flatMap(({ place, text }) =>
    [...text.replaceAll(/\$\{[^}]*\}/g, 'x').matchAll(/`(?:[A-Z_]+=\w+ )?(quorate [^`]*?)\\?`/g)].map(
      ([, command = '']) => ({ place, text, command }),
    ),
  );
  expect(commands.length).toBeGreaterThan(5);
  const stranded = commands.filter(
    ({ text, command }) => parseRemedyCommand(command) === null && withAnotherWay[command]?.test(text) !== true,
  );
  expect(stranded.map(({ place, command }) => `${place}: ${command}`)).toEqual([]);
});

test('every action that a remedy names exists', () => {
  const known = new Set([...recipes.values()].flatMap(({ info }) => info.actions.map(({ id }) => id)));
  const named = lines.flatMap(({ text }) =>
    [...text.matchAll(/(?:actionRemedy\(|consentTo\(|do: 'action', action: )'([^']+)'/g)].map(([, id = '']) => id),
  );
  expect(named).toContain('recover-quorum');
  expect(named.filter((id) => !known.has(id))).toEqual([]);
});

test('no text names an action by its id in brackets, which the app does not show', () => {
  const known = [...recipes.values()].flatMap(({ info }) => info.actions.map(({ id }) => id));
  const inBrackets = new RegExp(`\\(\`(?:${known.join('|')})\`\\)`);
  const named = lines.filter(({ text }) => inBrackets.test(text.replaceAll('\\', '')));
  expect(named.map(({ place }) => place)).toEqual([]);
});
