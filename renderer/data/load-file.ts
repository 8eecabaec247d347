import { countWords, type DataPreview } from '../../shared/model/data.ts';
import type { RecipeCard } from '../../shared/model/recipe-card.ts';
import { withSentFile } from '../../shared/rpc/send-data.ts';
import { partOf } from '../lab/upload/send-files.ts';
import { toBase64 } from '../lib/base64.ts';
import type { Question } from '../lib/questions.svelte.ts';
import type { Shell } from '../lib/shell.svelte.ts';
import { words } from '../lib/words.ts';

const text = words.data;

/** Whether a file that is dropped on a lab is meant as its data. A lab that cannot load any gets only `.db`, so that it can say why. */
export const isDataFile = ({ name }: Pick<File, 'name'>, recipe: Pick<RecipeCard, 'loadsData'> | undefined): boolean =>
  recipe?.loadsData === true ? !/\.(?:ya?ml|json)$/i.test(name) : /\.db$/i.test(name);

/** Says what the file has and what it replaces, asks, and shows the steps beside the lab. @throws LabError if the file is refused */
export async function loadFile(shell: Shell, lab: string, file: File): Promise<void> {
  const { client, questions, toasts } = shell;
  const { name, size } = file;
  const checking = toasts.show({ mark: 'run', title: text.checking(name) });
  const part = async (start: number) => toBase64(await partOf(file, name, start));
  try {
    await withSentFile(client, { name, size, part }, async (id) => {
      const preview = await client.call('data.preview', { lab, id, name });
      toasts.close(checking);
      if (!(await questions.ask(loadQuestion(lab, name, preview)))) return;
      const { runId } = await client.call('data.load', { lab, id, name });
      shell.follow(lab, runId, 'load-data');
    });
  } finally {
    toasts.close(checking);
  }
}

function loadQuestion(lab: string, file: string, { database, format, has, replaces, leftOut }: DataPreview): Question {
  return {
    title: text.ask(file, lab),
    lead: text.lead(database, lab),
    facts: [
      [text.format, format],
      [text.has, countWords(has)],
      [text.replaces, countWords(replaces)],
      ...leftOut.map(({ what, why }, at) => [at === 0 ? text.leftOut : '', `${what}. ${why}`] as const),
    ],
    keep: words.common.cancel,
    go: text.go(lab),
    danger: true,
  };
}
