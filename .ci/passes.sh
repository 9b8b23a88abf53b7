# shellcheck shell=bash
# Records which parts have passed with --long, so that '.ci/run --stale' can resume. No other command reads the record.
# Each line has a part, the hash of its inputs when it passed (or '-'), and its seconds.
passes="${root:?}/tests/long/passes.tsv"

# list_inputs PART: prints the paths on which its result depends, one on each line.
# A usual part depends on all files. A long part names the tests and documents that it uses in its lines '# Reads:'.
list_inputs() {
  local script="$root/tests/long/$1/run"
  echo ':!tests/long/passes.tsv'
  [ -e "$script" ] || { echo .; return; }
  echo "tests/long/$1"
  sed -n 's/^# Reads: //p' "$script" | xargs --no-run-if-empty -n 1
  git -C "$root" ls-tree --name-only HEAD | grep -vxE 'tests|docs|bench|deploy|\.github|.*\.md|llms\.txt'
}

# hash_inputs PART: prints nothing if an input isn't committed, because some parts test a clone of the last commit.
hash_inputs() {
  local inputs changes
  mapfile -t inputs < <(list_inputs "$1")
  changes="$(git -C "$root" status --porcelain --untracked-files=all -- "${inputs[@]}")" || return
  [ -n "$changes" ] || hash_files "${inputs[@]}"
}

# read_passes: prints the first whole line of each part. A merge can leave several, and its marks.
read_passes() { [ ! -e "$passes" ] || awk '{ sub(/\r$/, "") } NF == 3 && $3 ~ /^[0-9]+$/ && !seen[$1]++' "$passes"; }

# recorded PART COLUMN
recorded() { read_passes | awk -v part="$1" -v column="$2" '$1 == part { print $column }'; }

# record_part PART HASH SECONDS
record_part() (
  exec 8>>"$passes"
  flock 8
  others="$(read_passes | awk -v part="$1" '$1 != part')"
  printf '%s\n%s\t%s\t%s\n' "$others" "$@" | grep . | LC_ALL=C sort >"$passes"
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
    record_part "$1" "$hash" $((SECONDS - began))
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
  [ ${#stale[@]} -gt 0 ] || { echo "Each part has passed on this source."; return; }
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
