import { existsSync } from 'node:fs';
import { LabError, toWireError } from '../../../shared/errors.ts';
import { afterStoppedLoad, countWords, inputWords } from '../../../shared/model/data.ts';
import { saveLabData, withCheckedFiles, type TransferContext } from '../../../shared/rpc/transfer-data.ts';
import { shellLine } from '../../../shared/text/shell-line.ts';
import { replaceFile } from '../../lib/files/drafts.ts';
import { errorLines, needEngine, note, print, requireConsent, type Cli } from '../cli.ts';
import { ProgressLine } from '../progress-line.ts';
import { reasonOf } from '../special-files.ts';
import { findingLines, laterFindings, previewLines } from './data-lines.ts';
import { listSource } from './data-sources.ts';
import { followRun } from './follow-run.ts';

/**
 * Runs `quorate data load`: shows what the files contain and what they would replace, asks for confirmation, and loads
 * them into the lab.
 */
export async function loadData(
  cli: Cli,
  lab: string,
  files: readonly string[],
  options: { readonly yes?: true; readonly add?: true; readonly ignoreErrors?: true },
): Promise<void> {
  const { add = false, ignoreErrors = false } = options;
  const sources = await Promise.all(files.map((file) => listSource(file, cli.signal)));
  const name = inputWords(sources.map((source) => source.name));
  await needEngine(cli);
  const progress = new ProgressLine(cli.stderr);
  const result = await withCheckedFiles(
    createTransferContext(cli, progress),
    { lab, add, sources },
    async (preview, id) => {
      progress.clear();
      // Errors that lose data are not shown here, and there is no prompt: `data.load` refuses such files and lists those
      // errors itself.
      const errors = preview.errors.filter(({ losesData }) => ignoreErrors || !losesData);
      for (const line of previewLines(lab, name, { ...preview, errors }, add)) note(cli, line);
      const question = add ? `Add this data to ${lab}?` : `Replace this data of ${lab}?`;
      if (errors.length === preview.errors.length) await requireConsent(cli, options, question, 'Nothing was changed.');
      const { runId } = await cli.client.call('data.load', { id, ignoreErrors });
      const { loaded } = await followRun(cli, runId, {
        keep: true,
        lines: false,
        failed: (run) => note(cli, afterStoppedLoad(run)),
      });
      if (loaded == null) throw new LabError('internal', 'The load has ended without a result.');
      for (const line of findingLines(laterFindings(preview, loaded))) note(cli, line);
      return loaded;
    },
  ).finally(() => progress.clear());
  print(cli, 'data-load', { lab, file: files[0] ?? '', files, ...result }, () => [
    `${lab}: ${add ? 'added' : 'loaded'} ${countWords(result.has)}`,
  ]);
  note(cli, 'The earlier data is kept until the next load. To bring it back:');
  note(cli, `  ${shellLine(['quorate', 'data', 'load', lab, result.earlierData])}`);
}

/**
 * Runs `quorate data save`: saves the lab's data to a file. The write is atomic: afterwards the file is either complete
 * or unchanged.
 */
export async function saveData(cli: Cli, lab: string, file: string, options: { readonly yes?: true }): Promise<void> {
  if (existsSync(file)) await requireConsent(cli, options, `Replace ${file}?`, 'Nothing was saved.');
  await needEngine(cli);
  const progress = new ProgressLine(cli.stderr);
  const saved = await saveLabData(createTransferContext(cli, progress), lab, async (parts) => {
    try {
      // Only the user may read the file, because it can contain password hashes and the addresses of a real site.
      await replaceFile(file, decodeBase64(parts), 0o600);
    } catch (cause) {
      if (cause instanceof LabError) throw cause;
      throw new LabError('input/invalid', `Cannot write ${file}: ${reasonOf(cause)}.`, { field: 'file', cause });
    }
  }).finally(() => progress.clear());
  print(cli, 'data-save', { lab, file, ...saved }, () => [`${lab}: saved ${countWords(saved.has)} as ${file}`]);
  for (const line of findingLines({ ...saved, errors: [] })) note(cli, line);
}

const createTransferContext = (cli: Cli, progress: ProgressLine): TransferContext => ({
  client: cli.directClient,
  signal: cli.signal,
  onProgress: (text) => progress.show(text),
  onCleanupError: (error) => {
    progress.clear();
    for (const line of errorLines(toWireError(error))) note(cli, line);
  },
});

async function* decodeBase64(parts: AsyncIterable<string>): AsyncGenerator<Uint8Array> {
  for await (const base64 of parts) yield Buffer.from(base64, 'base64');
}
