import { LabError } from '../../../../shared/errors.ts';
import type { Parameter } from '../../../../shared/model/request.ts';
import type { ActionRequest } from '../../../core/recipes/lab.ts';

/** The setting for the name of an object. */
export const name = (what: string, example: string): Parameter => ({
  key: 'name',
  title: 'Name',
  help: `Name of the ${what}.`,
  type: 'text',
  default: example,
  max: 40,
  required: true,
});

/** The setting for a size, with this default. */
export const megs = (value: number): Parameter => ({
  key: 'megs',
  title: 'Size',
  help: 'Only takes the space that is written. Snapshots of containers store volumes in full.',
  type: 'integer',
  default: value,
  min: 1,
  max: 1_000_000,
  unit: 'MB',
});

/** A text setting with the characters that names can have. @throws LabError 'input/invalid' */
export function nameFrom({ settings }: Pick<ActionRequest, 'settings'>, key = 'name'): string {
  const value = String(settings[key] ?? '').trim();
  if (/^[a-z0-9][a-z0-9_-]{0,39}$/i.test(value)) return value;
  throw new LabError('input/invalid', `"${value.slice(0, 40)}" is not a valid name.`, {
    field: `settings.${key}`,
    fix: 'Use letters, digits, "-" and "_".',
  });
}

/** Where menus have these actions. */
export const group = 'Storage';
