import { LabError } from '../../shared/errors.ts';
import { needEngine, note, print, type Cli } from './cli.ts';

/**
 * Prints the end of a log of a node. Without a file, it lists the logs.
 * @param name a path, or the name of the file with or without `.log`
 * @throws LabError 'input/unknown' | 'node/not-running'
 */
export async function logs(cli: Cli, lab: string, node: string, name: string | undefined): Promise<void> {
  await needEngine(cli);
  const { files } = await cli.client.call('node.logs', { lab, node });
  if (name === undefined) {
    print(cli, { files }, () => files);
    if (!cli.json)
      note(cli, files.length === 0 ? `${node} has no log files.` : `To read one: \`quorate logs ${lab} ${node} FILE\``);
    return;
  }
  const file = files.find((path) => path === name || path.endsWith(`/${name}`) || path.endsWith(`/${name}.log`));
  if (file === undefined)
    throw new LabError('input/unknown', `${node} has no log "${name}".`, {
      field: 'file',
      fix: `\`quorate logs ${lab} ${node}\` lists them`,
    });
  const { text } = await cli.client.call('node.logs', { lab, node, file });
  print(cli, { file, text }, () => (text === '' ? [] : [text.trimEnd()]));
}
