import type { LucideIcon } from '@lucide/svelte';
import Camera from '@lucide/svelte/icons/camera';
import FlaskConical from '@lucide/svelte/icons/flask-conical';
import ShieldCheck from '@lucide/svelte/icons/shield-check';
import Timer from '@lucide/svelte/icons/timer';
import type { RowKind } from './rows.ts';

/** The icon of each kind. */
export const kindIcons: Readonly<Record<RowKind, LucideIcon>> = {
  drill: Timer,
  proof: ShieldCheck,
  experiment: FlaskConical,
  snapshot: Camera,
};
