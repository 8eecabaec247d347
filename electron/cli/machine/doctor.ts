import { formatDiskSize, sumDiskBytes } from '../../../shared/text/disk-size.ts';
import { adaptAdvice } from '../../../shared/shell/printed-commands.ts';
import { plural } from '../../../shared/text/sentences.ts';
import { LabError } from '../../../shared/errors.ts';
import { findBlockingNote, type EngineHealth, type EngineTargetInfo } from '../../../shared/model/engine.ts';
import type { Snapshot } from '../../../shared/model/snapshot.ts';
import type { ImageCleanup, ImageId, StoredImage } from '../../../shared/model/stored-image.ts';
import { createUnsupportedError } from '../../engines/unsupported-features.ts';
import { thisHost } from '../../lib/host.ts';
import { listDamagedFiles, describeDamagedFile } from '../../lib/state/damaged-files.ts';
import { getStateFolder } from '../../lib/user-folders.ts';
import { assertEngineReady, printNote, printResult, type CliContext } from '../cli.ts';
import { getUserShell } from '../process/user-shell.ts';
import { formatPreflight, runPreflights } from './preflight.ts';

const noCleanup: ImageCleanup = { removed: [], freedBytes: 0 };

/**
 * Runs `quorate doctor`: prints whether labs can run on this machine, which engines were tried, and how to fix
 * problems. It also prints the disk space of node images and snapshots. With `--clean` it removes the old images that
 * nothing uses, and forgets the labs of engines that were removed.
 * @throws LabError 'engine/*' if labs cannot run, or an image could not be removed
 */
export async function runDoctorCommand(
  cli: CliContext,
  options: { readonly clean?: true; readonly links?: true },
): Promise<void> {
  const { health, targets, preflights } = await checkEngines(cli, options.links === true);
  const recipes = await cli.client.call('recipe.list', {});
  const images = recipes.map(({ kind, image }) => ({ recipe: kind, image }));
  const isReady = health.state === 'ready';
  const otherTargets = targets.filter(({ isDefault }) => !isDefault);
  const cleanup = isReady && options.clean ? await cli.client.call('image.removeUnused', {}) : noCleanup;
  // `why` is the reason why an image could not be removed, and is empty on success.
  const failedRemovals = cleanup.removed.filter(({ why }) => why !== '');
  const forgottenLabs = options.clean ? await cli.client.call('engine.forget', {}) : [];
  const storedImages = isReady ? await cli.client.call('image.list', {}) : [];
  const oldImages = storedImages.filter(({ isOld }) => isOld);
  const imageBytes = isReady ? sumDiskBytes(storedImages) : null;
  const snapshots = isReady ? await cli.client.call('snapshot.list', {}) : [];
  const optionalKeys = {
    ...(otherTargets.length === 0 ? {} : { places: targets }),
    ...(options.clean ? { ...cleanup, forgotten: forgottenLabs } : {}),
  };
  printResult(
    cli,
    'doctor',
    { engine: health, images, oldImages, imageBytes, snapshots, kernels: preflights, ...optionalKeys },
    () => [
      ...formatHealth(health),
      ...otherTargets.flatMap(formatEngineTarget),
      ...preflights.flatMap(formatPreflight),
      ...images.map(({ recipe, image }) => `image of ${recipe}: ${image}`),
      ...formatCleanup(cleanup),
      ...forgottenLabs.map((lab) => `forgot ${lab}, whose engine was removed`),
      ...(storedImages.length === 0
        ? []
        : [`${storedImages.length} ${plural(storedImages.length, 'image', 'images')}: ${formatDiskSize(imageBytes)}`]),
      ...oldImages.map(formatOldImage),
      ...formatSnapshotUsage(snapshots),
    ],
  );
  for (const file of await listDamagedFiles(getStateFolder(thisHost()))) printNote(cli, describeDamagedFile(file));
  // The engines that were tried are already printed, so the error leaves them out.
  assertEngineReady({ ...health, tried: [] });
  const blockingNote = findBlockingNote(health);
  // A deploy would fall back on another container engine.
  const hasUsableEngine = preflights.some((preflight) => findBlockingNote(preflight.health) === undefined);
  if (blockingNote !== undefined && !hasUsableEngine)
    throw createUnsupportedError({ message: blockingNote.message, why: '', fix: blockingNote.fix });
  if (failedRemovals.length > 0)
    throw new LabError(
      'engine/refused',
      failedRemovals.map((image) => `${formatImageId(image)}: ${image.why}`).join('\n'),
    );
  const unusedImages = oldImages.filter(({ isRemovable }) => isRemovable);
  const unusedBytes = sumDiskBytes(unusedImages);
  const gain = unusedBytes === null ? '' : `, which frees ${formatDiskSize(unusedBytes)}`;
  if (unusedImages.length > 0) printNote(cli, `\`quorate doctor --clean\` removes the unused old images${gain}.`);
}

