import { createReadStream } from 'node:fs';
import { arch, cpus, release, totalmem } from 'node:os';
import { basename } from 'node:path';
import { toWireError } from '../../shared/errors.ts';
import type { LabSummary } from '../../shared/model/lab.ts';
import type { BackendClient } from '../../shared/rpc/client.ts';
import type { Work } from '../backend/work-in-progress.ts';
import { readStreamTail } from '../lib/file-end.ts';
import { maskSecrets } from '../lib/secrets/mask-secrets.ts';
import { withTimeout } from '../lib/with-timeout.ts';
import { listLabs, queryTimeoutMs } from './backend-queries.ts';

/** How much of the end of each log is included. */
const maxLogBytes = 256 * 2 ** 10;

/** Where {@link collectDiagnostics} gets its facts. */
export interface DiagnosticsSources {
  readonly appVersion: string;
  readonly isPackaged: boolean;
  /** Null while the backend is not running. */
  readonly client: Pick<BackendClient, 'call' | 'subscribe'> | null;
  readonly work: readonly Work[];
  readonly logPaths: readonly string[];
}

/**
 * Builds the text that a user attaches to a bug report: versions, engines, labs and logs, with masked secrets. It has
 * none of the labs' data, settings or terminals. A section that cannot be collected says why, since the report is most
 * needed when something is broken.
 */
export async function collectDiagnostics(sources: DiagnosticsSources): Promise<string> {
  const requireClient = () => {
    if (sources.client === null) throw new Error('The backend is not running.');
    return sources.client;
  };
  const createTimeoutError = () => new Error(`No response within ${queryTimeoutMs / 1000} s.`);
  const formatResponse = async (response: Promise<unknown>) =>
    JSON.stringify(await withTimeout(response, queryTimeoutMs, createTimeoutError), null, 2);
  const sections: readonly (readonly [string, () => Promise<string>])[] = [
    ['Versions', async () => describeVersions(sources)],
    ['Engine', async () => formatResponse(requireClient().call('engine.look', {}))],
    ['Engine targets', async () => formatResponse(requireClient().call('engine.places', { check: true }))],
    ['Labs', async () => (await listLabs(requireClient())).map(describeLab).join('\n')],
    ['Work in progress', async () => sources.work.map(({ title }) => title).join('\n')],
    ...sources.logPaths.map((path) => [basename(path), () => readLogEnd(path)] as const),
  ];
  const texts = sections.map(async ([title, collect]) => {
    const text = await collect().catch((error: unknown) => `Not available: ${toWireError(error).message}`);
    return `## ${title}\n\n${maskSecrets(text).trim() || 'None.'}\n`;
  });
  return [`# Quorate diagnostics, ${new Date().toISOString()}\n`, ...(await Promise.all(texts))].join('\n');
}

function describeVersions({ appVersion, isPackaged }: DiagnosticsSources): string {
  const { electron = 'none', chrome = 'none', node } = process.versions as Partial<NodeJS.ProcessVersions>;
  return [
    `Quorate ${appVersion}, ${isPackaged ? 'from a package' : 'from a clone'}`,
    `Electron ${electron}, Chromium ${chrome}, Node.js ${node}`,
    `${process.platform} ${release()} ${arch()}, ${cpus().length} processors, ${Math.round(totalmem() / 2 ** 20)} MiB`,
  ].join('\n');
}

function describeLab({ name, recipe, state, place, nodes, warnings }: LabSummary): string {
  return [
    `${name}: ${recipe}, ${state}${place === undefined ? '' : `, on ${place}`}`,
    ...nodes.map((node) => `  ${node.name}: ${node.state}${node.cut ? ', cut off' : ''}`),
    ...warnings.map(({ message }) => `  Warning: ${message}`),
  ].join('\n');
}

async function readLogEnd(path: string): Promise<string> {
  try {
    const { bytes, fileSize } = await readStreamTail(createReadStream(path), maxLogBytes);
    const text = Buffer.from(bytes).toString('utf8');
    // A line that has lost its beginning may hold a secret without the name by which it is recognised.
    return fileSize > bytes.length ? text.slice(text.indexOf('\n') + 1) : text;
  } catch (error) {
    if (error instanceof Error && 'code' in error && error.code === 'ENOENT') return '';
    throw error;
  }
}
