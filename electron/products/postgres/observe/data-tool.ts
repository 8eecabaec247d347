import {
  listOptionValues,
  type RunningProgram,
  type RunningPrograms,
} from '../../../core/observers/running-programs.ts';

/** A program that is working on the data of a stopped server. */
export interface DataTool {
  readonly name: string;
  readonly pid: number;
}

/** The tools whose result is a standby. */
export const standbyTools = ['pg_basebackup', 'pg_rewind'];

/** The tools that work on the configured data folder unless an option names another one. */
const postgresTools = [...standbyTools, 'initdb', 'pg_checksums', 'pg_resetwal', 'pg_upgrade', 'pg_createsubscr'];
const folderOptions = ['-D', '--pgdata', '--target-pgdata'];

/** The programs that only count if their command line names the data folder. */
const copyingTools = ['cp', 'mv', 'rsync', 'tar', 'pg_combinebacku', 'barman-cloud-re', 'wal-g'];

/** Finds a program that works on this data folder. Names are as the kernel has them, with at most 15 characters. */
export function findDataTool({ programs }: RunningPrograms, dataFolder: string): DataTool | null {
  const worksOnData = ({ name, argv }: RunningProgram) => {
    const namesDataFolder = argv.some((word) => word.includes(dataFolder));
    if (copyingTools.includes(name)) return namesDataFolder;
    if (name === 'pgbackrest') return argv.includes('restore');
    if (name === 'postgres') return argv.includes('--single');
    const folders = folderOptions.flatMap((option) => listOptionValues(argv, option));
    return postgresTools.includes(name) && (namesDataFolder || !folders.some((folder) => folder.startsWith('/')));
  };
  const tool = programs.find(worksOnData);
  return tool === undefined ? null : { name: tool.name, pid: tool.pid };
}
