# shellcheck shell=bash
# Records which parts have passed with --long, so that '.ci/run --stale' can resume. No other command reads the record.
# Each line has a part, the hash of its inputs when it passed (or '-'), its seconds, and the commit of that pass.
passes="${root:?}/tests/long/passes.tsv"

# list_named LABEL SCRIPT…: prints the paths in their lines '# LABEL:', one on each line. They are pathspecs of git.
list_named() { sed -nE "s/^# ($1): //p" "${@:2}" | xargs --no-run-if-empty -n 1; }

# list_own PART: prints its folder, the code that it covers, and the tests and documents that it reads.
list_own() {
  echo "tests/long/$1"
  [ ! -e "$root/tests/long/$1/run" ] || list_named 'Covers|Reads' "$root/tests/long/$1/run"
}

# list_common: prints the code on which all parts depend, because none names it as covered.
list_common() {
  git -C "$root" ls-tree --name-only HEAD | grep -vxE 'tests|docs|bench|deploy|\.github|.*\.md|llms\.txt'
  list_named Covers "$root"/tests/long/*/run | sed 's/^/:!/'
}

# hash_inputs PART: prints nothing if an input isn't committed, because some parts test a clone of the last commit.
hash_inputs() {
  local list inputs changes hashes=''
  for list in list_own list_common; do
    mapfile -t inputs < <("$list" "$1")
    changes="$(git -C "$root" status --porcelain --untracked-files=all -- "${inputs[@]}")" || return
    [ -z "$changes" ] || return 0
    hashes+="$(hash_files "${inputs[@]}")" || return
  done
  sha256sum <<<"$hashes" | cut -c 1-16
}

# read_passes: prints the first whole line of each part. A merge can leave several, and its marks.
read_passes() { [ ! -e "$passes" ] || awk '{ sub(/\r$/, "") } $3 ~ /^[0-9]+$/ && !seen[$1]++' "$passes"; }

# recorded PART COLUMN
recorded() { read_passes | awk -v part="$1" -v column="$2" '$1 == part { print $column }'; }

# record_part PART HASH SECONDS [COMMIT]
record_part() (
  exec 8>>"$passes"
  flock 8
  others="$(read_passes | awk -v part="$1" '$1 != part')"
  printf '%s\n%s\t%s\t%s\t%s\n' "$others" "$1" "$2" "$3" "${4:--}" | grep . | LC_ALL=C sort >"$passes"
)

# run_and_record PART COMMAND…: a part loses its pass when it starts, so a failure or an interruption leaves it stale.
run_and_record() {
  local hash before began="$SECONDS"
  hash="$(hash_inputs "$1")" before="$(recorded "$1" 3)"
  record_part "$1" - "${before:-0}"
  "${@:2}" || return
  if [ -n "${ORCA_PACKAGES:-}${ORCA_SEED:-}${CHECKS:-}" ]; then
    echo "The pass of $1 isn't recorded, because ORCA_PACKAGES, ORCA_SEED, or CHECKS changes what it tests."
  elif [[ -z "$hash" || "$hash" != "$(hash_inputs "$1")" ]]; then
    echo "The pass of $1 isn't recorded, because its inputs weren't committed, or changed while it ran."
  else
    record_part "$1" "$hash" $((SECONDS - began)) "$(git -C "$root" rev-parse --short HEAD)"
  fi
}

# list_stale PART…: prints those that lack a pass on today's inputs, each with its last seconds. The shortest comes first.
list_stale() {
  local part hash seconds
  for part; do
    hash="$(hash_inputs "$part")" seconds="$(recorded "$part" 3)"
    [[ -n "$hash" && "$hash" = "$(recorded "$part" 2)" ]] || echo "$part ${seconds:-0}"
  done | sort --stable --key 2,2n
}

# run_stale MINUTES PART…: runs the stale parts that fit. Returns 1 if one failed, and 3 if others are still stale.
run_stale() {
  local deadline=$((SECONDS + 60 * $1)) stale line part seconds left code failed=()
  mapfile -t stale < <(list_stale "${@:2}")
  for line in "${stale[@]}"; do
    read -r part seconds <<<"$line"
    left=$((deadline - SECONDS)) code=0
    [ "$seconds" -lt "$left" ] || continue
    [ -n "$(hash_inputs "$part")" ] || { echo "$part doesn't run, because its inputs aren't committed."; continue; }
    ORCA_RESULTS="${results:?}/$part" run_within "$left" "$root/.ci/run" --long "$part" || code=$?
    case "$code" in
      0) ;;
      124) echo "The time ended during $part."; record_part "$part" - "$left" ;;
      *) failed+=("$part") ;;
    esac
  done

  [ ${#failed[@]} -eq 0 ] || echo "These parts failed: ${failed[*]}"
  mapfile -t stale < <(list_stale "${@:2}")
  for part in "${@:2}"; do [[ " ${stale[*]}" == *" $part "* ]] || echo "$part passed at $(recorded "$part" 4)."; done
  [ ${#stale[@]} -gt 0 ] || { echo "No part is stale."; return; }
  echo "These parts are stale:"
  printf '%s\n' "${stale[@]}" | awk '{ print "  " $1 ($2 ? " (" int(($2 + 59) / 60) " min)" : "") }'
  [ ${#failed[@]} -eq 0 ] || return 1
  return 3
}

# run_within SECONDS COMMAND…: 'timeout' stops the command with its children. They are in a separate group, which Ctrl-C doesn't reach.
run_within() {
  local code=0 group
  timeout "$1" env --default-signal=INT,QUIT "${@:2}" &
  group=$!
  trap 'end_group "$group"; exit 130' HUP INT TERM
  wait "$group" || code=$?
  if [ "$code" -eq 124 ]; then await_group "$group"; else end_group "$group"; fi
  trap - HUP INT TERM
  return "$code"
}

end_group() { if kill -TERM -- "-$1" 2>/dev/null; then await_group "$1"; fi; }

# await_group ID: gives its processes a minute to clean up, and then kills them.
await_group() {
  local deadline=$((SECONDS + 60))
  while [ "$SECONDS" -lt "$deadline" ] && kill -0 -- "-$1" 2>/dev/null; do sleep 0.2; done
  kill -KILL -- "-$1" 2>/dev/null || :
}
