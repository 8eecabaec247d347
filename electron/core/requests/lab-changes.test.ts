import { describe, expect, it } from 'vitest';
import type { RequestInput } from '../../../shared/model/request.ts';
import { recipes } from '../../products/index.ts';
import { diffLabAgainstFile, type CurrentLab } from './lab-changes.ts';
import { readLabFile } from './lab-file.ts';
import { findRecipe, readRequest } from './request.ts';
import { exportLabFile, formatLabFile } from './write-lab-file.ts';

const read = (input: Partial<RequestInput>) =>
  readRequest({ recipe: 'lxd', name: 'a', ...input }, { recipes, takenNames: [] });
const infoOf = (recipe: string) => findRecipe(recipe, { recipes }).info;
const voters = { do: 'max-voters', with: { value: '5' } };
const none = { needsReplace: [], add: 0, remove: [], actions: [] };

function labOf(input: Partial<RequestInput>, ...numbers: readonly number[]): CurrentLab {
  const request = read(input);
  return { request, members: numbers.map((number) => `node-${number}`), actions: request.then ?? [] };
}

const changes = (lab: CurrentLab, file: Partial<RequestInput>) =>
  diffLabAgainstFile(lab, read(file), infoOf(file.recipe ?? 'lxd'));

describe('an edited lab file', () => {
  it('adds nodes, or removes those with the highest numbers', () => {
    expect(changes(labOf({}, 1, 2, 3), { nodes: 5 })).toEqual({ ...none, add: 2 });
    expect(changes(labOf({}, 1, 3, 4, 7), { nodes: 2 })).toEqual({ ...none, remove: ['node-7', 'node-4'] });
  });

  it('runs only its new actions, and counts the nodes that earlier ones have added', () => {
    const then = [{ do: 'add-member' }];
    expect(changes(labOf({ then }, 1, 2, 3, 4), { then: [...then, voters] })).toMatchObject({
      ...none,
      actions: [voters],
    });
  });

  it.each<[Partial<RequestInput>, string[]]>([
    [{ then: [voters], settings: { offlineThreshold: 33 } }, ['settings.offlineThreshold']],
    [{ then: [voters], memoryMiB: 999, on: 'podman' }, ['memoryMiB', 'on']],
    [{ then: [voters], recipe: 'incus' }, ['recipe']],
    [{ then: [{ ...voters, with: { value: 3 } }] }, ['then.0']],
    [{}, ['then.0']],
  ])('needs a new lab for %j', (file, keys) => {
    expect(changes(labOf({ then: [voters] }, 1, 2, 3), file).needsReplace.map(({ key }) => key)).toEqual(keys);
  });

  it('does not differ from a lab that is older than a setting', () => {
    const lab = labOf({}, 1, 2, 3);
    expect(changes({ ...lab, request: { ...lab.request, settings: {} } }, {})).toEqual(none);
  });
});

describe('an exported lab file', () => {
  const exported = (lab: CurrentLab) => formatLabFile(exportLabFile(lab, infoOf(lab.request.recipe)));

  it.each([...recipes.keys()])('of %s has no defaults, and does not differ from its lab', (recipe) => {
    const lab = labOf({ recipe }, 1, 2, 3, 4);
    expect(exported(lab)).toBe(`recipe: ${recipe}\nname: a\nnodes: 4\n`);
    expect(changes(lab, readLabFile(exported(lab)).input ?? {})).toEqual(none);
  });

  it('keeps settings, texts and actions', () => {
    const preseed =
      'config:\n  # no: "yes"\n  images.auto_update_interval: "6"\n  core.https_address: $ADDRESS:8443\ncluster:\n  server_name: $NODE\n  enabled: true\n';
    const lab = labOf(
      { on: 'podman', memoryMiB: 999, settings: { bootstrapPreseed: preseed }, then: [{ do: 'add-member' }, voters] },
      1,
      2,
      3,
      4,
    );
    expect(read(readLabFile(exported(lab)).input ?? {})).toEqual(lab.request);
  });
});

describe('a lab with zones', () => {
  const inZones = (input: Partial<RequestInput>, ...zones: readonly string[]): CurrentLab => ({
    ...labOf(input, ...zones.map((_zone, index) => index + 1)),
    zonesByNode: new Map(zones.map((zone, index) => [`node-${index + 1}`, zone])),
  });
  const zones = 'east=2,west=1';
  const lab = inZones({ zones }, 'east', 'east', 'west');

  it('grows and shrinks in the zones whose sizes have changed', () => {
    expect(changes(lab, { zones: 'east=3,west=1,north=1' })).toEqual({ ...none, add: 2, addZones: ['east', 'north'] });
    expect(changes(lab, { zones: 'east=1,west=1' })).toMatchObject({ ...none, remove: ['node-2'] });
    expect(changes(inZones({ zones }, 'east', 'east', 'west', 'east'), { zones: 'east=3,west=1' })).toMatchObject(none);
  });

  it('does not delete a node to move it', () => {
    expect(changes(lab, { zones: 'east=1,west=2' })).toEqual({
      ...none,
      needsReplace: [{ key: 'zones', lab: zones, file: 'east=1,west=2' }],
    });
  });

  it('matches its file after a follow-up has moved a node', () => {
    const file = { zones, then: [{ do: 'failure-domain', on: 'node-1' }] };
    expect(changes(inZones(file, 'rack-1', 'east', 'west'), file)).toEqual(none);
  });

  it('is exported without the nodes that its follow-ups add', () => {
    const then = [{ do: 'add-member', with: { zone: 'north' } }];
    const grown = inZones({ zones, then }, 'east', 'east', 'west', 'north', 'east');
    const file = exportLabFile(grown, infoOf('lxd'));
    expect(file).toMatchObject({ zones: ['east', 'east', 'west', 'east'], then });
    expect(changes(grown, file)).toMatchObject(none);
  });
});
