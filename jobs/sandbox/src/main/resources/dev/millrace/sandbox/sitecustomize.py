"""Flushes each line of standard output if that goes to the job log. Python imports this module when it starts."""

import os
import sys

try:
    if os.path.samestat(os.fstat(1), os.stat(os.environ["MILLRACE_LOG_PIPE"])):
        sys.stdout.reconfigure(line_buffering=True)  # type: ignore[attr-defined]
except (AttributeError, KeyError, OSError):
    pass  # The stream is closed, or this Python is older than 3.7.

# Import the installation's own module of this name. If there is none, Python ignores the ImportError.
sys.path[:] = [folder for folder in sys.path if folder != os.path.dirname(__file__)]
_this = sys.modules.pop("sitecustomize")
__import__("sitecustomize")
