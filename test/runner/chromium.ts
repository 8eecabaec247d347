/** Debian's Chromium without its windows: pages take half the processor time of the whole browser. */
export const chromiumPath = process.env['QUORATE_CHROMIUM'] ?? '/usr/bin/chromium-headless-shell';
