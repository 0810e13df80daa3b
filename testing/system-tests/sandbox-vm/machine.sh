# shellcheck shell=bash disable=SC2154
# The virtual machine of `campaign`, `limits` and `service`: Debian 12, which at each boot runs the script `guest` of
# its second disk. Needs the variables `here`, `folder`, `processors` and `most_seconds`. Sets `scratch`,
# and `emulated` where KVM does not work.

fail() {
  echo "sandbox-vm: $*" >&2
  exit 1
}

[[ $EUID -eq 0 ]] || fail "not root: debootstrap makes a system's files: run this as root"
for tool in qemu-system-x86_64 debootstrap mke2fs; do
  command -v "$tool" > /dev/null ||
    fail "$tool: not found: apt install qemu-system-x86 debootstrap e2fsprogs"
done

mkdir -p "$folder"
folder=$(cd "$folder" && pwd -P)
scratch=$(mktemp -d "$folder/tmp.XXXXXX")
trap 'rm -rf "$scratch"' EXIT

# The system: made once, until the list of its packages changes.
packages=linux-image-amd64,systemd,systemd-sysv,dbus,dbus-user-session,libpam-systemd
packages+=,login,passwd,procps,bubblewrap,fuse3,strace,python3,python3-httpx,python3-cloudpickle
made=$folder/$(echo "bookworm $packages" | cksum | cut -d ' ' -f 1)
if [[ ! -e $made/done ]]; then
  echo "Making a system of Debian's packages …" >&2
  rm -rf "$made"
  mkdir "$made"
  debootstrap --variant=minbase --include="$packages" bookworm "$scratch/system" \
    ${MILLRACE_DEBIAN_MIRROR:+"$MILLRACE_DEBIAN_MIRROR"} > "$folder/debootstrap.log" 2>&1 ||
    fail "debootstrap failed: see $folder/debootstrap.log"
  cp "$here/campaign.service" "$scratch/system/etc/systemd/system/"
  ln -s ../campaign.service "$scratch/system/etc/systemd/system/multi-user.target.wants/"
  cp "$scratch"/system/boot/vmlinuz-* "$made/kernel"
  cp "$scratch"/system/boot/initrd.img-* "$made/initrd"
  rm -rf "$scratch"/system/var/cache/apt "$scratch"/system/var/lib/apt/lists
  mke2fs -q -t ext4 -d "$scratch/system" "$made/system.img" 3G
  rm -rf "$scratch/system"
  touch "$made/done"
fi

# Some machines have a /dev/kvm that does not get a kernel to its first word.
accelerated() {
  [[ -w /dev/kvm ]] || return 1
  timeout 10 qemu-system-x86_64 -machine q35,accel=kvm -cpu host -m 512 -display none -monitor none \
    -nic none -kernel "$made/kernel" -append console=ttyS0 -serial "file:$scratch/said" \
    < /dev/null 2> /dev/null || true
  [[ -s $scratch/said ]]
}

if accelerated; then
  machine=(-machine "q35,accel=kvm" -cpu host)
else
  # shellcheck disable=SC2034
  emulated=yes
  machine=(-machine q35 -accel "tcg,thread=multi" -cpu max)
fi

# boot OPTION…: runs the machine with the folder `payload` of `scratch` until it switches itself off.
# The console gets no login prompt, which would hang up on those who write there.
boot() {
  chmod -R a+rX "$scratch/payload"
  local used_mib
  used_mib=$(du -sm "$scratch/payload" | cut -f1)
  mke2fs -q -t ext4 -d "$scratch/payload" "$scratch/payload.img" "$((used_mib * 5 / 4 + 200))M"
  echo "Booting …" >&2
  : > "$folder/results"
  timeout --foreground "$most_seconds" qemu-system-x86_64 "${machine[@]}" -smp "$processors" -m 2048 \
    -display none -monitor none -nic none "$@" \
    -kernel "$made/kernel" -initrd "$made/initrd" \
    -append "root=/dev/vda rw console=ttyS0 quiet systemd.mask=serial-getty@ttyS0.service" \
    -drive "file=$made/system.img,format=raw,if=virtio,snapshot=on" \
    -drive "file=$scratch/payload.img,format=raw,if=virtio,readonly=on" \
    -serial "file:$folder/console" -serial "file:$folder/results" < /dev/null ||
    fail "the machine did not end by itself: see $folder/console and $folder/results"
}
