import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { maxConnectionsPerNode } from '../../electron/features/forwards/port-pipe.ts';
import { maxRecordedEvents } from '../../electron/core/labs/recorder.ts';
import { maxRecipeFileBytes } from '../../electron/core/recipe-folders/format/recipe-file.ts';
import { variablesByScriptKind } from '../../electron/core/recipe-folders/format/variables.ts';
import { maxStatusChars, statusFieldNames } from '../../electron/core/recipe-folders/observe/status-line.ts';
import { packageRoot } from '../../electron/lib/package-root.ts';
import { captureLimits } from '../../shared/model/capture.ts';
import { maxUserFileBytes } from '../../shared/model/checked-file.ts';
import { drillTimeoutSeconds } from '../../shared/model/drill.ts';
import { maxHistoryEntries } from '../../shared/model/history.ts';
import { maxLogLines } from '../../shared/model/logs.ts';
import { folderLimits } from '../../shared/model/recipe-folder.ts';
import { maxResults } from '../../shared/model/result.ts';
import { genericWarnings } from '../../shared/model/warning-codes.ts';
import { quorateRecipes } from '../fakes/quorate-recipes.ts';
import { size } from './markdown.ts';

// These tests keep the written parts of the reference from outliving the names and numbers in the code.
const readPage = (name: string) => readFileSync(join(packageRoot, 'docs', 'reference', `${name}.md`), 'utf8');
const recipes = quorateRecipes.values().map(({ info }) => info);
const repairPages = readPage('causes') + readPage('refusals');

it.each([
  ['limits', `${maxRecordedEvents} events`],
  ['limits', `${maxHistoryEntries} changes`],
  ['limits', `up to ${size(maxUserFileBytes)}`],
  ['limits', `${drillTimeoutSeconds.min} to ${drillTimeoutSeconds.max} s`],
  ['limits', `last ${maxResults} `],
  ['limits', `last ${captureLimits.files} captures`],
  ['limits', `${captureLimits.maxInterfaces} interfaces`],
  ['limits', `${captureLimits.kept.bytes / 1e6} MB or ${captureLimits.kept.packets} packets`],
  ['limits', `${maxLogLines} lines`],
  ['limits', `at most ${maxConnectionsPerNode} `],
  ['recipe-scripts', `${size(folderLimits.bytes)} and ${folderLimits.files} files`],
  ['recipe-scripts', `browser ${size(folderLimits.uploadBytes)}`],
  ['recipe-scripts', `${size(maxRecipeFileBytes)} each`],
  ['recipe-scripts', `at most ${size(maxStatusChars)}`],
  ['recipe-format', size(maxRecipeFileBytes)],
])('%s.md states the limit of the code: %s', (page, phrase) => {
  expect(readPage(page).includes(phrase)).toBe(true);
});

it('recipe-scripts.md has a row for every variable and every field of the status line', () => {
  const page = readPage('recipe-scripts');
  const names = [...Object.values(variablesByScriptKind).flat(), ...statusFieldNames];
  expect(names.filter((name) => !page.includes(`\n| \`${name}\` |`))).toEqual([]);
});

it('every action that the causes and refusals link to exists in its recipe', () => {
  const linked = [...repairPages.matchAll(/\[`([^`]+)`\]\(recipes\.md#actions-of-([\w-]+)\)/g)];
  const known = recipes.flatMap(({ kind, actions }) => actions.map(({ id }) => `${kind} ${id}`));
  expect(linked.length).toBeGreaterThan(20);
  expect(known).toEqual(expect.arrayContaining(linked.map(([, id, recipe]) => `${recipe} ${id}`)));
});

it('every warning code that they link to exists', () => {
  const linked = [...repairPages.matchAll(/\[`([^`]+)`\]\(warnings\.md\)/g)].map(([, code]) => code);
  const known = [genericWarnings, ...recipes.map(({ warnings = {} }) => warnings)].flatMap(Object.keys);
  expect(linked.length).toBeGreaterThan(10);
  expect(known).toEqual(expect.arrayContaining(linked));
});
