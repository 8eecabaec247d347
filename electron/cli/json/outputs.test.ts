import { expect, it } from 'vitest';
import { convertPublicJsonToModel } from '../../../test/released/as-model.ts';
import { readPublicTypes, type JsonKey, type JsonType } from '../../../test/reference/json-type.ts';
import { formatJsonOutput, type OutputName } from './outputs.ts';

const outputs = readPublicTypes('Outputs').Outputs.keys ?? [];

/** A value with every key of a type. Each object also gets `more`. @param within ends a type that contains itself */
function sampleOf(type: JsonType, more: object, within: readonly (readonly JsonKey[])[] = []): unknown {
  const { plain, items, values, keys } = type;
  if (items !== undefined) return items.keys && within.includes(items.keys) ? [] : [sampleOf(items, more, within)];
  if (values !== undefined) return { any: sampleOf(values, more, within) };
  if (keys !== undefined)
    return {
      ...Object.fromEntries(keys.map((key) => [key.name, sampleOf(key.type, more, [...within, keys])])),
      ...more,
    };
  const word = plain.find((one) => one !== 'null') ?? 'null';
  return { string: 'text', number: 7, boolean: false }[word] ?? JSON.parse(word);
}

it.each(outputs)('prints every public key of $name, and no other field of the model', ({ name, type }) => {
  const model = convertPublicJsonToModel(sampleOf(type, { internal: 'secret' }));
  expect(JSON.parse(formatJsonOutput(name as OutputName, model as never))).toEqual(sampleOf(type, {}));
});

it('leaves out what is undefined, and keeps null', () => {
  expect(formatJsonOutput('export', { recipe: 'etcd', name: undefined })).toBe('{"recipe":"etcd"}');
  expect(formatJsonOutput('destroy', [{ lab: 'demo', receipt: null }])).toBe('[{"lab":"demo","receipt":null}]');
});
