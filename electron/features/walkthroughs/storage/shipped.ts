import { readdir } from 'node:fs/promises';
import { basename, join } from 'node:path';
import { LabError } from '../../../../shared/errors.ts';
import { readTextFile } from '../../../lib/files/read-text-file.ts';
import { packageRoot } from '../../../lib/package-root.ts';
import { didYouMean } from '../../../lib/did-you-mean.ts';
import { walkthroughCourse } from './course.ts';

/** The folder with the walkthroughs that are shipped with Quorate. */
export const shippedWalkthroughsFolder = join(packageRoot, 'resources', 'walkthroughs');

const courseOrder = walkthroughCourse.flatMap(({ names }) => names);

/**
 * Returns the next walkthrough in the course, the recommended order of the shipped walkthroughs. Null after the last
 * one, and for a user's file.
 */
export const findNextInCourse = (name: string): string | null =>
  courseOrder.includes(name) ? (courseOrder[courseOrder.indexOf(name) + 1] ?? null) : null;

/**
 * Whether a walkthrough's name is the path of a user's file. The names of shipped walkthroughs have neither slashes nor
 * dots.
 */
export const isUserWalkthroughPath = (name: string): boolean => /[./\\]/.test(name);

/** Returns the names of the shipped walkthroughs, in the order of the course. */
export async function listShippedWalkthroughs(folder = shippedWalkthroughsFolder): Promise<readonly string[]> {
  return [...(await listPathsByName(folder)).keys()].sort((a, b) => courseOrder.indexOf(a) - courseOrder.indexOf(b));
}

/**
 * Returns the paths of the Markdown files in a folder, by name. A name has no leading number: `01-demo.md` is `demo`.
 */
async function listPathsByName(folder: string): Promise<ReadonlyMap<string, string>> {
  const files = (await readdir(folder)).filter((file) => file.endsWith('.md')).sort();
  return new Map(files.map((file) => [basename(file, '.md').replace(/^\d+-/, ''), join(folder, file)]));
}

/** Returns the path of a walkthrough's file. @throws LabError 'input/unknown' with the most similar name */
export async function resolveWalkthroughPath(name: string, folder = shippedWalkthroughsFolder): Promise<string> {
  if (isUserWalkthroughPath(name)) return name;
  const files = await listPathsByName(folder);
  const path = files.get(name);
  if (path !== undefined) return path;
  const suggestion = didYouMean(name, [...files.keys()]);
  throw new LabError('input/unknown', `There is no walkthrough "${name}".`, {
    field: 'name',
    fix: suggestion === null ? `Available: ${[...files.keys()].join(', ')}.` : `Did you mean ${suggestion}?`,
  });
}

/** Reads the text of a walkthrough's file. @throws LabError 'input/invalid' if the file cannot be read */
export async function readWalkthroughText(path: string): Promise<string> {
  return (await readTextFile(path, 'the walkthrough', 'name')).text;
}
