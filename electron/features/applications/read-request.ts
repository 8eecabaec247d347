import { stat } from 'node:fs/promises';
import { posix, resolve } from 'node:path';
import { LabError } from '../../../shared/errors.ts';
import type { ApplicationRequest } from '../../../shared/model/application.ts';
import { isNumberedNodeName } from '../../../shared/model/role-words.ts';
import { sanitiseInput } from '../../../shared/text/printable.ts';
import type { ClientMount, ClientSpec } from '../../engines/clients.ts';
import { describeInvalidName, suggestName } from '../../lib/names.ts';

/** Where a folder is mounted if the user names no path. It is then also the working folder. */
const defaultMountPath = '/work';

/** The part of a client node that follows from the user's request alone. */
export type RequestedClient = Pick<ClientSpec, 'image' | 'command' | 'mounts' | 'workingFolder' | 'environment'>;

/**
 * Checks what can be checked of a request without its lab or its engine.
 * @throws LabError 'input/*' with the field `image`, `name`, `mount`, `env` or `ready`
 */
export async function readApplicationRequest(request: ApplicationRequest): Promise<RequestedClient> {
  const { image, command, name, ready } = request;
  // The engine would take other characters for parts of the URL of its API.
  if (!/^\w[\w./:@-]*$/.test(image) || /\.\.|\/\//.test(image))
    throw new LabError('input/invalid', `"${sanitiseInput(image)}" is not the name of an image.`, { field: 'image' });
  if (name !== undefined) checkName(name);
  if (ready === '') throw new LabError('input/invalid', 'The text that means "ready" is empty.', { field: 'ready' });
  const mountTexts = request.mounts ?? [];
  const mounts = await Promise.all(mountTexts.map(readMount));
  const duplicate = mounts.find(({ path }, index) => mounts.findIndex((one) => one.path === path) < index);
  if (duplicate !== undefined)
    throw new LabError('input/invalid', `Two folders would be mounted at ${duplicate.path}.`, {
      field: 'mount',
      fix: 'Give one of them a path, as in `./data:/data`.',
    });
  const hasDefaultMount = mountTexts.some((text) => parseMount(text).path === undefined);
  return {
    image,
    command,
    mounts,
    ...(hasDefaultMount && { workingFolder: defaultMountPath }),
    environment: Object.fromEntries((request.variables ?? []).map(parseVariable)),
  };
}

function checkName(name: string): void {
  const problem = isNumberedNodeName(name) ? 'such names are for members' : describeInvalidName(name);
  if (problem === null) return;
  const suggestion = isNumberedNodeName(name) ? null : suggestName(name);
  throw new LabError('input/invalid', `"${sanitiseInput(name)}" cannot be the name of a client: ${problem}.`, {
    field: 'name',
    ...(suggestion !== null && { fix: `Use \`${suggestion}\`.` }),
  });
}

/**
 * The options of `docker run --volume` that need no action (`volume/mounts/linux_parser.go` of Moby): a client with
 * mounts has no SELinux label, Docker ignores the consistency modes, and no mount is propagated anyway.
 */
const harmlessMountOptions = ['z', 'Z', 'cached', 'delegated', 'consistent', 'private', 'rprivate'];
const supportedMountOptions = ['ro', 'rw', ...harmlessMountOptions];
/** The other options of Docker and Podman. They are only known so that the error can name them. */
const unsupportedMountOptions = ['shared', 'rshared', 'slave', 'rslave', 'nocopy', 'U', 'O'];

/**
 * Parses `FOLDER[:PATH][:OPTION,…]`. The colon of a drive on Windows, as in `C:/src`, belongs to the folder. Without a
 * path, so does a last part that has no known option.
 */
export function parseMount(text: string): { folder: string; path: string | undefined; options: readonly string[] } {
  const [, folder = '', path, suffix] = /^((?:[A-Za-z]:(?=[\\/]))?.*?)(?::(\/[^:]*))?(?::([^:/]*))?$/s.exec(text) ?? [];
  const options = suffix?.split(',') ?? [];
  const isKnown = (option: string) => [...supportedMountOptions, ...unsupportedMountOptions].includes(option);
  return path !== undefined || options.some(isKnown) ? { folder, path, options } : { folder: text, path, options: [] };
}

async function readMount(text: string): Promise<ClientMount> {
  const { folder: typedFolder, path = defaultMountPath, options: mountOptions } = parseMount(text);
  const options = { field: 'mount', fix: 'Write `FOLDER`, `FOLDER:/PATH` or `FOLDER:/PATH:ro`.' };
  const unsupported = mountOptions.find((option) => !supportedMountOptions.includes(option));
  if (unsupported !== undefined)
    throw new LabError('input/invalid', `In "${text}", the option "${unsupported}" is not supported.`, options);
  const isReadOnly = mountOptions.includes('ro');
  if (isReadOnly && mountOptions.includes('rw'))
    throw new LabError('input/invalid', `In "${text}", the options ro and rw contradict each other.`, options);
  const folder = resolve(typedFolder);
  const stats = typedFolder === '' ? null : await stat(folder).catch(() => null);
  if (stats === null && /..:\//.test(typedFolder))
    throw new LabError('input/invalid', `"${text}" has too many colons. Commas separate options: ro,z.`, options);
  if (stats === null && /..:/.test(typedFolder))
    throw new LabError('input/invalid', `In "${text}", the path in the container must begin with a slash.`, options);
  if (stats === null) throw new LabError('input/unknown', `There is no folder "${typedFolder}".`, options);
  if (!stats.isDirectory()) throw new LabError('input/invalid', `${typedFolder} is not a folder.`, options);
  const normalisedPath = posix.resolve(path);
  if (normalisedPath === '/') throw new LabError('input/invalid', 'A folder cannot be mounted at /.', options);
  return { folder, path: normalisedPath, isReadOnly };
}

/** The error does not quote the text, because it may be a secret. */
function parseVariable(text: string, index: number): readonly [string, string] {
  const [, name, value = ''] = /^([^\s=\0]+)=([^\0]*)$/.exec(text) ?? [];
  if (name !== undefined) return [name, value];
  throw new LabError('input/invalid', `Variable ${index + 1} does not have the form NAME=VALUE.`, { field: 'env' });
}

/**
 * Adds the user's variables to Quorate's. An empty value removes Quorate's variable, because some programs, such as
 * etcdctl, refuse an option whose variable exists. Any other empty variable is set, which blanks that of the image.
 */
export function mergeVariables(
  provided: ClientSpec['environment'],
  requested: ClientSpec['environment'],
): ClientSpec['environment'] {
  const isRemoved = (name: string) => requested[name] === '' && Object.hasOwn(provided, name);
  return Object.fromEntries(Object.entries({ ...provided, ...requested }).filter(([name]) => !isRemoved(name)));
}

/**
 * Matches a tag of a log line, such as `[READY]` or `[web-server]`: a word in brackets that stands alone. As a
 * character class, it would match almost any line. The two cases of one letter, as in `[Oo][Kk]`, are no word.
 */
const logTagPattern = /(?<![\w\\-])\[( *([a-z])(?!\2\])[a-z][\w .:/-]*)\](?![\w*+?{])/gi;

/** Returns the test for the line by which an application says that it is ready: it contains the text, or matches it. */
export function createReadyTest(ready: string): (line: string) => boolean {
  try {
    const pattern = new RegExp(ready.replaceAll(logTagPattern, String.raw`\[$1\]`));
    return (line) => line.includes(ready) || pattern.test(line);
  } catch {
    // A text such as `ready :)` is no regular expression.
    return (line) => line.includes(ready);
  }
}
