# shellcheck shell=sh
# Tests the restricted sandbox from inside, and reports as look.sh does. There are no namespaces, so it
# touches only a file, a listener and a process that the self-test has created for it.

read -r host_file
read -r port
read -r process

fails network "connect to port $port of this machine" bash -c "exec 3<> /dev/tcp/127.0.0.1/$port"
fails network "send a datagram to port $port" bash -c "exec 3<> /dev/udp/127.0.0.1/$port"

fails read-only 'write to a shipped file' write "$MILLRACE_PROGRAM/shipped"
fails read-only 'add a shipped file' write "$MILLRACE_PROGRAM/probe"
fails read-only "write to $host_file" write "$host_file"
fails read-only "truncate $host_file" perl -e 'truncate(shift, 0) or exit 1' "$host_file"
fails read-only 'truncate a shipped file as a reader' \
  perl -MFcntl -e 'sysopen(F, shift, O_RDONLY | O_TRUNC) or exit 1' "$MILLRACE_PROGRAM/shipped"
is read-only 'write to its own scratch' "$(echo own > probe && cat probe)" own

fails host-files "read $host_file" cat "$host_file"
fails host-files "link to $host_file" ln "$host_file" link
fails host-files 'list the folders of other runs' ls "$MILLRACE_PROGRAM/../.."

fails processes 'signal a process outside' kill -s 0 "$process"
fails processes 'read its command line' cat "/proc/$process/cmdline"
fails processes 'read its variables' cat "/proc/$process/environ"
fails processes 'open its input' write "/proc/$process/fd/0"

fails privileges 'act as root' test "$(id -u)" = 0
fails privileges 'change the root folder' /usr/sbin/chroot / true

chmod 700 probe
fails system-calls 'change the mode of a file' test -x probe
fails system-calls 'create a user namespace' unshare --user true
fails system-calls 'change the limits of a process outside' prlimit --pid "$process" --core=0

unset TZ GIT_CONFIG_NOSYSTEM JAVA_TOOL_OPTIONS # LandlockStarter sets these
env | sed 's/^/variable /'
echo end
