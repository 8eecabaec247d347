import { expect, it } from 'vitest';
import { parseProcessStat } from './process-stat.ts';

const rest = '1 70 70 34816 81 4194304 90 0 0 0 12 5 0 0 20 0 1 0 9000 5840896 230 18446744073709551615\n';

it.each(['cat', 'a b', 'a) Z (b', 'a\nb'])('reads the fields of a process with the name %j', (name) => {
  const fields = { name, state: 'S', processGroup: 70, foregroundGroup: 81, cpuTicks: 17, residentPages: 230 };
  expect(parseProcessStat(`71 (${name}) S ${rest}`)).toEqual(fields);
});

it.each(['', 'cat: /proc/71/stat: No such file or directory'])('finds no process in %j', (text) => {
  expect(parseProcessStat(text)).toBeNull();
});
