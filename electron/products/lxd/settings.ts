import { fromWireError, LabError } from '../../../shared/errors.ts';
import type { LabRequest } from '../../../shared/model/request.ts';
import { isPreseed } from '../../lib/files/foreign-files.ts';
import { tidyYaml } from '../../lib/files/tidy-yaml.ts';
import { clusterDefaults } from './observe/cluster-config.ts';
import { ErrorCollector } from '../../lib/error-collector.ts';
import { checkPreseed } from './check-preseed.ts';
import type { LxdDialect } from './dialect.ts';
import { PreseedText, type PreseedKey } from './preseed-text.ts';
import { findParameterInPreseed } from './server-config.ts';
import { bootstrapTemplate, joinTemplate, usesPlaceholder, type JoinMethod } from './preseed.ts';

/** The typed settings of an LXD or Incus lab. */
export interface LxdSettings {
  /** Whether Quorate forms the cluster. False if the user wants to run `init` on the nodes by hand. */
  readonly formsCluster: boolean;
  readonly instances: boolean;
  /** Whether clients and cluster traffic use separate networks. */
  readonly separate: boolean;
  /** The value of `cluster.offline_threshold`, in seconds. */
  readonly offlineThreshold: number;
  /**
   * The preseed of the first node, with its placeholders. It is the user's own, or the default from LXD's
   * documentation.
   */
  readonly bootstrapPreseed: string;
  /** The preseed of the other nodes, which is also the user's own or the default. */
  readonly joinPreseed: string;
}

const autoUpdateKey = 'images.auto_update_interval';

/** Default of `cluster.offline_threshold` in seconds. */
export const defaultOfflineThresholdSeconds = Number(clusterDefaults['cluster.offline_threshold']);

/**
 * Reads the settings from a lab request, without validating them again: labs from earlier versions of Quorate can have
 * preseeds that `checkLxdSettings` rejects.
 */
export function readLxdSettings(dialect: LxdDialect, request: LabRequest): LxdSettings {
  const { form, instances, separate, offlineThreshold } = request.settings;
  const joinMethod: JoinMethod = request.settings['join'] === 'password' ? 'password' : 'token';
  // The default preseed sets this key only because the documentation's does.
  const isOverridden = (line: string) => line.includes(autoUpdateKey) && request.config?.[autoUpdateKey] !== undefined;
  const defaultPreseed = bootstrapTemplate(dialect, joinMethod, separate === true)
    .split('\n')
    .filter((line) => !isOverridden(line))
    .join('\n');
  return {
    formsCluster: form !== false,
    instances: instances === true,
    separate: separate === true,
    offlineThreshold: Number(offlineThreshold ?? defaultOfflineThresholdSeconds),
    bootstrapPreseed: findCustomPreseed(request, 'bootstrapPreseed') ?? defaultPreseed,
    joinPreseed: findCustomPreseed(request, 'joinPreseed') ?? joinTemplate(joinMethod),
  };
}

/** Returns the user's own preseed, normalised so that the product can parse it, or null if there is none. */
function findCustomPreseed({ settings }: LabRequest, key: PreseedKey): string | null {
  const text = String(settings[key] ?? '');
  return text.trim() === '' ? null : tidyYaml(text);
}

/**
 * Validates the user's preseeds.
 * @throws LabError 'input/invalid' with all validation errors; those within a preseed have their line and column
 */
export function checkLxdSettings(dialect: LxdDialect, request: LabRequest): void {
  const { separate, instances, bootstrapPreseed, joinPreseed } = readLxdSettings(dialect, request);
  const errors = new ErrorCollector();
  for (const key of ['bootstrapPreseed', 'joinPreseed'] as const) {
    const text = findCustomPreseed(request, key);
    if (text !== null)
      for (const error of checkPreseed(key, text, {
        dialect,
        hasSeparateNetworks: separate,
        canRunInstances: instances,
      }))
        errors.add(fromWireError(error));
  }
  // Runs the check, and adds what it throws to `errors`.
  if (errors.all.length === 0) errors.attempt(() => checkPassword(bootstrapPreseed, joinPreseed), undefined);
  const key = [bootstrapPreseed, joinPreseed].map((text) => findParameterInPreseed(text, request.config)).find(Boolean);
  if (key !== undefined)
    errors.add(
      new LabError('input/invalid', `The lab's preseed sets ${key}, and would overwrite this value.`, {
        field: `config.${key}`,
        fix: 'Set it in only one of the two.',
      }),
    );
  errors.throwIfAny();
}

/** Checks that nodes which join with a password use the one that the first node sets. */
function checkPassword(bootstrapPreseed: string, joinPreseed: string): void {
  const joinPassword = /^\s*cluster_password:\s*["']?([^"'\s]+)/m.exec(joinPreseed)?.[1];
  const trustPassword = /^\s*core\.trust_password:\s*["']?([^"'\s]+)/m.exec(bootstrapPreseed)?.[1];
  if (joinPassword === undefined || usesPlaceholder(joinPreseed, 'TOKEN') || joinPassword === trustPassword) return;
  throw new LabError('input/invalid', 'The first node does not set the password with which the others join.', {
    field: 'settings.joinPreseed',
    fix: `Write \`core.trust_password: ${joinPassword === '$PASSWORD' ? joinPassword : 'THE_SAME_PASSWORD'}\` below \`config\` of the bootstrap preseed, or join with $TOKEN.`,
  });
}

/**
 * Returns the lab settings that use `text` as the bootstrap or the join preseed, depending on its content. Returns null
 * if the text is not a preseed, or is one for the other product.
 */
export function deriveSettingsFromPreseed(dialect: LxdDialect, text: string): LabRequest['settings'] | null {
  if (!isPreseed(new PreseedText(text, 'joinPreseed').yaml)) return null;
  // A preseed counts as one for Incus if it mentions that name, e.g. in `incusbr0`.
  const isForIncus = /\bincus/i.test(text);
  if (isForIncus !== (dialect.kind === 'incus')) return null;
  // Only a join preseed has a value for one of these keys.
  const isJoinPreseed = /^\s*(?:cluster_token|cluster_address|server_address):\s*["']?[^\s"'#]/m.test(text);
  if (!isJoinPreseed) return { bootstrapPreseed: text };
  return {
    joinPreseed: text,
    ...(usesPlaceholder(text, 'PASSWORD') && dialect.supportsTrustPassword ? { join: 'password' } : {}),
  };
}
