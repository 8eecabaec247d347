import { afterEach, expect, it, vi } from 'vitest';
import type { RecipeReviewRequest } from '../lib/recipe-dialogs.svelte.ts';
import type { Shell } from '../lib/shell.svelte.ts';
import { chooseRecipeFolder } from './open-folder.ts';

afterEach(() => vi.unstubAllGlobals());

/** Chooses a folder with one file. @param path of that file, which only the desktop app knows */
async function choose(relative: string, path: string | null, bytes = 1): Promise<RecipeReviewRequest | undefined> {
  const file = Object.assign(new File([new Uint8Array(bytes)], 'name'), { webkitRelativePath: relative });
  const input = Object.assign(new EventTarget(), {
    files: [file],
    click: () => void input.dispatchEvent(new Event('change')),
  });
  vi.stubGlobal('document', { createElement: () => input });
  const review = vi.fn<(asked: RecipeReviewRequest) => void>();
  const shell = { desktop: path === null ? null : { pathOf: () => path }, recipeDialogs: { review } };
  await chooseRecipeFolder(shell as unknown as Shell);
  return review.mock.calls[0]?.[0];
}

it.each([
  ['/home/a/zk/bin/status', '/home/a/zk'],
  ['C:\\a\\zk\\bin\\status', 'C:\\a\\zk'],
])('the desktop app names the chosen folder of %s, whatever its size', async (path, folder) => {
  expect((await choose('zk/bin/status', path, 700_000))?.source).toEqual({ path: folder });
});

it('a browser refuses a folder that does not fit into a call', async () => {
  await expect(choose('zk/tool.jar', null, 700_000)).rejects.toThrow('quorate recipe add');
});