/** Returns the health of the default engine and of all targets, after their preflight checks. */
async function checkEngines(cli: CliContext, shouldBuildSidecarImage: boolean) {
  const firstHealth = await cli.client.call('engine.look', {});
  if (firstHealth.state !== 'ready') return { health: firstHealth, targets: [], preflights: [] };
  const firstTargets = await cli.client.call('engine.places', { check: true });
  const preflights = await runPreflights(cli, firstTargets, shouldBuildSidecarImage);
  const targets = firstTargets.map((target): EngineTargetInfo => {
    const preflight = preflights.find(({ place }) => place === target.name);
    return preflight === undefined ? target : { ...target, health: preflight.health };
  });
  return { health: await cli.client.call('engine.look', {}), targets, preflights };
}

const formatState = (health: EngineHealth) => (findBlockingNote(health) === undefined ? health.state : 'needs a fix');

const formatImageId = ({ tag, place }: ImageId) => (place === undefined ? tag : `${tag} on ${place}`);

function formatOldImage(image: StoredImage): string {
  const use = image.usedBy.length === 0 ? 'unused' : `used by ${image.usedBy.join(', ')}`;
  return `old image ${formatImageId(image)}, ${use}: ${formatDiskSize(image.bytes)}`;
}

function formatCleanup({ removed, freedBytes, isDelayed }: ImageCleanup): string[] {
  const lines = removed.filter(({ why }) => why === '').map((image) => `removed ${formatImageId(image)}`);
  if (lines.length === 0 || freedBytes === null) return lines;
  const size = formatDiskSize(freedBytes);
  return [...lines, isDelayed === true ? `Docker frees their ${size} within 8 hours` : `freed ${size}`];
}

/** Formats the disk space that the snapshots of each lab use. */
function formatSnapshotUsage(snapshots: readonly Snapshot[]): string[] {
  return [...new Set(snapshots.map(({ lab }) => lab))].toSorted().map((lab) => {
    const labSnapshots = snapshots.filter((snapshot) => snapshot.lab === lab);
    return `${labSnapshots.length} ${labSnapshots.length === 1 ? 'snapshot' : 'snapshots'} of ${lab}: ${formatDiskSize(sumDiskBytes(labSnapshots))}`;
  });
}

/** Formats the health of an engine target other than the default one. */
function formatEngineTarget({ name, health }: EngineTargetInfo): string[] {
  if (health === undefined) return [];
  return [
    // For virtual machines, the health's own message is shown even if they are ready.
    `--on ${name}: ${health.state === 'ready' && health.engine !== 'vm' ? formatState(health) : health.message}`,
    ...(health.fix === '' ? [] : [`  fix: ${adaptAdvice(health.fix, getUserShell())}`]),
    ...formatHealthNotes(health),
  ];
}

function formatHealthNotes({ notes = [] }: EngineHealth): string[] {
  return notes.flatMap(({ message, why, fix }) => [
    `  note: ${message} ${why}`,
    ...(fix === '' ? [] : [`    fix: ${adaptAdvice(fix, getUserShell())}`]),
  ]);
}

function formatHealth(health: EngineHealth): string[] {
  const facts = [
    health.engine === null ? '' : `${health.engine} ${health.version ?? ''} (API ${health.apiVersion ?? 'unknown'})`,
    health.cores === null
      ? ''
      : `${health.cores} ${plural(health.cores, 'core', 'cores')}, ${health.memoryMiB ?? '?'} MiB`,
    health.appArmor === true ? 'AppArmor is enabled for nodes, except in recipes that say otherwise' : '',
  ].filter((fact) => fact !== '');
  return [
    `engine: ${formatState(health)}`,
    ...facts.map((fact) => `  ${fact}`),
    ...health.tried.map((line) => `  tried ${line}`),
    ...formatHealthNotes(health),
  ];
}
