/**
 * @returns a function that begins each piece of work `gap` milliseconds after the one before, or as soon as that has
 *   ended
 */
export function staggered(gap: number): (work: () => Promise<void>) => Promise<void> {
  let turn = Promise.resolve();
  return (work) => {
    const before = turn;
    const done = before.then(work);
    turn = before.then(() => endOrGap(done, gap));
    return done;
  };
}

function endOrGap(work: Promise<void>, gap: number): Promise<void> {
  return new Promise((resolve) => {
    const next = () => {
      clearTimeout(timer);
      resolve();
    };
    const timer = setTimeout(next, gap);
    work.then(next, next);
  });
}
