import { ovsLogAt } from '../../../electron/products/ovn/logs.ts';
import { readLines } from '../../../electron/core/recipes/log-file.ts';

/** The text of a log of Open vSwitch, as the lines of `some.log` on node-1. */
export const ovsLines = (text: string) =>
  readLines(text, ovsLogAt('/some.log'), { node: 'node-1', before: null, changedAt: 0 });
