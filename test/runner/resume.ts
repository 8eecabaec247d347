import { beforeEach } from 'vitest';
import { entryOf, hasPassed, passedEarlier } from '../../electron/setup/journal.mjs';

beforeEach(({ task, skip }) => skip(hasPassed(entryOf(task.file.filepath, task.fullTestName)), passedEarlier));
