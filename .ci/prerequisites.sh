# shellcheck shell=bash
# Gets what the scripts in this folder need, unless the machine has it.

# install_missing WHAT[=PACKAGE]…: installs Debian packages. WHAT is a command, or the pattern of a file's full path.
install_missing() {
  local need missing=() apt=(env DEBIAN_FRONTEND=noninteractive apt-get -qq)
  export PATH="$PATH:/usr/sbin"
  for need in "$@"; do
    case "$need" in
      /*) compgen -G "${need%=*}" ;;
      *) command -v "${need%=*}" ;;
    esac >/dev/null || missing+=("${need#*=}")
  done
  [ ${#missing[@]} -gt 0 ] || return 0
  command -v apt-get >/dev/null || { echo "Install these first: ${missing[*]}" >&2; return 1; }
  [ "$(id -u)" -eq 0 ] || apt=(sudo "${apt[@]}")
  { "${apt[@]}" install -y "${missing[@]}" || { "${apt[@]}" update && "${apt[@]}" install -y "${missing[@]}"; }; } >/dev/null </dev/null
}

# fetch_history COMMIT: completes a shallow clone that lacks the commit.
fetch_history() {
  git cat-file -e "$1^{commit}" 2>/dev/null || git fetch --quiet --unshallow
}
