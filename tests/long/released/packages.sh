# shellcheck shell=bash
# The packages of released versions, for the parts that run one.

# release_packages COMMIT CONFIGURATION: prints a folder with the packages of that commit.
release_packages() {
  local commit
  fetch_history "$1" || return
  commit="$(git -C "${root:?}" rev-parse --verify "$1^{commit}")" || return
  cached "release-${commit:0:8}-$2" "$(dotnet --version)" pack_release "$commit" "$2"
}

# pack_release COMMIT CONFIGURATION FOLDER
pack_release() (
  clone="$(mktemp -d "${TMPDIR:-/tmp}/orca-release.XXXXXX")" || exit
  trap 'rm -rf "$clone"' EXIT
  git -C "$root" archive "$1" | tar -x -C "$clone" &&
    dotnet pack "$clone/Orca.sln" --configuration "$2" --output "$3" --verbosity quiet -p:RunAnalyzers=false
)
