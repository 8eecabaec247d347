/**
 * The browser that tests use. The default is Debian's headless Chromium shell, in which pages take half the CPU time
 * that they take in the full browser.
 */
export const chromiumPath = process.env['QUORATE_CHROMIUM'] ?? '/usr/bin/chromium-headless-shell';
