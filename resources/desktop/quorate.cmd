@echo off
rem `quorate` of the desktop app: runs the command line with the Node that is part of Electron.
setlocal
set ELECTRON_RUN_AS_NODE=1
rem Quorate.exe cannot see whether its input is a console. timeout.exe can: it fails if its input is redirected.
set QUORATE_CONSOLE=no
"%SystemRoot%\System32\timeout.exe" /t 0 >nul 2>&1 && set QUORATE_CONSOLE=yes
"%~dp0..\..\Quorate.exe" "%~dp0..\app\dist\cli.js" %*
