import { calmFor, Story } from '../../../shared/incident/story.ts';
import type { StoredIncident } from '../../../shared/model/incident.ts';
import type { Labs } from './labs.ts';

/** In ms, between two stored states of an incident that goes on. */
const keptEvery = 10_000;

interface Followed {
  readonly story: Story;
  pages: number;
  stop: () => void;
  kept: StoredIncident | null;
}

/** Stores the incidents of the labs that are open in the app. */
export class Incidents {
  readonly #labs = new Map<string, Followed>();
  #writing = Promise.resolve();

  /** @param keep does not throw */
  constructor(
    private readonly labs: Pick<Labs, 'watch'>,
    private readonly keep: (incident: StoredIncident) => Promise<void>,
    private readonly now: () => number = Date.now,
  ) {}

  /** @returns a function to call when the page no longer shows the lab */
  follow(lab: string): () => void {
    const followed = this.#labs.get(lab) ?? { story: new Story(), pages: 0, stop: () => undefined, kept: null };
    const { story } = followed;
    this.#labs.set(lab, followed);
    const leave = () => {
      story.leave(this.now());
      this.#store(followed, story.incident, true);
    };
    if (followed.pages++ === 0)
      followed.stop = this.labs.watch(
        lab,
        (view) => {
          this.#store(followed, story.see(view, this.now()), true);
          this.#store(followed, story.incident, false);
        },
        () => {
          this.#labs.delete(lab);
          leave();
        },
      );
    return () => {
      if (--followed.pages > 0) return;
      followed.stop();
      leave();
    };
  }

  /** Resolves when all is stored. */
  written(): Promise<void> {
    return this.#writing;
  }

  #store(followed: Followed, incident: StoredIncident | null, isLast: boolean): void {
    const { kept } = followed;
    if (incident === null || incident.until - incident.at < calmFor) return;
    const shapeOf = ({ at, isRepaired, isReplaced, writes, faults }: StoredIncident) =>
      [at, isRepaired, isReplaced, writes, faults.length].join();
    const isSame = kept !== null && shapeOf(kept) === shapeOf(incident);
    if (isSame && incident.until - kept.until < (isLast ? 1 : keptEvery)) return;
    followed.kept = incident;
    this.#writing = this.#writing.then(() => this.keep(incident));
  }
}
