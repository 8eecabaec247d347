export const themeChoices = ['system', 'light', 'dark'] as const;
export type ThemeChoice = (typeof themeChoices)[number];

const storageKey = 'quorate.theme';

/**
 * The colour theme: light, dark, or following the system. Stores the user's choice, and sets `data-theme` on the root
 * element.
 */
export class Theme {
  #choice = $state.raw<ThemeChoice>('system');
  #systemIsDark = $state.raw(false);

  constructor(
    private readonly root: HTMLElement,
    private readonly storage: Storage,
    system: MediaQueryList,
  ) {
    const stored = storage.getItem(storageKey);
    this.#choice = themeChoices.find((choice) => choice === stored) ?? 'system';
    this.#systemIsDark = system.matches;
    system.addEventListener('change', (event) => {
      this.#systemIsDark = event.matches;
      this.#apply();
    });
    this.#apply();
  }

  get choice(): ThemeChoice {
    return this.#choice;
  }

  /** The theme that is shown. */
  get shown(): 'light' | 'dark' {
    if (this.#choice !== 'system') return this.#choice;
    return this.#systemIsDark ? 'dark' : 'light';
  }

  choose(choice: ThemeChoice): void {
    this.#choice = choice;
    this.storage.setItem(storageKey, choice);
    this.#apply();
  }

  #apply(): void {
    this.root.dataset['theme'] = this.shown;
  }
}
