import { ovsLogAt } from '../../../electron/products/ovn/logs.ts';
import { readLines } from '../../../electron/core/recipes/log-file.ts';

/** Parses text in Open vSwitch's log format, as if it were the file `some.log` on node-1. */
export const ovsLines = (text: string) =>
  readLines(text, ovsLogAt('/some.log'), { node: 'node-1', before: null, changedAt: 0 });
