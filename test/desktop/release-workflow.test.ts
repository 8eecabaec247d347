import { spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { parse } from 'yaml';
import { packageRoot } from '../../electron/lib/package-root.ts';

interface WorkflowStep {
  readonly name?: string;
  readonly if?: string;
  readonly run?: string;
  readonly with?: Readonly<Record<string, unknown>>;
}

function stepsOf(workflow: string, job: string): readonly WorkflowStep[] {
  const text = readFileSync(join(packageRoot, '.github', 'workflows', workflow), 'utf8');
  return (parse(text) as { jobs: Record<string, { steps: WorkflowStep[] }> }).jobs[job]?.steps ?? [];
}

const publish = stepsOf('release.yml', 'publish');

it('only Linux uploads the npm package', () => {
  const uploads = stepsOf('desktop.yml', 'package').filter((step) => String(step.with?.['path']).includes('.tgz'));
  expect(uploads.map((step) => step.if)).toEqual(["runner.os == 'Linux'"]);
});

it('a release keeps the artifacts apart, installs the npm package, and only publishes a tag', () => {
  expect(publish.filter((step) => step.with?.['merge-multiple'] !== undefined)).toEqual([]);
  expect(publish.flatMap(({ run }) => /npm install|gh release create/.exec(run ?? '') ?? [])).toEqual([
    'npm install',
    'gh release create',
  ]);
  expect(publish.at(-1)?.if).toBe("github.ref_type == 'tag'");
});

describe.runIf(process.platform === 'linux')('collecting the packages', () => {
  function collect(...files: readonly string[]) {
    const folder = mkdtempSync(join(tmpdir(), 'quorate-release-'));
    onTestFinished(() => rmSync(folder, { recursive: true }));
    for (const file of files.map((name) => join(folder, 'artifacts', name))) {
      mkdirSync(dirname(file), { recursive: true });
      writeFileSync(file, '');
    }
    const script = publish.find(({ name }) => name === 'Collect the packages')?.run ?? '';
    return { folder, ...spawnSync('bash', ['-e', '-c', script], { cwd: folder, encoding: 'utf8' }) };
  }

  it('puts all into one folder', () => {
    const { status, folder } = collect('release-npm/quorate-1.tgz', 'release-Windows/Quorate-Setup-1.exe');
    expect(status).toBe(0);
    expect(readdirSync(join(folder, 'release')).toSorted()).toEqual(['Quorate-Setup-1.exe', 'quorate-1.tgz']);
  });

  it('fails for a name that GitHub would change', () => {
    const { status, stderr } = collect('release-npm/quorate-1.tgz', 'release-Windows/Quorate Setup 1.exe');
    expect([status, stderr]).toEqual([1, expect.stringMatching(/^GitHub would rename .*: Quorate Setup 1\.exe\n$/)]);
  });

  it('fails if two artifacts have a file with one name', () => {
    const { status, stderr } = collect('release-npm/quorate-1.tgz', 'release-macOS/quorate-1.tgz', 'release-kit/kit');
    expect([status, stderr]).toEqual([1, 'More than one artifact has these files: quorate-1.tgz\n']);
  });
});
