import { fromWireError, LabError } from '../../../shared/errors.ts';
import type { LabRequest } from '../../../shared/model/request.ts';
import { isPreseed } from '../../lib/files/other-files.ts';
import { tidyYaml } from '../../lib/files/tidy-yaml.ts';
import { clusterDefaults } from './observe/cluster-config.ts';
import { AllErrors } from '../../lib/all-errors.ts';
import { checkPreseed } from './check-preseed.ts';
import type { Dialect } from './dialect.ts';
import { PreseedText, type PreseedKey } from './preseed-text.ts';
import { bootstrapTemplate, joinTemplate, uses, type Join } from './preseed.ts';

/** The settings of a request, with the types of these recipes' parameters. */
export interface LxdSettings {
  /** False if the user wants to run `init` on the nodes. */
  readonly form: boolean;
  readonly instances: boolean;
  /** Clients use another network than the cluster traffic. */
  readonly separate: boolean;
  /** Seconds. */
  readonly offlineThreshold: number;
  /** Preseeds with placeholders, from the user or from the documentation. */
  readonly bootstrap: string;
  readonly join: string;
}

/** Default of `cluster.offline_threshold` in seconds. */
export const defaultThreshold = Number(clusterDefaults['cluster.offline_threshold']);

/** The settings of a request that was checked. Labs of earlier versions can have preseeds that are refused now. */
export function readSettings(dialect: Dialect, request: LabRequest): LxdSettings {
  const { form, instances, separate, offlineThreshold } = request.settings;
  const join: Join = request.settings['join'] === 'password' ? 'password' : 'token';
  return {
    form: form !== false,
    instances: instances === true,
    separate: separate === true,
    offlineThreshold: Number(offlineThreshold ?? defaultThreshold),
    bootstrap: ownPreseed(request, 'bootstrapPreseed') ?? bootstrapTemplate(dialect, join, separate === true),
    join: ownPreseed(request, 'joinPreseed') ?? joinTemplate(join),
  };
}

/** The user's own preseed, as the product can read it; null if there is none. */
function ownPreseed({ settings }: LabRequest, key: PreseedKey): string | null {
  const text = String(settings[key] ?? '');
  return text.trim() === '' ? null : tidyYaml(text);
}

/**
 * @throws LabError 'input/invalid' with all mistakes in the user's preseeds. Those within a preseed have their place in
 *   it
 */
export function checkSettings(dialect: Dialect, request: LabRequest): void {
  const { separate, instances, bootstrap, join } = readSettings(dialect, request);
  const errors = new AllErrors();
  for (const key of ['bootstrapPreseed', 'joinPreseed'] as const) {
    const text = ownPreseed(request, key);
    if (text !== null)
      for (const one of checkPreseed(key, text, { dialect, separate, instances })) errors.add(fromWireError(one));
  }
  if (errors.all.length === 0) errors.of(() => checkPassword(bootstrap, join), undefined);
  errors.end();
}

/** Nodes that join with a password need the one that the first node sets. */
function checkPassword(bootstrap: string, join: string): void {
  const asked = /^\s*cluster_password:\s*["']?([^"'\s]+)/m.exec(join)?.[1];
  const set = /^\s*core\.trust_password:\s*["']?([^"'\s]+)/m.exec(bootstrap)?.[1];
  if (asked === undefined || uses(join, 'TOKEN') || asked === set) return;
  throw new LabError('input/invalid', 'The first node does not set the password with which the others join.', {
    field: 'settings.joinPreseed',
    fix: `Write \`core.trust_password: ${asked}\` below \`config\` of the bootstrap preseed, or join with $TOKEN.`,
  });
}

/** The settings for a lab with this preseed; null if it is none, or one for the other product. */
export function settingsFrom(dialect: Dialect, text: string): LabRequest['settings'] | null {
  if (!isPreseed(new PreseedText(text, 'joinPreseed').yaml)) return null;
  if (/\bincus/i.test(text) !== (dialect.kind === 'incus')) return null;
  const joins = /^\s*(?:cluster_token|cluster_address|server_address):\s*["']?[^\s"'#]/m.test(text);
  if (!joins) return { bootstrapPreseed: text };
  return { joinPreseed: text, ...(uses(text, 'PASSWORD') && dialect.hasPassword ? { join: 'password' } : {}) };
}
