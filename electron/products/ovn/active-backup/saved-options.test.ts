import { execFileSync } from 'node:child_process';
import { describe, expect, it } from 'vitest';
import { replaceRoleOptions, saveRoleOptionsCommand } from './saved-options.ts';

const source = '--db-nb-sync-from-addr=10.0.0.12';
const listeners = '--db-nb-create-insecure-remote=yes --db-sb-create-insecure-remote=yes';

describe.for([
  ['options', 'OVN_CTL_OPTS="--db-nb-sync-from-addr=a --db-nb-port=1"\n', `OVN_CTL_OPTS="${source} --db-nb-port=1"\n`],
  [
    'comments, other variables and several lines',
    "# --ovn-northd-nb-db=a\nA=1\nOVN_CTL_OPTS='\n --ovn-northd-nb-db=tcp:a:1 --ovn-northd-priority=0\n --ovn-northd-n-threads=2'\n",
    `# --ovn-northd-nb-db=a\nA=1\nOVN_CTL_OPTS='${source} \n \n --ovn-northd-n-threads=2'\n`,
  ],
  ['a value without quotes', 'OVN_CTL_OPTS=--db-nb-port=1\n', `OVN_CTL_OPTS="${source} --db-nb-port=1"\n`],
  ['no options', '#OVN_CTL_OPTS="--a"\n', `#OVN_CTL_OPTS="--a"\n\nOVN_CTL_OPTS="${source} ${listeners}"\n`],
] as const)('only the roles are replaced in a file with %s', ([, before, after]) => {
  it('of a stopped node', () => {
    expect(replaceRoleOptions(before, [source])).toBe(after);
  });

  it.skipIf(process.platform === 'win32')('of a running node', () => {
    const program = saveRoleOptionsCommand('node-1', [source]).words.at(-2) as string;
    expect(execFileSync('perl', ['-0777', '-pe', program], { input: before, encoding: 'utf8' })).toBe(after);
  });
});
