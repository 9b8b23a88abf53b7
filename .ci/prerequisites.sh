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

# install_recent COMMAND[=PACKAGE]: installs a package of conda-forge into ./artifacts, or Debian's older one if micromamba is missing.
install_recent() {
  local folder="$PWD/artifacts/${1#*=}"
  PATH="$PATH:$folder/bin"
  if ! command -v "${1%=*}" >/dev/null && command -v micromamba >/dev/null; then
    micromamba create --yes --quiet --prefix "$folder" --channel conda-forge "${1#*=}"
  fi
  install_missing "$1"
}

# fetch_history COMMIT: completes a shallow clone that lacks the commit.
fetch_history() {
  git cat-file -e "$1^{commit}" 2>/dev/null || git fetch --quiet --unshallow
}

# unpack_debian_13 FOLDER PACKAGE…: extracts these packages of Debian 13 into the folder, without their dependencies.
unpack_debian_13() {
  local package mirror keyring=/usr/share/keyrings/debian-archive-keyring.gpg
  local apt=(apt-get -qq -o "Dir::Etc::SourceList=$1/sources.list" -o Dir::Etc::SourceParts=- -o "Dir::State::Lists=$1/lists" -o "Dir::Cache=$1")
  install_missing "$keyring=debian-archive-keyring"
  mkdir -p "$1/lists/partial"
  mirror="$(apt-get indextargets 'Label: Debian' | awk '$1 == "Repo-URI:" && !found++ { print $2 }')"
  [ -n "$mirror" ] || { echo "apt knows no mirror of Debian. Run 'apt-get update', or install ${*:2}." >&2; return 1; }
  echo "deb [signed-by=$keyring] $mirror trixie main" >"$1/sources.list"
  (cd "$1" && "${apt[@]}" update && "${apt[@]}" download "${@:2}") || return 1
  for package in "$1"/*.deb; do dpkg --extract "$package" "$1"; done
}

# unpack_monitoring FOLDER: puts Prometheus and the collector vmagent on the path. They come from Debian 13, as older ones don't accept OTLP.
unpack_monitoring() {
  export PATH="$1/usr/bin:$PATH"
  if command -v prometheus >/dev/null && [[ "$(vmagent -help 2>&1)" == *usePrometheusNaming* ]]; then return 0; fi
  unpack_debian_13 "$1" prometheus victoria-metrics
}
