# shellcheck shell=bash
# The cases of a long part: which of them run, and how long each takes.

# list_named LABEL SCRIPT…: prints the words in their lines '# LABEL:', one on each line.
list_named() { sed -nE "s/^# ($1): //p" "${@:2}" | xargs --no-run-if-empty -n 1; }

# last_release: prints its tag or commit. 2.8 has no tag, and a release that is being made has its tag on HEAD.
last_release() { git -C "${root:?}" describe --tags --abbrev=0 --match 'v[0-9]*' --exclude '*-*' HEAD^ 2>/dev/null || echo 1dcf8f52; }

# choose_cases CASE…: sets $chosen to all of a part's cases, in their order.
# With ORCA_CASES=release, it keeps those of the script's line '# Release:', and one other, which the minor version chooses.
# The line '# Release: one' keeps only that other one.
choose_cases() {
  local each named others=() minor
  chosen=("$@")
  [ "${ORCA_CASES:-}" = release ] || return 0
  named=" $(list_named Release "${here:?}/run" | sed '/^one$/d' | xargs) "
  for each in $named; do
    [[ " $* " == *" $each "* ]] || { echo "The release case '$each' is none of: $*" >&2; exit 2; }
  done
  for each; do [[ "$named" == *" $each "* ]] || others+=("$each"); done
  minor="$(sed -nE 's/.*<VersionPrefix>[0-9]+\.([0-9]+).*/\1/p' "$root/Directory.Build.props")"
  [ ${#others[@]} -eq 0 ] || named+="${others[minor % ${#others[@]}]} "
  chosen=()
  for each; do [[ "$named" != *" $each "* ]] || chosen+=("$each"); done
  echo "The cases of this release: ${chosen[*]}"
}

# timed CASE COMMAND…: runs the command, and notes its seconds. Its variables have a prefix, because the command sees them.
timed() {
  local timed_from="$SECONDS" timed_code
  "${@:2}"
  timed_code=$?
  mkdir -p "${results:?}"
  printf '%s\t%s\t%s\n' "${here##*/}" "$1" $((SECONDS - timed_from)) >>"$results/cases.txt"
  return "$timed_code"
}
