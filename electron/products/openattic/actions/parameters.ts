import { LabError } from '../../../../shared/errors.ts';
import type { Parameter } from '../../../../shared/model/request.ts';
import type { ActionRequest } from '../../../core/recipes/lab.ts';

/** Declares the action parameter for the name of a pool, volume or mirror. */
export const objectNameParameter = (noun: string, example: string): Parameter => ({
  key: 'name',
  title: 'Name',
  help: `Name of the ${noun}.`,
  type: 'text',
  default: example,
  max: 40,
  required: true,
});

/** Declares the action parameter for a size in megabytes, with this default. */
export const sizeParameter = (defaultMegabytes: number): Parameter => ({
  key: 'megs',
  title: 'Size',
  help: 'Only takes the space that is written. Snapshots of containers store volumes in full.',
  type: 'integer',
  default: defaultMegabytes,
  min: 1,
  max: 1_000_000,
  unit: 'MB',
});

/**
 * Reads a setting that names a pool, volume or mirror.
 * @throws LabError 'input/invalid' unless it consists of at most 40 letters, digits, `-` and `_`
 */
export function readObjectName({ settings }: Pick<ActionRequest, 'settings'>, key = 'name'): string {
  const value = String(settings[key] ?? '').trim();
  if (/^[a-z0-9][a-z0-9_-]{0,39}$/i.test(value)) return value;
  throw new LabError('input/invalid', `"${value.slice(0, 40)}" is not a valid name.`, {
    field: `settings.${key}`,
    fix: 'Use letters, digits, "-" and "_".',
  });
}

/** The menu group of openATTIC's storage actions. */
export const storageMenuGroup = 'Storage';
