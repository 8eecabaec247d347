import { BaseSequencer, type TestSpecification } from 'vitest/node';
import { engineFiles } from './engine-files.ts';

/** Of `test/endurance/`. */
const endurance = [
  'on-machines',
  'walkthroughs',
  'kill-pacemaker',
  'rounds',
  'kill-microovn',
  'kill-lxd-upgrade',
  'kill-lxd',
];

/** Vitest would begin with the biggest file. The longest ones are small, so one of them would run alone at the end. */
const longest = [...endurance, ...Object.keys(engineFiles)];

/** Begins with the files that take longest. */
export class LongestFirst extends BaseSequencer {
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    const rank = ({ moduleId }: TestSpecification) => {
      const at = longest.findIndex((name) => moduleId.endsWith(`/${name}.test.ts`));
      return at === -1 ? longest.length : at;
    };
    return (await super.sort(files)).toSorted((a, b) => rank(a) - rank(b));
  }
}
