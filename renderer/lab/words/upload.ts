import { formatDiskSize } from '../../../shared/text/disk-size.ts';
import { formatCountWithNoun } from '../../lib/format.ts';

const formatNames = (names: readonly string[]): string =>
  names.length <= 4 ? names.join(', ') : `${names.slice(0, 3).join(', ')} and ${names.length - 3} more`;

/** The texts of the dialog that copies files into a node. */
export const uploadWords = {
  upload: {
    item: 'Copy files here…',
    title: (node: string) => `Copy files to ${node}`,
    dropOn: (node: string) => `Copy to ${node}`,
    notRunning: (node: string) => `${node} is not running`,
    files: 'Files',
    none: 'None chosen',
    listing: 'Reading the folders…',
    names: formatNames,
    size: (fileCount: number, bytes: number) =>
      `(${formatCountWithNoun(fileCount, 'file')}${bytes < 50_000 ? '' : `, ${formatDiskSize(bytes)}`})`,
    chooseFiles: 'Choose files…',
    chooseFolder: 'Choose a folder…',
    folder: 'To folder',
    folderHelp: 'New files belong to root, and are not executable.',
    relative: 'The path must begin with /.',
    go: 'Copy',
    replace: 'Replace',
    exist: (count: number, folder: string) =>
      `${count === 1 ? 'This name exists' : `${count} of these names exist`} in ${folder}`,
    replacing: 'Nothing was copied yet. Replace overwrites files. A folder keeps the files that only the node has.',
    progress: (sent: string, total: string) =>
      `${sent} of ${total}. Nothing changes on the node until everything has arrived.`,
    placing: 'Moving the files to their place…',
    done: (names: readonly string[], folder: string, node: string) =>
      `Copied ${formatNames(names)} to ${folder} on ${node}`,
    unreadable: (path: string) => `${path} cannot be read, or has changed. Choose it again.`,
    tooMany: (limit: number) => `These are more than ${limit} files. Choose their folder instead.`,
  },
} as const;
