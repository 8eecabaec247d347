import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { OutputRecorder } from '../../electron/features/applications/output-recorder.ts';
import { parseMount } from '../../electron/features/applications/read-request.ts';
import { parsePrintedVariables } from '../../electron/core/recipe-folders/client/application-access.ts';
import { controlCharacter } from '../../shared/text/printable.ts';
import { anyText } from './any-text.ts';
import { cut } from './cut.ts';

const runs = { seed: 20261221, numRuns: 100 };

describe('the variables that a recipe folder prints', () => {
  it('keep their values, whatever those contain', () => {
    const variable = fc.record({
      name: fc.stringMatching(/^[A-Za-z_]\w*$/),
      value: fc.string({ unit: 'binary' }).filter((text) => !text.includes('\n')),
    });
    const check = (variables: readonly { name: string; value: string }[]) => {
      const output = variables.map(({ name, value: text }) => `${name}=${text}\n`).join('');
      expect(parsePrintedVariables(output)).toEqual(variables);
    };
    fc.assert(fc.property(fc.array(variable), check), runs);
  });
});

describe('a folder to mount', () => {
  it('is told from its path and options, also on Windows', () => {
    const name = fc.string({ unit: 'grapheme', minLength: 1 }).filter((text) => !text.includes(':'));
    const folder = fc.tuple(fc.constantFrom('./', '/', 'C:\\', 'd:/'), name).map((parts) => parts.join(''));
    const path = fc.option(
      name.map((text) => `/${text}`),
      { nil: undefined },
    );
    const check = (mount: ReturnType<typeof parseMount>) => {
      const text = [mount.folder, mount.path, mount.options.join()].filter(Boolean).join(':');
      expect(parseMount(text)).toEqual(mount);
    };
    fc.assert(fc.property(fc.record({ folder, path, options: fc.subarray(['ro', 'z', 'cached']) }), check), runs);
  });
});

describe("an application's output", () => {
  it('gives the same lines however it is cut, and none has a control character', () => {
    const listTexts = (chunks: readonly Uint8Array[]) => {
      const recorder = new OutputRecorder(
        (text) => text,
        () => undefined,
      );
      for (const chunk of chunks) recorder.add('stdout', chunk, 0);
      recorder.end(0);
      return recorder.listLines(0).map(({ text }) => text);
    };
    const output = fc.oneof(
      fc.uint8Array({ maxLength: 200 }),
      anyText.map((text) => new Uint8Array(Buffer.from(text))),
    );
    const check = (bytes: Uint8Array, places: readonly number[]) => {
      expect(listTexts(cut(bytes, places))).toEqual(listTexts([bytes]));
      expect(listTexts([bytes]).join(' ').replaceAll('\t', '')).not.toMatch(controlCharacter);
    };
    fc.assert(fc.property(output, fc.array(fc.nat()), check), runs);
  });
});
