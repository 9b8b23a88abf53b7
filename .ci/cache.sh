# shellcheck shell=bash
# What the long parts build once and share. Each folder is named after a hash of its inputs, so a stale one is never used.
# ORCA_CI_CACHE names the cache, which you can delete at any time. The usual parts of .ci/run don't use it.
ci_cache="${ORCA_CI_CACHE:-${XDG_CACHE_HOME:-$HOME/.cache}/orca-ci}"

# hash_files PATH…: prints a hash of the SDKs' versions and of these files of the repository, committed or not.
hash_files() (
  set -euo pipefail
  cd "${root:?}"
  index="$(mktemp)"
  trap 'rm -f "$index"' EXIT
  cp --preserve=timestamps "$(git rev-parse --git-path index)" "$index"
  export GIT_INDEX_FILE="$index"
  git add --all || exit
  listing="$(dotnet --list-sdks | cut -d ' ' -f 1 && git -c core.quotePath=true ls-files --stage -- "$@")" || exit
  sha256sum <<<"$listing" | cut -c 1-16
)

# cached NAME KEY COMMAND…: prints the folder that the command has filled for this key. The command gets an empty folder as its last
# argument, and its output goes to stderr. A new key replaces the folders of the earlier ones.
# 'set -e' doesn't apply to the command, so a function must chain its steps with &&.
cached() (
  unset keep_going
  folder="$ci_cache/$1/${2:?}"
  mkdir -p "$ci_cache"
  exec 8>"$ci_cache/$1.lock"
  flock 8
  if [ ! -e "$folder.complete" ]; then
    rm -rf "${ci_cache:?}/$1" && mkdir -p "$folder" && "${@:3}" "$folder" >&2 8>&- && touch "$folder.complete" || exit
  fi
  echo "$folder"
)

# orca_packages: prints a folder with the packages that the README's command makes from this working tree, or the one in ORCA_PACKAGES.
orca_packages() {
  local inputs=(src templates samples/Orca.Samples.EchoTest samples/Directory.Build.props 'Directory.*' Orca.sln LICENSE)
  if [ -n "${ORCA_PACKAGES:-}" ]; then realpath "$ORCA_PACKAGES"; else cached packages "$(hash_files "${inputs[@]}")" pack_solution; fi
}
pack_solution() { (cd "$root" && dotnet pack Orca.sln --verbosity quiet -p:RunAnalyzers=false --output "$1"); }

# cached_app FOLDER [INPUT…]: prints a folder with that project of the repository, published. The inputs are its files in other folders.
cached_app() {
  local inputs=("$@" 'Directory.*' {samples,tests}/Directory.Build.props .ci/cache.sh)
  cached "${1//\//-}" "$(hash_files "${inputs[@]}")" publish_app dotnet "$root/$1" --output
}

# publish_app DOTNET PROJECT OPTION…: leaves the builds in the working tree as they are. The machine's NuGet cache keeps the downloads.
publish_app() {
  env -u NUGET_PACKAGES "$1" publish "${@:2}" --artifacts-path "$(mktemp -d "${work:?}/build.XXXXXX")" --verbosity quiet \
    -p:RunAnalyzers=false -p:CompressionEnabled=false
}
