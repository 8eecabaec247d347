import { posix } from 'node:path';
import { LabError } from '../../../../shared/errors.ts';
import { clientFilesFolder, type AccessContext, type ClientAccess } from '../../recipes/client-access.ts';
import type { FileApplication, RecipeFile } from '../format/recipe-file.ts';
import { buildMemberVariables, buildScriptArgv } from '../run-script.ts';
import { listSecretNames } from '../../../../shared/model/secret-markers.ts';

/**
 * A variable that the script under `application` has printed, with its value or with the path of a file in the node.
 */
type PrintedVariable = { readonly name: string } & ({ readonly value: string } | { readonly path: string });

/**
 * Parses the output of that script: lines of the form `NAME=VALUE` or `NAME<PATH`, and empty lines.
 * @throws LabError 'command/failed' for any other line. It is not quoted, since it may be a secret
 */
export function parsePrintedVariables(output: string): readonly PrintedVariable[] {
  return output.split('\n').flatMap((line, index): readonly PrintedVariable[] => {
    if (line.trim() === '') return [];
    const [, name, value, path] = /^([A-Za-z_]\w*)(?:=(.*)|<(\/.*))$/s.exec(line) ?? [];
    if (name !== undefined) return [path === undefined ? { name, value: value ?? '' } : { name, path }];
    throw new LabError(
      'command/failed',
      `Line ${index + 1} that the recipe's script \`application\` has printed is no variable.`,
      {
        fix: 'It must print `NAME=VALUE`, or `NAME</PATH` for a file.',
      },
    );
  });
}

/** Runs a recipe folder's script `application`, and copies the files that it names. @throws LabError */
export async function describeFolderAccess(
  { settings }: Pick<RecipeFile, 'settings'>,
  { variables: script, proxy }: FileApplication,
  lab: AccessContext,
): Promise<ClientAccess> {
  const memberVariables = buildMemberVariables(lab.members.map(({ node, address }) => [node, address]));
  const toArgv = (text: string) => buildScriptArgv(text, /* user */ null, /* timeoutMs */ 0);
  const printed = parsePrintedVariables(await lab.exec(toArgv(script), memberVariables));
  const getCopyPath = (name: string, path: string) => `${clientFilesFolder}/${name}/${posix.basename(path)}`;
  const files = await Promise.all(
    printed
      .filter((one) => 'path' in one)
      .map(async ({ name, path }) => {
        const content = await lab.readFile(path);
        if (content !== null) return { path: getCopyPath(name, path), content };
        throw new LabError('source/unreadable', `${lab.node} has no file ${path}, which the recipe names for ${name}.`);
      }),
  );
  const variables = Object.fromEntries(
    printed.map((one) => [one.name, 'path' in one ? getCopyPath(one.name, one.path) : one.value]),
  );
  const settingValues = Object.fromEntries(
    settings.map(({ key, default: defaultValue }) => [key, String(lab.request.settings[key] ?? defaultValue)]),
  );
  if (proxy === null || (proxy.when !== null && settingValues[proxy.when] !== 'true')) return { variables, files };
  // The request only has markers for secrets, whose values the scripts of a node have.
  for (const [key, value] of Object.entries(settingValues))
    if (listSecretNames(value).length > 0) settingValues[key] = await lab.exec(toArgv(`printf %s "$${key}"`));
  const environment = { ...variables, ...settingValues, ...memberVariables, lab: lab.request.name };
  return {
    variables,
    files,
    proxy: { title: proxy.title, command: toArgv(proxy.run), readyCommand: toArgv(proxy.ready), environment },
  };
}
