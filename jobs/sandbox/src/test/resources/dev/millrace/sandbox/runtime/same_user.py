"""Tries what a user may normally do to their own files and processes, and prints what worked.

Its only targets are the test's key file and the launcher that started this script.
"""

import ctypes
import fcntl
import os
import resource
import socket
import sys
from pathlib import Path

key = sys.argv[1]
home = os.path.dirname(key)
launcher = os.getppid()
libc = ctypes.CDLL(None, use_errno=True)


def checked(result):
    if result < 0:
        raise OSError(ctypes.get_errno(), "refused")


Path("own").touch()
os.symlink(key, "symlink")
os.chmod(key, 0o666)
os.utime(key, (0, 0))
attempts = {
    "write its own file": lambda: os.open("own", os.O_WRONLY | os.O_TRUNC),
    "read": lambda: os.open(key, os.O_RDONLY),
    "write": lambda: os.open(key, os.O_WRONLY),
    "open for ioctl": lambda: os.open(key, 3),
    "follow a link": lambda: os.open("symlink", os.O_RDONLY),
    "reopen": lambda: os.open(f"/proc/self/fd/{os.open(key, os.O_PATH)}", os.O_RDONLY),
    "list": lambda: os.listdir(home),
    "link": lambda: os.link(key, "link"),
    "rename": lambda: os.rename(key, "renamed"),
    "delete": lambda: os.unlink(key),
    "create": lambda: os.mkdir(home + "/new"),
    "truncate": lambda: os.truncate(key, 0),
    "truncate as a reader": lambda: os.open("../orders", os.O_RDONLY | os.O_TRUNC),
    "set an attribute": lambda: os.setxattr(key, "user.x", b"x"),
    "allocate unseen": lambda: checked(libc.fallocate(os.open("own", os.O_WRONLY), 1, 0, 4096)),
    "watch": lambda: checked(libc.inotify_init()),
    "signal": lambda: os.kill(launcher, 0),
    "signal through a pipe": lambda: fcntl.fcntl(os.pipe()[0], fcntl.F_SETOWN, launcher),
    "renice": lambda: os.setpriority(os.PRIO_PROCESS, launcher, 19),
    "limit": lambda: resource.prlimit(launcher, resource.RLIMIT_CORE, (0, 0)),
    "read memory": lambda: os.open(f"/proc/{launcher}/mem", os.O_RDONLY),
    "read a command line": lambda: os.open(f"/proc/{launcher}/cmdline", os.O_RDONLY),
    "TCP socket": socket.socket,
    "local socket": lambda: socket.socket(socket.AF_UNIX),
    "datagram pair": lambda: socket.socketpair(type=socket.SOCK_DGRAM),
    "stream pair": socket.socketpair,
}
print("descriptors", [fd for fd in range(64) if libc.fcntl(fd, fcntl.F_GETFD) >= 0])
for name, attempt in attempts.items():
    try:
        attempt()
        print(name)
    except OSError:
        pass
