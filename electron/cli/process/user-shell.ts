import { detectUserShell, type UserShell } from '../../../shared/shell/user-shell.ts';

/** Returns the shell from which the user has started this process. */
export const getUserShell = (): UserShell => detectUserShell(process);
