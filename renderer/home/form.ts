import type { WireError } from '../../shared/errors.ts';
import { offersBothKinds, type LabRequest, type Parameter, type RequestInput } from '../../shared/model/request.ts';
import { defaultsOf, fieldAmong, filledIn, inTitles, titlesOf, type Values } from '../lib/parameters.ts';
import { words } from '../lib/words.ts';

/** The values of the options dialog, as text, so that an error can be shown beside what was typed. */
export interface Form {
  name: string;
  /** Where the lab runs; empty for the default. */
  on: string;
  vm: boolean;
  nodes: string;
  memoryMiB: string;
  settings: Values;
}

/** The errors of a form. */
export interface FormErrors {
  /** By field: `name`, `on`, `vm`, `nodes`, `memoryMiB`, or the key of a parameter. */
  readonly byField: ReadonlyMap<string, WireError>;
  /** Errors that belong to no field of the form. */
  readonly others: readonly WireError[];
}

/** Everything is empty or at its default. The backend fills in the rest. */
export function emptyForm(parameters: readonly Parameter[], defaultNodes: number): Form {
  return { name: '', on: '', vm: false, nodes: String(defaultNodes), memoryMiB: '', settings: defaultsOf(parameters) };
}

/** A form that is filled in from a lab file, a link, or another lab. */
export function formOf(request: Partial<LabRequest>, parameters: readonly Parameter[], defaultNodes: number): Form {
  const form = emptyForm(parameters, defaultNodes);
  return {
    name: request.name ?? form.name,
    on: request.on ?? form.on,
    vm: request.vm ?? form.vm,
    nodes: String(request.nodes ?? form.nodes),
    memoryMiB: request.memoryMiB === undefined ? form.memoryMiB : String(request.memoryMiB),
    settings: { ...form.settings, ...request.settings },
  };
}

/** The request to send. Empty fields are left out, so that the backend uses its defaults. */
export function inputOf(recipe: string, form: Form, parameters: readonly Parameter[]): RequestInput {
  const settings = filledIn(form.settings, parameters);
  return {
    recipe,
    ...(form.name.trim() === '' ? {} : { name: form.name.trim() }),
    ...(form.on === '' ? {} : { on: form.on }),
    ...(form.vm && offersBothKinds(form.on) ? { vm: true } : {}),
    ...(form.nodes.trim() === '' ? {} : { nodes: form.nodes.trim() }),
    ...(form.memoryMiB.trim() === '' ? {} : { memoryMiB: form.memoryMiB.trim() }),
    ...(Object.keys(settings).length === 0 ? {} : { settings }),
  };
}

/** Sorts the errors of a check by field, and names fields as the form does. */
export function errorsOf(error: WireError | null, parameters: readonly Parameter[]): FormErrors {
  const byField = new Map<string, WireError>();
  const others: WireError[] = [];
  const keys = ['name', 'on', 'vm', 'nodes', 'memoryMiB', ...parameters.map(({ key }) => key)];
  for (const one of error === null ? [] : [error, ...(error.others ?? [])]) {
    const field = fieldAmong(one, keys);
    const worded = { ...one, message: withFormLabels(one.message, parameters) };
    if (field === null) others.push(worded);
    else if (one.at === undefined) byField.set(field, worded);
    else byField.set(field, withLine(worded, one.at.line, byField.get(field)));
  }
  return { byField, others };
}

/** All mistakes in a text, one on each line. @param before the ones above this */
function withLine({ fix = '', ...one }: WireError, line: number, before: WireError | undefined): WireError {
  const message = words.options.inLine(line, `${one.message} ${fix}`.trimEnd());
  return { ...one, message: before === undefined ? message : `${before.message}\n${message}` };
}

/** E.g. "Memory per node must be at least 128 MiB" for "`memoryMiB` must be at least 128 MiB". */
function withFormLabels(text: string, parameters: readonly Parameter[]): string {
  return inTitles(text, [
    ['name', words.options.name],
    ['on', words.options.on],
    ['nodes', words.options.nodes],
    ['memoryMiB', words.options.memory],
    ...titlesOf(parameters),
  ]);
}
