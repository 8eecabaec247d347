/**
 * Creates a scheduler that spaces out tasks: each starts `gapMs` after the previous one started, or as soon as that one
 * has finished, whichever comes first.
 */
export function createStaggeredScheduler(gapMs: number): (work: () => Promise<void>) => Promise<void> {
  let nextSlot = Promise.resolve();
  return (work) => {
    const slot = nextSlot;
    const done = slot.then(work);
    nextSlot = slot.then(() => waitForCompletionOrGap(done, gapMs));
    return done;
  };
}

function waitForCompletionOrGap(work: Promise<void>, gapMs: number): Promise<void> {
  return new Promise((resolve) => {
    const finish = () => {
      clearTimeout(timer);
      resolve();
    };
    const timer = setTimeout(finish, gapMs);
    work.then(finish, finish);
  });
}
