# shellcheck shell=bash
# Runs the functions whose names begin with scene_. Each command in a scene must succeed.

says() { # PATTERN COMMAND...
  local printed
  printed=$("${@:2}" 2>&1) && grep -qE -e "$1" <<<"$printed"
}

never_says() { # PATTERN COMMAND...
  local printed
  printed=$("${@:2}" 2>&1) && ! grep -E -e "$1" <<<"$printed"
}

# Leaves the output in ~/refusal.
refuses() { # TEXT COMMAND...
  if "${@:2}" >~/refusal 2>&1; then
    echo "not refused: ${*:2}"
    return 1
  fi
  cat ~/refusal
  grep -qF -e "$1" ~/refusal
}

eventually() { # COMMAND...
  local limit=$((SECONDS + 90))
  until "$@" &>/dev/null; do
    [ $SECONDS -lt $limit ] || { "$@"; return; }
    sleep 0.5
  done
}

# SCENES is a pattern that chooses among them.
run_scenes() { # PREPARATION
  local scene name failed=0
  for scene in $(compgen -A function scene_ | grep -E "${SCENES:-.}"); do
    name=${scene#scene_}
    # In the background, because a condition would turn 'set -e' off. The trace must stay out of the outputs that are checked.
    (BASH_XTRACEFD=9; set -x; "$1" "${name//_/-}"; "$scene") >~/scene.log 2>&1 9>&1 &
    if wait $!; then
      echo "passed $name"
    else
      tail -n 25 ~/scene.log
      podman ps --all --quiet | xargs -r -n 1 podman logs --tail 10
      echo "FAILED $name"
      failed=1
    fi
    podman rm --all --force --time 0 --volumes >/dev/null
  done
  return $failed
}

enter_folder() { install -d -o nobody -g nogroup ~/"$1" && cd ~/"$1" || return; } # NAME

load_image() { podman tag "$(podman load --quiet <"$1" | sed 's/.* //')" "$2"; } # FILE NAME
