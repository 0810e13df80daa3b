"""Flushes each line of output to the job log, and corrects the core count. Python imports this module at startup."""

import os
import sys

try:
    if os.path.samestat(os.fstat(1), os.stat(os.environ["MILLRACE_LOG_PIPE"])):
        sys.stdout.reconfigure(line_buffering=True)  # type: ignore[attr-defined]
except (AttributeError, KeyError, OSError):
    pass  # The stream is closed, or this Python is older than 3.7.

# Without namespaces, this file has another path, and the C library counts the machine's cores.
_cores = os.environ.get("PYTHON_CPU_COUNT", "")
if sys.version_info < (3, 13) and _cores.isdigit() and not __file__.startswith("/etc/python-log/"):
    os.cpu_count = int(_cores).__int__

# Import the installation's own module of this name. If there is none, Python ignores the ImportError.
sys.path[:] = [folder for folder in sys.path if folder != os.path.dirname(__file__)]
_this = sys.modules.pop("sitecustomize")
__import__("sitecustomize")
