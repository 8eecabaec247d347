import { spawnSync } from 'node:child_process';

/** The number of listxattr(2) in Linux, by `process.arch`. */
const listxattrNumbers: Readonly<Record<string, number>> = { x64: 194, arm64: 11 };

/** Reads paths that end with NUL, and prints 0 for each that has no attribute besides the label of SELinux, else 1. */
const perlProgram = String.raw`binmode STDIN; $/ = "\0";
while (my $path = <STDIN>) {
  chomp $path;
  my $names = "\0" x 4096;
  my $length = syscall 0 + $ARGV[0], $path, $names, length $names;
  print $length < 0 ? 0 + !$!{ENOTSUP} : 0 + !!grep { $_ ne 'security.selinux' } split /\0/, substr $names, 0, $length;
}`;

const timeoutMs = 30_000;

/**
 * Returns the paths that certainly have neither an ACL nor another extended attribute. Node.js can read neither, so one
 * Perl process looks at all of them. If it cannot, as on any system but Linux, no path is returned.
 */
export function findPathsWithoutAttributes(paths: readonly Buffer[]): ReadonlySet<Buffer> {
  const listxattr = listxattrNumbers[process.arch];
  if (paths.length === 0 || process.platform !== 'linux' || listxattr === undefined) return new Set();
  const { status, stdout } = spawnSync('perl', ['-e', perlProgram, String(listxattr)], {
    input: Buffer.concat(paths.flatMap((path) => [path, Buffer.of(0)])),
    encoding: 'latin1',
    maxBuffer: Infinity,
    timeout: timeoutMs,
  });
  return new Set(status === 0 ? paths.filter((_, index) => stdout[index] === '0') : []);
}
