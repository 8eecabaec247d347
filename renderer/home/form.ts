import type { WireError } from '../../shared/errors.ts';
import {
  offersContainersAndVms,
  type DraftRequest,
  type NextAction,
  type Parameter,
  type RequestInput,
} from '../../shared/model/request.ts';
import {
  getParameterDefaults,
  findErrorField,
  omitEmptyValues,
  replaceKeysWithTitles,
  listParameterTitles,
  type ParameterValues,
} from '../lib/parameters.ts';
import { words } from '../lib/words.ts';
import { formatZones } from '../../shared/model/zone-layout.ts';
import {
  findCustomisationKey,
  formatCustomisation,
  parseCustomisation,
  type CustomisationTexts,
} from './customisation.ts';

/**
 * The values of the deploy options dialog. They are kept as text, so that an error can be shown beside what was typed.
 */
export interface DeployForm {
  name: string;
  /** Where the lab runs; empty for the default. */
  engineTarget: string;
  vm: boolean;
  nodes: string;
  /** In the syntax of `--zones`. */
  zones: string;
  memoryMiB: string;
  settings: ParameterValues;
  customisation: CustomisationTexts;
}

/** The validation errors of the deploy form. */
export interface DeployFormErrors {
  /** The errors by field: `name`, `on`, `vm`, `nodes`, `zones`, `memoryMiB`, a parameter's key, or e.g. `own.data`. */
  readonly byField: ReadonlyMap<string, WireError>;
  /** Errors that belong to no field of the form. */
  readonly generalErrors: readonly WireError[];
}

/** Creates a form in which every field is empty or at its default. The backend fills in the empty ones. */
export function createEmptyDeployForm(parameters: readonly Parameter[], defaultNodes: number): DeployForm {
  return {
    name: '',
    engineTarget: '',
    vm: false,
    nodes: String(defaultNodes),
    zones: '',
    memoryMiB: '',
    settings: getParameterDefaults(parameters),
    customisation: formatCustomisation({}),
  };
}

/** Creates a form that is filled in from a request, which comes from a lab file, a link or another lab. */
export function createDeployForm(
  request: DraftRequest,
  parameters: readonly Parameter[],
  defaultNodes: number,
): DeployForm {
  const form = createEmptyDeployForm(parameters, defaultNodes);
  return {
    name: request.name ?? form.name,
    engineTarget: request.on ?? form.engineTarget,
    vm: request.vm ?? form.vm,
    nodes: String(request.nodes ?? (request.zonesText === undefined ? form.nodes : '')),
    zones: request.zonesText ?? formatZones(request.zones ?? []),
    memoryMiB: request.memoryMiB === undefined ? form.memoryMiB : String(request.memoryMiB),
    settings: { ...form.settings, ...request.settings },
    customisation: formatCustomisation(request),
  };
}

/** Converts the form to the deploy request. Empty fields are left out, so that the backend uses its defaults. */
export function toDeployRequestInput(recipe: string, form: DeployForm, parameters: readonly Parameter[]): RequestInput {
  const settings = omitEmptyValues(form.settings, parameters);
  return {
    recipe,
    ...(form.name.trim() === '' ? {} : { name: form.name.trim() }),
    ...(form.engineTarget === '' ? {} : { on: form.engineTarget }),
    // `vm` only applies to an engine target that offers both containers and virtual machines.
    ...(form.vm && offersContainersAndVms(form.engineTarget) ? { vm: true } : {}),
    ...(form.nodes.trim() === '' ? {} : { nodes: form.nodes.trim() }),
    ...(form.zones.trim() === '' ? {} : { zones: form.zones.trim() }),
    ...(form.memoryMiB.trim() === '' ? {} : { memoryMiB: form.memoryMiB.trim() }),
    ...(Object.keys(settings).length === 0 ? {} : { settings }),
    ...parseCustomisation(form.customisation),
  };
}

/** Groups the errors of `lab.check` by form field, and rewrites their messages to use the form's labels. */
export function groupDeployFormErrors(error: WireError | null, parameters: readonly Parameter[]): DeployFormErrors {
  const byField = new Map<string, WireError>();
  const others: WireError[] = [];
  const fieldKeys = ['name', 'on', 'vm', 'nodes', 'zones', 'memoryMiB', ...parameters.map(({ key }) => key)];
  const allErrors = error === null ? [] : [error, ...(error.others ?? [])];
  for (const fieldError of allErrors) {
    const { at: positionInField } = fieldError;
    const customKey = findCustomisationKey(fieldError);
    const field = findErrorField(fieldError, fieldKeys);
    const labelled = { ...fieldError, message: withFormLabels(fieldError.message, parameters) };
    if (customKey !== undefined) byField.set(`own.${customKey}`, byField.get(`own.${customKey}`) ?? fieldError);
    else if (field === null) others.push(labelled);
    else if (positionInField === undefined) byField.set(field, labelled);
    else byField.set(field, appendLineError(labelled, positionInField.line, byField.get(field)));
  }
  return { byField, generalErrors: others };
}

/**
 * Adds the line number to an error in a multi-line field, and appends it to the errors on that field's earlier lines.
 */
function appendLineError(
  { fix = '', ...error }: WireError,
  line: number,
  earlierErrors: WireError | undefined,
): WireError {
  const message = words.options.errorAtLine(line, `${error.message} ${fix}`.trimEnd());
  return { ...error, message: earlierErrors === undefined ? message : `${earlierErrors.message}\n${message}` };
}

/**
 * Replaces field keys in a message with the form's labels, e.g. "`memoryMiB` must be at least 128 MiB" becomes "Memory
 * per node must be at least 128 MiB".
 */
function withFormLabels(text: string, parameters: readonly Parameter[]): string {
  return replaceKeysWithTitles(text, [
    ['name', words.options.name],
    ['on', words.options.engineTarget],
    ['nodes', words.options.nodes],
    ['memoryMiB', words.options.memory],
    ...listParameterTitles(parameters),
  ]);
}

/** Returns the values with which {@link createDeployForm} fills in this form again. */
export const toDraftRequest = (form: DeployForm, then: readonly NextAction[]): DraftRequest => ({
  name: form.name,
  on: form.engineTarget,
  ...(form.vm && { vm: true }),
  ...(form.nodes.trim() !== '' && { nodes: Number(form.nodes) }),
  ...(form.zones.trim() !== '' && { zonesText: form.zones }),
  ...(form.memoryMiB.trim() !== '' && { memoryMiB: Number(form.memoryMiB) }),
  settings: { ...form.settings },
  ...parseCustomisation(form.customisation),
  then,
});
