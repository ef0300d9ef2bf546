# shellcheck shell=sh
# What the scripts 'install' share.

umask 022 # sudo keeps a stricter one, and the services must enter the new folders

fail() {
  echo "install: $1" >&2
  exit 1
}

warn() { echo "install: warning: $1" >&2; }

# The file 'written' has the checksum of each version that this set-up has ever written. Any other was changed by hand, or is newer.
refuse_changed() { # HOME FILE...
  home=$1
  shift
  for file in "$@"; do
    [ -e "$file" ] || continue
    sum=$(grep -vx ETCD_INITIAL_CLUSTER_STATE=existing "$file" | sha256sum) # version 0.6 adds that line on a replaced machine
    grep -qx "${sum%% *}" written ||
      fail "$file was changed on this machine, or is from a newer copy of holdfast-setup. Nothing was changed.
  Take what you need of it into $home, and repeat this with --overwrite."
  done
}

refuse_own_instance() {
  if [ ! -e /etc/systemd/system/holdfast.service.d/setup.conf ] && systemctl --quiet is-active holdfast &&
    dpkg --verify holdfast 2>/dev/null | grep -q holdfast.yaml; then
    fail "an instance with your own settings runs here. Move its sessions, and stop it first. Nothing was changed."
  fi
}

# Repeats a command for half a minute, until it succeeds.
await() { # COMMAND...
  for _ in $(seq 30); do
    ! "$@" >/dev/null 2>&1 || return 0
    sleep 1
  done
  return 1
}
