import type { Readable } from 'node:stream';
import { stripVTControlCharacters } from 'node:util';
import type { ImageInfo } from 'dockerode';
import { LabError } from '../../../shared/errors.ts';
import type { ImageSource } from '../engine.ts';
import type { FoundImage } from '../found-resources.ts';
import type { DockerApi } from './api.ts';
import { labelKeys } from '../labels.ts';

/** One JSON line of the response to a pull, import or build. */
interface ProgressLine {
  readonly stream?: string;
  readonly status?: string;
  readonly id?: string;
  readonly error?: string;
  /** The error message again. Podman 6 sends only this form. */
  readonly errorDetail?: { readonly message?: string };
}

/** How many of the last log lines are included in the error when a build fails. */
const maxLogLines = 20;

/** Checks whether the Docker or Podman engine has an image with this tag. */
export async function hasImage(api: DockerApi, tag: string): Promise<boolean> {
  const response = await api.withClient({ purpose: `inspect the image ${tag}`, acceptedStatuses: [404] }, (docker) =>
    docker.getImage(tag).inspect(),
  );
  // The status 404 is accepted instead of thrown, and its response has no `Id`.
  return response.Id !== undefined;
}

/** Whether the engine has an image with this tag for another architecture than its own. False if either is unknown. */
export async function hasOtherArchitecture(api: DockerApi, tag: string, engineArchitecture: string): Promise<boolean> {
  const { Architecture: architecture } = await api.withClient(
    { purpose: `inspect the image ${tag}`, acceptedStatuses: [404] },
    (docker) => docker.getImage(tag).inspect(),
  );
  return Boolean(architecture) && engineArchitecture !== '' && architecture !== engineArchitecture;
}

/** Whether an image that the engine has names a command or an entry point. */
export async function hasOwnCommand(api: DockerApi, tag: string): Promise<boolean> {
  const { Config: config } = await api.withClient({ purpose: `inspect the image ${tag}` }, (docker) =>
    docker.getImage(tag).inspect(),
  );
  return [config.Entrypoint ?? [], config.Cmd ?? []].flat().length > 0;
}

/**
 * Pulls an image and reports its progress to `onLine`.
 * @throws LabError 'image/unavailable' when no registry has it or none can be reached
 */
export async function pullImage(
  api: DockerApi,
  tag: string,
  onLine: (line: string) => void,
  signal: AbortSignal,
): Promise<void> {
  const [fromImage, version] = splitTag(tag);
  try {
    const stream = await api.withClient({ purpose: `pull the image ${tag}`, signal }, (docker) =>
      docker.createImage({ fromImage, tag: version }),
    );
    await readProgress(stream, signal, (line) => {
      // Progress bars would be hundreds of lines, so only lines such as `Pull complete` are passed on.
      if (line.status !== undefined && !/^(Downloading|Extracting|Waiting|Verifying)/.test(line.status)) {
        onLine(line.id === undefined ? line.status : `${line.id}: ${line.status}`);
      }
    });
  } catch (error) {
    if (!(error instanceof LabError) || error.code === 'cancelled') throw error;
    throw new LabError('image/unavailable', `The image ${tag} could not be pulled.`, {
      cause: error,
      detail: error.detail ?? error.message,
    });
  }
}

/** Creates an image with one layer from the tar of a root file system. */
export async function importImage(api: DockerApi, source: ImageSource, signal: AbortSignal): Promise<void> {
  // Podman 4.3 ignores the parameter `tag` and uses `latest`. Both engines accept the tag as part of the name.
  const stream = await api.withClient(
    { purpose: `import the image ${source.tag}`, timeout: 600_000, signal },
    (docker) => docker.importImage(source.tar, { repo: source.tag }),
  );
  await readProgress(stream, signal, () => undefined);
}

/**
 * Builds an image with the classic builder (not BuildKit).
 * @param buildargs e.g. the proxies
 * @param ulimits the limits of its steps in Podman's form, e.g. `nofile=4096:4096`
 * @throws LabError 'image/build-failed' with the end of the log
 */
