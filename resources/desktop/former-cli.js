// The command `quorate` that an AppImage of version 0.5.0 or earlier has installed loads this path.
void import('../../app/dist/cli.js');
