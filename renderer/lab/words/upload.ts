import { formatDiskSize } from '../../../shared/text/disk-size.ts';
import { formatCountWithNoun } from '../../lib/format.ts';

const formatNames = (names: readonly string[]): string =>
  names.length <= 4 ? names.join(', ') : `${names.slice(0, 3).join(', ')} and ${names.length - 3} more`;

/** The texts of the dialog that copies files into a node. */
export const uploadWords = {
  upload: {
    menuItem: 'Copy files here…',
    title: (node: string) => `Copy files to ${node}`,
    dropHint: (node: string) => `Copy to ${node}`,
    nodeNotRunning: (node: string) => `${node} is not running`,
    files: 'Files',
    noFilesChosen: 'None chosen',
    readingFolders: 'Reading the folders…',
    fileNames: formatNames,
    countAndSize: (fileCount: number, bytes: number) =>
      `(${formatCountWithNoun(fileCount, 'file')}${bytes < 50_000 ? '' : `, ${formatDiskSize(bytes)}`})`,
    chooseFiles: 'Choose files…',
    chooseFolder: 'Choose a folder…',
    targetFolder: 'To folder',
    targetFolderHelp: 'New files belong to root, and are not executable.',
    relativePathError: 'The path must begin with /.',
    copyButton: 'Copy',
    replaceButton: 'Replace',
    namesExist: (count: number, folder: string) =>
      `${count === 1 ? 'This name exists' : `${count} of these names exist`} in ${folder}`,
    replaceExplanation:
      'Nothing was copied yet. Replace overwrites files. A folder keeps the files that only the node has.',
    progress: (sent: string, total: string) =>
      `${sent} of ${total}. Nothing changes on the node until everything has arrived.`,
    movingFiles: 'Moving the files to their place…',
    filesCopied: (names: readonly string[], folder: string, node: string) =>
      `Copied ${formatNames(names)} to ${folder} on ${node}`,
    unreadableFile: (path: string) => `${path} cannot be read, or has changed. Choose it again.`,
    tooManyFiles: (limit: number) => `These are more than ${limit} files. Choose their folder instead.`,
  },
} as const;