export async function buildImage(
  api: DockerApi,
  buildargs: Readonly<Record<string, string>>,
  source: ImageSource,
  onLine: (line: string) => void,
  signal: AbortSignal,
  ulimits?: readonly string[],
): Promise<void> {
  const log: string[] = [];
  const recordLine = (line: string) => {
    if (line.trim() === '') return;
    log.push(line.trimEnd());
    if (log.length > maxLogLines) log.shift();
    onLine(line.trimEnd());
  };
  // The engine passes on each write of a program, which need not end its line.
  let openLine = '';
  try {
    const stream = await api.withClient(
      { purpose: `build the image ${source.tag}`, timeout: 120_000, signal },
      (docker) =>
        docker.buildImage(source.tar, {
          t: source.tag,
          rm: true,
          forcerm: true,
          ...(ulimits && { ulimits: JSON.stringify(ulimits) }),
          ...(Object.keys(buildargs).length === 0 ? {} : { buildargs }),
        }),
    );
    await readProgress(stream, signal, (line) => {
      // The engine colours the stderr of a build step red.
      const lines = `${openLine}${stripVTControlCharacters(line.stream ?? '')}`.split(/[\r\n]/);
      openLine = lines.pop() ?? '';
      lines.forEach(recordLine);
    });
    recordLine(openLine);
  } catch (error) {
    if (!(error instanceof LabError) || error.code === 'cancelled' || error.code === 'engine/unreachable') throw error;
    [openLine, ...(error.detail ?? error.message).split('\n')].forEach(recordLine);
    throw new LabError('image/build-failed', `The image ${source.tag} could not be built.`, {
      cause: error,
      detail: log.join('\n'),
    });
  }
}

/**
 * Removes an image, and the untagged images of its build steps that nothing else is based on. Succeeds if there is no
 * such image.
 * @throws LabError 'engine/conflict' while a node uses it
 */
export async function removeImage(api: DockerApi, tag: string): Promise<void> {
  const call = { purpose: `remove the image ${tag}`, acceptedStatuses: [404] };
  const { Parent: parentId } = await api.withClient(call, (docker) => docker.getImage(tag).inspect());
  await api.withClient(call, (docker) => docker.getImage(tag).remove());
  if (!parentId) return;
  // The engines remove those steps themselves. But with the containerd image store, Docker 28.5 leaves them, and so all
  // layers, if a step that the image shared with another one has been removed with that one.
  const danglingImages = await listImagesWithRetry(api, { dangling: ['true'] });
  const isLeftOver = danglingImages.some(({ Id: id, RepoTags: tags }) => id === parentId && !tags?.some(isRealTag));
  if (!isLeftOver) return;
  await removeImage(api, parentId).catch((error: unknown) => {
    // A build or a container has started to use the step.
    if (!(error instanceof LabError) || error.code !== 'engine/conflict') throw error;
  });
}

/** Docker 20.10 lists an image without tags with a placeholder. */
const isRealTag = (tag: string) => tag !== '<none>:<none>';

/** The maximum number of attempts to list the images. */
const maxListAttempts = 5;

/** Lists images, with retries: Docker 20.10 fails with `No such image` if one is removed during the listing. */
export async function listImagesWithRetry(
  api: Pick<DockerApi, 'withClient'>,
  filters?: Record<string, string[]>,
): Promise<readonly ImageInfo[]> {
  for (let retriesLeft = maxListAttempts - 1; ; retriesLeft--) {
    try {
      return await api.withClient({ purpose: 'list images' }, (docker) =>
        docker.listImages(filters === undefined ? {} : { filters }),
      );
    } catch (error) {
      if (retriesLeft === 0 || !(error instanceof LabError) || error.code !== 'image/unavailable') throw error;
    }
  }
}

/**
 * Removes the registry that Podman prefixes: `localhost/quorate/ovn:3f2a` becomes `quorate/ovn:3f2a`. Returns null for
 * a tag that is not Quorate's.
 */
const toQuorateTag = (tag: string | undefined) =>
  /^(?:(?:docker\.io|localhost)\/)?(quorate\/.+)$/.exec(tag ?? '')?.[1] ?? null;

