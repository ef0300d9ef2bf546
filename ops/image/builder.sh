# shellcheck shell=bash
# Builds images with Buildah, and without a registry. Source it in the root of the clone.
# Layers stay in the folder HOLDFAST_IMAGE_CACHE. Delete it to get Debian's updates.
cache=${HOLDFAST_IMAGE_CACHE:-$PWD/artifacts/images}

# With mounts of its own, because Buildah leaves one behind.
builder() { unshare --mount buildah --root "$cache/layers" --runroot "$cache/run" --storage-driver "${STORAGE_DRIVER:-overlay}" "$@"; }
build_image() { builder build --isolation chroot --pull=never --format docker "$@"; }

import_image() { # NAME ARCHITECTURE TAR|FOLDER PATH
  local container
  container=$(builder from scratch)
  builder add --quiet "$container" "$3" "$4"
  builder config --arch "$2" --env PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin "$container"
  builder commit --quiet --rm --format docker "$container" "$1"
}

# Makes localhost/debian:ARCHITECTURE, which has Debian's essential packages and apt, without manuals and translations.
make_debian() { # ARCHITECTURE
  if builder inspect "localhost/debian:$1" &>/dev/null; then
    return
  fi
  # shellcheck disable=SC2016 # mmdebstrap gives the hook its folder
  mmdebstrap --mode root --variant apt --architecture "$1" --skip check/qemu \
    --dpkgopt='path-exclude=/usr/share/'{man,info,locale,doc}'/*' --dpkgopt='path-include=/usr/share/doc/*/copyright' \
    --customize-hook 'truncate --size 0 "$1/etc/hostname" "$1/etc/resolv.conf"' bookworm - |
    mmtarfilter --path-exclude '/dev/*' >"$cache/debian.tar" # a user namespace cannot create devices
  import_image "localhost/debian:$1" "$1" "$cache/debian.tar" /
  rm "$cache/debian.tar"
}

save_image() { rm -f "$2" && builder push --quiet "$1" "docker-archive:$2:$1"; } # NAME FILE
