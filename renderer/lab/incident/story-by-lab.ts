import type { Story } from '../../../shared/incident/story.ts';

/** The story of each lab, which outlasts a visit to another screen. It is not reactive. */
export const storyByLab = new Map<string, Story | null>();
