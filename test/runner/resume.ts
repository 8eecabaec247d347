import { beforeEach } from 'vitest';
import { buildJournalEntry, hasPassed, passedEarlierSkipReason } from '../../electron/setup/journal.mjs';

// A Vitest setup file. When a test run is resumed, it skips the tests that are recorded as having passed earlier.
beforeEach(({ task, skip }) =>
  skip(hasPassed(buildJournalEntry(task.file.filepath, task.fullTestName)), passedEarlierSkipReason),
);
