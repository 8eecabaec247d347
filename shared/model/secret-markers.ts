import * as v from 'valibot';

/** The values of secrets, by the names in their markers. */
export type SecretValues = Readonly<Record<string, string>>;

/** The schema of {@link SecretValues}. */
export const secretValuesInput = v.record(v.string(), v.string());

/** Matches a marker. Group 1 is its name. A marker is one word, and a plain scalar of YAML. */
export const secretMarkerPattern = /<secret:([\w.:/-]+)>/g;

/** Formats the marker that stands for a secret in labels, plans and lab files, e.g. `<secret:requirepass>`. */
export const formatSecretMarker = (name: string): string => `<secret:${name}>`;

/** Lists the names of the markers in a text, or anywhere in a JSON value, each once. */
export const listSecretNames = (value: unknown): readonly string[] => [
  ...new Set([...JSON.stringify(value ?? null).matchAll(secretMarkerPattern)].map(([, name = '']) => name)),
];

/**
 * Replaces the markers of these secrets by their values, and leaves other markers as they are. If a marker is the first
 * word of its line, all lines of the value get its indentation.
 * @param escape converts a value to the syntax of the text around it
 */
export const fillSecrets = (text: string, secrets: SecretValues, escape = (value: string) => value): string =>
  text.replaceAll(secretMarkerPattern, (marker, name: string, index: number) => {
    const value = Object.hasOwn(secrets, name) ? secrets[name] : undefined;
    if (value === undefined) return marker;
    const lineStart = text.slice(text.lastIndexOf('\n', index) + 1, index);
    return escape(/^ +$/.test(lineStart) ? value.replaceAll('\n', `\n${lineStart}`) : value);
  });

type Values = Readonly<Record<string, string | number | boolean>>;

/** The keys of a request or lab file whose values are the user's own text, and so can contain secrets. */
export interface UserTexts {
  readonly config?: Values | undefined;
  readonly settings?: Values | undefined;
  readonly then?: readonly { readonly with?: Values | undefined }[] | undefined;
}

/**
 * Returns a request or lab file with each of the user's texts converted, always in the same order.
 * @param convert gets the text, its key, and its field, e.g. `config.requirepass` or `then.0.with.command`
 */
export function mapUserTexts<T extends UserTexts>(
  request: T,
  convert: (text: string, key: string, field: string) => string,
): T {
  const map = (values: Values, parent: string) =>
    Object.fromEntries(
      Object.entries(values).map(([key, value]) => [
        key,
        typeof value === 'string' ? convert(value, key, `${parent}.${key}`) : value,
      ]),
    );
  const { config, settings, then } = request;
  return {
    ...request,
    ...(config && { config: map(config, 'config') }),
    ...(settings && { settings: map(settings, 'settings') }),
    ...(then && {
      then: then.map((action, index) =>
        action.with ? { ...action, with: map(action.with, `then.${index}.with`) } : action,
      ),
    }),
  };
}

/** Returns a request or lab file with these secrets in place of their markers. */
export const fillUserTexts = <T extends UserTexts>(request: T, secrets: SecretValues): T =>
  mapUserTexts(request, (text) => fillSecrets(text, secrets));

/** Lists the names of the markers in a request or lab file for which `secrets` has no value. */
export const listMissingSecrets = (
  { config, settings, then }: UserTexts,
  secrets: SecretValues = {},
): readonly string[] => listSecretNames([config, settings, then]).filter((name) => !Object.hasOwn(secrets, name));

/** Whether a marker has a line of its own in a request or lab file, as for a key or another secret of several lines. */
export const isMultilineSecret = (request: UserTexts, name: string): boolean =>
  JSON.stringify(request)
    .split(formatSecretMarker(name))
    .slice(0, -1)
    .some((before) => before.trimEnd().endsWith(String.raw`\n`));

/** Picks the values of these names that are not empty. */
export const pickSecrets = (names: readonly string[], values: SecretValues): SecretValues =>
  Object.fromEntries(Object.entries(values).filter(([name, value]) => names.includes(name) && value !== ''));
