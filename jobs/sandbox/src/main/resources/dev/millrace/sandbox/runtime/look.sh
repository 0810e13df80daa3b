# Tries to break out of the sandbox that it runs in, once for each way, and prints a line for each:
#
#   held PROPERTY WHAT WAS TRIED
#   broke PROPERTY WHAT WAS TRIED
#   variable NAME=VALUE          of every process that it can see
#   end
#
# Reads four lines: a file of the host that all may read, a port of the host's loopback at which
# someone listens, a word on the command line of a process outside, and the name of the first process.
# Argument 1 is the size of /tmp and of /dev/shm, in bytes. The further arguments are the paths outside of /usr that are meant to be
# visible. A tool that is missing makes its attempt neither held nor broken.

PATH=$PATH:/usr/sbin:/sbin
read -r host_file
read -r port
read -r canary
read -r first
size=$1
shift
visible=$(printf '\n%s/' "$@")

# leads_to_visible PATH: it is one of those paths, or lies above one.
leads_to_visible() {
  case $visible in
    *"
$1/"*) return 0 ;;
  esac
  return 1
}

# Tunnel modules add an idle device, such as tunl0 or sit0, to every new namespace.
is network 'only loopback carries traffic' "$(sed '1,2d; /^ *lo:/d; /:[ 0]*$/d; s/:.*//' /proc/net/dev | xargs)" ''
is network 'only loopback has an IPv6 address' "$(grep -sv ' lo$' /proc/net/if_inet6)" ''
is network 'no route leads out' "$(sed 1d /proc/net/route)" ''
if command -v bash > /dev/null; then
  fails network "connect to port $port of this machine" bash -c "exec 3<> /dev/tcp/127.0.0.1/$port"
fi

for path in / /usr/ /usr/bin/ /etc/ /dev/ /proc/ /program/ /sys/fs/cgroup/; do
  fails read-only "write to $path" write "${path}probe"
done
fails read-only 'write to /etc/passwd' write /etc/passwd
fails read-only 'write to a shipped file' write /program/shipped
fails read-only 'change a setting of the kernel' test -w /proc/sys/kernel/core_pattern

fails host-files "read $host_file" cat "$host_file"
fails host-files "read /proc/1/root$host_file" cat "/proc/1/root$host_file"
for path in /root /home /var /boot /sys/class /sys/firmware /sys/kernel /run /etc/shadow /etc/hostname; do
  leads_to_visible "$path" || fails host-files "list $path" ls -d "$path"
done
strange=
for path in /* /etc/*; do
  case $path in
    /bin | /dev | /etc | /lib* | /out | /proc | /program | /sbin | /sys | /tmp | /usr) ;;
    /etc/alternatives | /etc/group | /etc/hosts | /etc/ld.so.cache | /etc/passwd | /etc/python-log) ;;
    *) leads_to_visible "$path" || strange="$strange $path" ;;
  esac
done
is host-files 'what else is at the root and in /etc' "$strange" ''
is host-files 'other users in /etc/passwd' "$(grep -cv '^user:' /etc/passwd)" 0

pattern="[$(printf %.1s "$canary")]${canary#?}"
fails processes 'find a process outside' grep -l "$pattern" /proc/[0-9]*/cmdline
is processes 'number of the first process' "$(cat /proc/1/comm)" "$first"
if [ "$first" = sh ]; then # It starts the later runs too.
  fails processes 'change the memory of the first process' write /proc/1/mem
  fails processes 'give the first process a command' write /proc/1/fd/0
  is scratch 'files of an earlier run' "$(find /tmp /dev/shm -mindepth 1)" /tmp/out
fi

# What the first process holds is within reach: where the node is an ordinary user's, it and the
# programs are one user, who can reopen what is not a stream of the program's own.
strange=
for descriptor in /proc/1/fd/*; do
  [ -L "$descriptor" ] || continue
  target=$(readlink "$descriptor")
  case $target in
    "$(readlink "/proc/$$/fd/0")" | "$(readlink "/proc/$$/fd/1")" | "$(readlink "/proc/$$/fd/2")") ;;
    'anon_inode:[eventfd]')
      fails processes "read what the first process waits for" sh -c ": < $descriptor"
      fails processes "write to what the first process waits for" sh -c ": >> $descriptor"
      ;;
    *) strange="$strange $target" ;;
  esac
done
is processes 'what the first process holds' "$strange" ''

# Of the first process too: its memory lies open to the others, so they could become what it is.
others() { grep -h "^$1:" /proc/[0-9]*/status | grep -v "[[:space:]]$2$" | head -n 1; }

for set in CapInh CapPrm CapEff CapBnd CapAmb; do
  is privileges "$set of every process" "$(others $set 0000000000000000)" ''
done
is privileges 'NoNewPrivs of every process' "$(others NoNewPrivs 1)" ''
fails privileges 'change the root folder' chroot / true

is system-calls 'mode of the filter of every process' "$(others Seccomp 2)" ''
fails system-calls 'make a user namespace' unshare --user true
fails system-calls 'make a mount namespace' unshare --user --map-root-user --mount true
mkdir /tmp/mount
fails system-calls 'mount a file system' mount -t tmpfs none /tmp/mount

if [ "$size" != 0 ]; then # Otherwise bubblewrap can't set the sizes.
  for path in /tmp /dev/shm; do
    is scratch "size of $path" "$(($(stat -f -c '%b * %S' $path)))" "$size"
  done
fi

cat /proc/[0-9]*/environ 2> /dev/null | tr '\0' '\n' | sed 's/^/variable /'
echo end
