// The source of millrace.exe, which starts the portable client on Windows.
//
// It does what millrace.cmd does, but without cmd.exe. PowerShell doesn't quote an argument such as
// R&D.csv, so on its way to a batch file, cmd.exe would run D.csv as a command. A PowerShell script
// would be blocked by the default execution policy, and would turn binary output into text.

#include <stdio.h>
#include <stdlib.h>
#include <windows.h>

#define MAIN_CLASS L"dev.millrace.node.ClientMain"

// The longest command line, path or variable that Windows allows.
#define MAX_CHARS 32768

static _Noreturn void fail(const char *message) {
  fprintf(stderr, "millrace: %s\n", message);
  exit(1);
}

// Returns a formatted string, which lives until the process exits.
static wchar_t *format(const wchar_t *pattern, ...) {
  wchar_t *text = malloc(MAX_CHARS * sizeof *text);
  va_list arguments;
  va_start(arguments, pattern);
  int length = text ? vswprintf(text, MAX_CHARS, pattern, arguments) : -1;
  va_end(arguments);
  if (length < 0 || length >= MAX_CHARS) {
    fail("the command line is too long: use fewer arguments, or a wildcard");
  }
  return text;
}

// Returns the value of an environment variable, or an empty string.
static const wchar_t *variable(const wchar_t *name) {
  const wchar_t *value = _wgetenv(name);
  return value ? value : L"";
}

static wchar_t *without_quotes(const wchar_t *text) {
  wchar_t *result = format(L"%ls", text), *end = result;
  for (; *text; text++) {
    if (*text != L'"') *end++ = *text;
  }
  *end = L'\0';
  return result;
}

// Returns this process's command line after the program's name, exactly as the caller quoted it.
static const wchar_t *own_arguments(void) {
  const wchar_t *rest = GetCommandLineW();
  for (BOOL quoted = FALSE; *rest && (quoted || (*rest != L' ' && *rest != L'\t')); rest++) {
    quoted ^= *rest == L'"';
  }
  return rest;
}

// Runs a command to its end. Returns FALSE if it can't be started.
static BOOL run(wchar_t *command, BOOL silent, DWORD *status) {
  STARTUPINFOW startup = {.cb = sizeof startup, .dwFlags = STARTF_USESTDHANDLES};
  if (!silent) {
    startup.hStdInput = GetStdHandle(STD_INPUT_HANDLE);
    startup.hStdOutput = GetStdHandle(STD_OUTPUT_HANDLE);
    startup.hStdError = GetStdHandle(STD_ERROR_HANDLE);
  }
  PROCESS_INFORMATION process;
  return CreateProcessW(NULL, command, NULL, NULL, !silent, silent ? CREATE_NO_WINDOW : 0, NULL, NULL, &startup, &process)
      && WaitForSingleObject(process.hProcess, INFINITE) == WAIT_OBJECT_0
      && GetExitCodeProcess(process.hProcess, status);
}

// Java gets Ctrl-C too, and this process waits while it cleans up.
static BOOL WINAPI ignore_signal(DWORD signal) {
  (void) signal;
  return TRUE;
}

// Makes Java end if this process is killed, for example by the Task Scheduler.
static void bind_children(void) {
  JOBOBJECT_EXTENDED_LIMIT_INFORMATION limits = {0};
  limits.BasicLimitInformation.LimitFlags = JOB_OBJECT_LIMIT_KILL_ON_JOB_CLOSE;
  HANDLE job = CreateJobObjectW(NULL, NULL);
  if (SetInformationJobObject(job, JobObjectExtendedLimitInformation, &limits, sizeof limits)) {
    AssignProcessToJobObject(job, GetCurrentProcess());
  }
}

int main(void) {
  static wchar_t folder[MAX_CHARS];
  GetModuleFileNameW(NULL, folder, MAX_CHARS);
  *wcsrchr(folder, L'\\') = L'\0';
  const wchar_t *jar = format(L"%ls\\lib\\millrace-node.jar", folder);
  if (GetFileAttributesW(jar) == INVALID_FILE_ATTRIBUTES) {
    fail("the lib folder is missing: extract the whole ZIP, and keep this program next to that folder");
  }

  // Keep the login where the Python package looks for it, even if another tool has set HOME.
  SetEnvironmentVariableW(L"HOME", variable(L"USERPROFILE"));
  // Never run a java.exe that happens to be in the current folder.
  SetEnvironmentVariableW(L"NoDefaultCurrentDirectoryInExePath", L"1");
  SetConsoleCtrlHandler(ignore_signal, TRUE);
  bind_children();

  const wchar_t *java_home = without_quotes(variable(L"JAVA_HOME"));
  const wchar_t *candidates[] = {format(L"%ls\\bin\\java.exe", java_home), L"java.exe"};
  for (int i = *java_home ? 0 : 1; i < 2; i++) {
    const wchar_t *java = candidates[i];
    DWORD status;
    // An older Java fails to load the main class.
    if (run(format(L"\"%ls\" --dry-run -cp \"%ls\" " MAIN_CLASS, java, jar), TRUE, &status) && status == 0
        && run(format(L"\"%ls\" \"@%ls\\lib\\jvm.options\" %ls -cp \"%ls\" " MAIN_CLASS L"%ls",
                      java, folder, variable(L"MILLRACE_JAVA_OPTS"), jar, own_arguments()),
               FALSE, &status)) {
      return (int) status;
    }
  }
  fail("Java 25 or later was not found in JAVA_HOME or on the PATH: install it, for example from https://adoptium.net");
}
