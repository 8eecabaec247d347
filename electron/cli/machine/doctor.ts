import { diskSize, totalBytes } from '../../../shared/text/disk-size.ts';
import { LabError } from '../../../shared/errors.ts';
import type { EngineHealth, PlaceInfo } from '../../../shared/model/engine.ts';
import type { OldImage } from '../../../shared/model/recipe.ts';
import type { Snapshot } from '../../../shared/model/snapshot.ts';
import { thisHost } from '../../lib/host.ts';
import { damagedFiles, damagedWords } from '../../lib/state/damaged-files.ts';
import { stateFolder } from '../../lib/user-folders.ts';
import { needReady, note, print, type Cli } from '../cli.ts';
import { kernelLines, tryKernels } from './kernels.ts';

/**
 * Prints whether labs can run on this machine, what was tried, and how to fix problems. Also lists old node
 * images. With `--clean` removes the unused ones, and forgets the labs of engines that were removed.
 * @throws LabError 'engine/*' if labs cannot run, or an image could not be removed
 */
export async function doctor(cli: Cli, options: { readonly clean?: true; readonly links?: true }): Promise<void> {
  const health = await cli.client.call('engine.look', {});
  const cards = await cli.client.call('recipe.list', {});
  const images = cards.map(({ kind, image }) => ({ recipe: kind, image }));
  const ready = health.state === 'ready';
  const places = ready ? await cli.client.call('engine.places', { check: true }) : [];
  const others = places.filter(({ isDefault }) => !isDefault);
  const removed = ready && options.clean ? await cli.client.call('image.removeOld', {}) : [];
  const forgotten = options.clean ? await cli.client.call('engine.forget', {}) : [];
  const oldImages = ready ? await cli.client.call('image.old', {}) : [];
  const snapshots = ready ? await cli.client.call('snapshot.list', {}) : [];
  const kernels = await tryKernels(cli, places, options.links === true);
  const more = { ...(others.length === 0 ? {} : { places }), ...(options.clean ? { removed, forgotten } : {}) };
  print(cli, 'doctor', { engine: health, images, oldImages, snapshots, kernels, ...more }, () => [
    ...healthLines(health),
    ...others.flatMap(placeLines),
    ...kernels.flatMap(kernelLines),
    ...images.map(({ recipe, image }) => `image of ${recipe}: ${image}`),
    ...removed.filter(({ why }) => why === '').map(({ tag }) => `removed ${tag}`),
    ...forgotten.map((lab) => `forgot ${lab}, whose engine was removed`),
    ...oldImages.map(oldImageLine),
    ...snapshotLines(snapshots),
  ]);
  for (const file of await damagedFiles(stateFolder(thisHost()))) note(cli, damagedWords(file));
  // What was tried is already printed.
  needReady({ ...health, tried: [] });
  const stuck = removed.filter(({ why }) => why !== '');
  if (stuck.length > 0) throw new LabError('engine/refused', stuck.map(({ tag, why }) => `${tag}: ${why}`).join('\n'));
  if (oldImages.some(({ usedBy }) => usedBy.length === 0))
    note(cli, '`quorate doctor --clean` removes the unused images.');
}

function oldImageLine({ tag, usedBy }: OldImage): string {
  return `old image ${tag}, ${usedBy.length === 0 ? 'unused' : `used by ${usedBy.join(', ')}`}`;
}

/** The disk space that the snapshots of each lab use. */
function snapshotLines(snapshots: readonly Snapshot[]): string[] {
  return [...new Set(snapshots.map(({ lab }) => lab))].toSorted().map((lab) => {
    const own = snapshots.filter((snapshot) => snapshot.lab === lab);
    return `${own.length} ${own.length === 1 ? 'snapshot' : 'snapshots'} of ${lab}: ${diskSize(totalBytes(own))}`;
  });
}

/** Another engine that labs can run on. */
function placeLines({ name, health }: PlaceInfo): string[] {
  if (health === undefined) return [];
  return [
    `--on ${name}: ${health.state === 'ready' && health.engine !== 'vm' ? 'ready' : health.message}`,
    ...(health.fix === '' ? [] : [`  fix: ${health.fix}`]),
    ...noteLines(health),
  ];
}

function noteLines({ notes = [] }: EngineHealth): string[] {
  return notes.flatMap(({ message, why, fix }) => [
    `  note: ${message} ${why}`,
    ...(fix === '' ? [] : [`    fix: ${fix}`]),
  ]);
}

function healthLines(health: EngineHealth): string[] {
  const facts = [
    health.engine === null ? '' : `${health.engine} ${health.version ?? ''} (API ${health.apiVersion ?? 'unknown'})`,
    health.cores === null ? '' : `${health.cores} cores, ${health.memoryMiB ?? '?'} MiB`,
    health.appArmor === true ? 'AppArmor is enabled for nodes, except in recipes that say otherwise' : '',
  ].filter((fact) => fact !== '');
  return [
    `engine: ${health.state}`,
    ...facts.map((fact) => `  ${fact}`),
    ...health.tried.map((line) => `  tried ${line}`),
    ...noteLines(health),
  ];
}
