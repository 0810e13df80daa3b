@echo off
rem Starts the portable client on Windows. MILLRACE_JAVA_OPTS adds JVM options, separated by spaces.
setlocal DisableDelayedExpansion

set "MILLRACE_LIB=%~dp0lib"
set "MILLRACE_MAIN=dev.millrace.node.ClientMain"
if not exist "%MILLRACE_LIB%\millrace-node.jar" goto incomplete

rem Keep the login where the Python package looks for it, even if another tool has set HOME.
set "HOME=%USERPROFILE%"
rem Never run a java.exe that happens to be in the current folder.
set "NoDefaultCurrentDirectoryInExePath=1"

rem An older Java fails to load the main class.
if not defined JAVA_HOME goto search
set "MILLRACE_JAVA=%JAVA_HOME:"=%\bin\java.exe"
if not exist "%MILLRACE_JAVA%" goto search
"%MILLRACE_JAVA%" --dry-run -cp "%MILLRACE_LIB%\millrace-node.jar" %MILLRACE_MAIN% >NUL 2>&1
if %ERRORLEVEL% equ 0 goto run

:search
set "MILLRACE_JAVA=java.exe"
"%MILLRACE_JAVA%" --dry-run -cp "%MILLRACE_LIB%\millrace-node.jar" %MILLRACE_MAIN% >NUL 2>&1
if %ERRORLEVEL% equ 0 goto run
echo millrace: Java 25 or later was not found in JAVA_HOME or on the PATH: install it, for example from https://adoptium.net 1>&2
exit /b 1

:incomplete
echo millrace: the lib folder is missing: extract the whole ZIP, and keep this script next to that folder 1>&2
exit /b 1

:run
"%MILLRACE_JAVA%" "@%MILLRACE_LIB%\jvm.options" %MILLRACE_JAVA_OPTS% -cp "%MILLRACE_LIB%\millrace-node.jar" %MILLRACE_MAIN% %*
exit /b %ERRORLEVEL%
