import { existsSync } from 'node:fs';
import { basename } from 'node:path';
import { LabError } from '../../../shared/errors.ts';
import { afterStoppedLoad, countWords, largestDataFile, type DataPreview } from '../../../shared/model/data.ts';
import { uploadLimits } from '../../../shared/model/upload.ts';
import { withSentFile } from '../../../shared/rpc/send-data.ts';
import { replaceFile } from '../../files/drafts.ts';
import { readBinaryFile } from '../../files/read-text-file.ts';
import { needEngine, note, print, requireConsent, type Cli } from '../cli.ts';
import { reasonOf } from '../special-files.ts';
import { followRun } from './follow-run.ts';

/** Says what the file has and what it replaces, and asks first. */
export async function loadData(cli: Cli, lab: string, file: string, options: { readonly yes?: true }): Promise<void> {
  const content = await readBinaryFile(file, largestDataFile, cli.signal);
  await needEngine(cli);
  const name = basename(file);
  const part = async (at: number) => content.toString('base64', at, at + uploadLimits.chunkBytes);
  const start = async (id: string) => {
    const preview = await cli.client.call('data.preview', { lab, id, name }, cli.signal);
    for (const line of previewLines(lab, name, preview)) note(cli, line);
    await requireConsent(cli, options, `Replace this data of ${lab}?`, 'Nothing was changed.');
    return { preview, ...(await cli.client.call('data.load', { lab, id, name })) };
  };
  const { preview, runId } = await withSentFile(cli.client, { name, size: content.length, part }, start, cli.signal);
  await followRun(cli, runId, { keep: true, lines: false, failed: (run) => note(cli, afterStoppedLoad(run)) });
  print(cli, 'data-load', { lab, file, ...preview }, () => [`${lab}: loaded ${countWords(preview.has)}`]);
}

/** The file is whole afterwards, or as it was. */
export async function saveData(cli: Cli, lab: string, file: string, options: { readonly yes?: true }): Promise<void> {
  if (existsSync(file)) await requireConsent(cli, options, `Replace ${file}?`, 'Nothing was saved.');
  await needEngine(cli);
  const { base64, ...saved } = await cli.client.call('data.save', { lab }, cli.signal);
  try {
    // It can have addresses and names of a real site.
    await replaceFile(file, Buffer.from(base64, 'base64'), 0o600);
  } catch (cause) {
    throw new LabError('input/invalid', `Cannot write ${file}: ${reasonOf(cause)}.`, { field: 'file', cause });
  }
  print(cli, 'data-save', { lab, file, ...saved }, () => [`${lab}: saved ${countWords(saved.has)} as ${file}`]);
}

const previewLines = (lab: string, name: string, { database, format, has, replaces, leftOut }: DataPreview) => [
  `${name}: ${database}, ${format}`,
  `  It has:    ${countWords(has)}`,
  `  Replaces:  ${countWords(replaces)} in ${lab}`,
  ...leftOut.map(({ what, why }, at) => `  ${at === 0 ? 'Left out:' : '         '}  ${what}. ${why}`),
];