/** Lists the tags of an image that start with `quorate/`. */
export const listQuorateTags = ({ RepoTags: tags }: Pick<ImageInfo, 'RepoTags'>): readonly string[] =>
  (tags ?? []).map(toQuorateTag).filter((tag) => tag !== null);

/** Lists all images named `quorate/…`, each with the containers and snapshots that are based on it. */
export async function listImages(api: DockerApi): Promise<readonly FoundImage[]> {
  const [images, containers] = await Promise.all([
    listImagesWithRetry(api),
    api.withClient({ purpose: 'list containers' }, (docker) => docker.listContainers({ all: true })),
  ]);
  const stripDigestPrefix = (id: string) => id.replace(/^sha256:/, '');
  // A snapshot stores the disk of each node as an image. Its label `labelKeys.image` names the node's original image.
  const isSavedDisk = ({ RepoTags: tags, Labels: labels }: ImageInfo) =>
    labels?.[labelKeys.snapshot] !== undefined && (tags ?? []).length > 0;
  const savedDisks = images.filter(isSavedDisk).map(({ Labels: labels }) => ({
    baseTag: toQuorateTag(labels[labelKeys.originalImage]),
    snapshotName: `snapshot ${labels[labelKeys.snapshot]} of ${labels[labelKeys.snapshotLab]}`,
  }));
  return images
    .flatMap((image) =>
      listQuorateTags(image).map((tag) => {
        // A restored node runs on its saved disk, so only its label shows that it is based on this image.
        const containersUsingImage = containers.filter(
          ({ ImageID: imageId, Labels: labels }) =>
            stripDigestPrefix(imageId) === stripDigestPrefix(image.Id) ||
            toQuorateTag(labels?.[labelKeys.originalImage]) === tag,
        );
        const containerNames = containersUsingImage.map(({ Names: [name = ''] }) => name.replace(/^\//, ''));
        const snapshotNames = savedDisks
          .filter(({ baseTag }) => baseTag === tag)
          .map(({ snapshotName }) => snapshotName);
        return { tag, usedBy: [...new Set([...containerNames, ...snapshotNames])].toSorted() };
      }),
    )
    .toSorted((a, b) => a.tag.localeCompare(b.tag, 'en'));
}

/**
 * Reads a stream of JSON progress lines to its end. dockerode's `followProgress` would retain them all, and takes no
 * signal.
 * @throws LabError 'engine/refused' if a line reports an error, 'cancelled'
 */
async function readProgress(
  stream: NodeJS.ReadableStream,
  signal: AbortSignal,
  onProgress: (line: ProgressLine) => void,
): Promise<void> {
  const destroyStream = () => (stream as Readable).destroy();
  signal.addEventListener('abort', destroyStream, { once: true });
  let partialLine = '';
  try {
    for await (const text of stream.setEncoding('utf8')) {
      const lines = (partialLine + String(text)).split('\n');
      partialLine = lines.pop() ?? '';
      for (const line of lines) handleProgressLine(line, onProgress);
    }
    handleProgressLine(partialLine, onProgress);
  } catch (error) {
    if (signal.aborted) throw new LabError('cancelled', 'Cancelled.');
    if (error instanceof LabError) throw error;
    throw new LabError('engine/unreachable', 'The container engine closed the connection.', { cause: error });
  } finally {
    signal.removeEventListener('abort', destroyStream);
  }
  if (signal.aborted) throw new LabError('cancelled', 'Cancelled.');
}

function handleProgressLine(text: string, onProgress: (line: ProgressLine) => void): void {
  if (text.trim() === '') return;
  const line = JSON.parse(text) as ProgressLine;
  const error = line.error ?? line.errorDetail?.message;
  if (error !== undefined) throw new LabError('engine/refused', error, { detail: error });
  onProgress(line);
}

/** Splits `debian:trixie` into name and version. A colon before the last slash belongs to a registry's port. */
function splitTag(tag: string): readonly [string, string] {
  const colonIndex = tag.lastIndexOf(':');
  return colonIndex > tag.lastIndexOf('/') ? [tag.slice(0, colonIndex), tag.slice(colonIndex + 1)] : [tag, 'latest'];
}
