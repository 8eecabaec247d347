import type { LucideIcon } from '@lucide/svelte';
import Activity from '@lucide/svelte/icons/activity';
import FlaskConical from '@lucide/svelte/icons/flask-conical';
import Pencil from '@lucide/svelte/icons/pencil';
import Puzzle from '@lucide/svelte/icons/puzzle';
import ShieldCheck from '@lucide/svelte/icons/shield-check';
import Timer from '@lucide/svelte/icons/timer';
import Zap from '@lucide/svelte/icons/zap';
import type { ResultKind } from '../../shared/model/result.ts';

/** The icon for each kind of entry on the Results page. */
export const resultKindIcons: Readonly<Record<ResultKind, LucideIcon>> = {
  drill: Timer,
  proof: ShieldCheck,
  experiment: FlaskConical,
  writing: Pencil,
  incident: Zap,
  capture: Activity,
  challenge: Puzzle,
};
