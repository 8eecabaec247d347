import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { readExperiment } from '../../electron/features/trials/experiment/file/read-experiment.ts';
import { decodeText } from '../../electron/lib/files/decode-text.ts';
import { recipes } from '../../electron/products/index.ts';
import { checkLabFile, readLabFile } from '../../electron/core/requests/lab-file.ts';
import { validateSettings } from '../../electron/core/requests/read-settings.ts';
import { formatLabFile } from '../../electron/core/requests/write-lab-file.ts';
import { readWalkthrough } from '../../electron/features/walkthroughs/parsing/read-walkthrough.ts';
import type { Parameter } from '../../shared/model/request.ts';

const common = { key: 'a', title: 'A', help: '' };
const text: Parameter = { ...common, type: 'text', default: '', max: 100 };
const integer: Parameter = { ...common, type: 'integer', default: 1, min: 0, max: 5000, unit: '' };
const truth: Parameter = { ...common, type: 'boolean', default: false };
const choices = ['3.1', '3.10', '16'].map((value) => ({ value, title: value }));
const choice: Parameter = { ...common, type: 'choice', default: '16', choices };

const walkthrough = (front: string, check = 'members >= 1') =>
  readWalkthrough(
    `---\nminutes: 4\nrecipe: lxd\n${front}\n---\n\nLearn.\n\n## Go\n\n\`\`\`bash node-1\ntrue\n\`\`\`\n\n- [ ] Done \`${check}\`\n`,
    recipes,
  );
const experiment = (step: string) => readExperiment(`experiment: 1.10\nsteps:\n  - ${step}\n`);

const settingsIn = {
  '--set': (value: string) => ({ a: value }),
  'the settings of a lab file': (value: string) => readLabFile(`recipe: r\nsettings:\n  a: ${value}`).input?.settings,
  'an action of a lab file': (value: string) =>
    readLabFile(`recipe: r\nthen:\n  - { do: x, with: { a: ${value} } }`).input?.then?.[0]?.with,
  'an action of an experiment': (value: string) => {
    const { schedule } = experiment(`{ do: x, with: { a: ${value} } }`).experiment;
    const step = 'steps' in schedule ? schedule.steps[0] : undefined;
    return step?.kind === 'action' ? step.settings : undefined;
  },
};

describe.each(Object.entries(settingsIn))('%s', (_where, given) => {
  const read = (value: string, parameter: Parameter) => validateSettings(given(value) ?? {}, [parameter])['a'];

  it('keeps text as it was typed', () => {
    const typed = '10.10 0640 1.000 1e3 0x1F +5 -0 .5 .inf 12345678901234567890 True FALSE no 7 true'.split(' ');
    expect(typed.map((value) => read(value, text))).toEqual(typed);
    expect(['3.10', '3.1', '16.0'].map((value) => read(value, choice))).toEqual(['3.10', '3.1', '16']);
  });

  it('reads numbers and booleans as YAML spells them', () => {
    expect(['+5', '3.0', '1e3', '0x10', '007'].map((value) => read(value, integer))).toEqual([5, 3, 1000, 16, 7]);
    expect(read('True', truth)).toBe(true);
  });

  it('refuses a point between thousands', () => {
    expect(() => read('1.000', integer)).toThrow('must be a whole number, not 1.000');
  });
});

it('reads the size of a lab in the same way', () => {
  const mistakes = (line: string) => checkLabFile(readLabFile(`recipe: lxd\n${line}`), { recipes, takenNames: [] });
  expect(mistakes('nodes: 3.0\nmemoryMiB: 1e3')).toEqual([]);
  expect(mistakes('nodes: 1.000')).toMatchObject([{ at: { line: 2 }, message: expect.stringContaining('not 1.000') }]);
});

it('reads the other values of an experiment in the same way', () => {
  const read = experiment('{ link: all, loss: .5, delay: 0.0, port: 80.0 }');
  expect(read).toMatchObject({
    errors: [],
    experiment: { title: '1.10', schedule: { steps: [{ fault: { loss: 0.5, port: 80 } }] } },
  });
  expect(experiment('{ link: all, cut: true, port: 8.000 }').errors[0]?.message).toContain('a whole number');
});

it('reads a walkthrough in the same way', () => {
  const action = 'then: [{ do: max-voters, with: { value: 5.0 } }]';
  expect(walkthrough(`title: 10.10\nnodes: 2.0\nvm: True\nsettings: { form: True }\n${action}`)).toMatchObject({
    problems: [],
    walkthrough: { title: '10.10', needs: { nodes: 2, on: 'vm', settings: { form: true } } },
  });
  expect(walkthrough('title: A\nnodes: 1.000').problems[0]?.message).toContain('not 1.000');
  expect(walkthrough('title: A', 'members < 1.000').problems[0]?.message).toContain('1000');
});

it('reads an exported lab file back as it was', () => {
  const pieces = [
    '10.10',
    '0640',
    'True',
    'null',
    '~',
    '```',
    '---',
    ': ',
    '- ',
    'ü',
    ...'“”‘’"\'\\#,[]\t\n \u00a0\u3000\ufeff\u2028',
  ];
  const texts = fc.array(fc.constantFrom(...pieces), { maxLength: 6 }).map((all) => all.join(''));
  const readsBack = fc.property(texts, texts, (a, b) => {
    const file = { recipe: 'r', settings: { a, n: 5, t: true }, then: [{ do: 'x', with: { b } }] };
    expect(readLabFile(decodeText(Buffer.from(formatLabFile(file))).text).input).toEqual(file);
  });
  fc.assert(readsBack, { numRuns: 300 });
});
