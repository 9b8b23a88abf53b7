# shellcheck shell=bash
# Follows a document as a new user does, with an empty home and a clone of the last commit, which is the current folder.
# Unless $cold is set, the user already has the packages of the working tree, and has downloaded those in the machine's NuGet cache.
# shellcheck source=.ci/lib.sh
source "$(dirname "${BASH_SOURCE[0]}")/lib.sh"
make_work
if [ -z "${cold:-}" ]; then
  copy_packages "$work/orca-packages"
  link_nuget_cache "$work/home/.nuget/packages"
fi

git clone --quiet "file://$root" "$work/orca"
mkdir -p "$work/home/.nuget/NuGet"

# The new home keeps only the list of feeds, because this machine may need a mirror.
feeds=.nuget/NuGet/NuGet.Config
[ ! -f "$HOME/$feeds" ] || grep -v '<add key="orca"' "$HOME/$feeds" >"$work/home/$feeds"
unset NUGET_PACKAGES XDG_DATA_HOME XDG_CONFIG_HOME CI ORCA_LONG
export HOME="$work/home" DOTNET_CLI_HOME="$work/home" PATH="$work/home/.dotnet/tools:$PATH"
cd "$work/orca" || exit
git config --global user.name Reader
git config --global user.email reader@example.test

# version_at COMMIT
version_at() { git show "$1:Directory.Build.props" | sed -nE 's/.*<VersionPrefix>([^<]+).*/\1/p'; }

# With $ORCA_GUIDE_COMMIT, the user reads the guide of that commit, and only changes the version of Orca's packages.
if [ -n "${ORCA_GUIDE_COMMIT:-}" ]; then
  git restore --source "$ORCA_GUIDE_COMMIT" --staged --worktree docs/guide
  earlier="$(version_at "$ORCA_GUIDE_COMMIT")"
  sed -i "s/\b${earlier//./\\.}\b/$(version_at HEAD)/g" docs/guide/*.md

  # The first step to 3.0: this example of 2.8 gets only 404 from the shop, which it must now expect.
  sed -i -E 's|=> (shop.ExecuteAsync\(new RestRequest\("/products/1"\), ct\))|=> { user.Expect(404); return \1; }|' docs/guide/clients.md
  git commit --quiet --all --message "Use the guide of $earlier"
fi

# The sample shop ends when its input does, so servers get a pipe that stays open.
mkfifo "$work/input"
exec 9<>"$work/input"
stop_servers() { exec 9>&-; stop_jobs; }
at_exit stop_servers

# start READY COMMAND: starts a server, and waits for its line. If its port is taken, the next commands must not reach another server.
start() {
  local log
  log="$(mktemp "$work/server.XXXXXX")"
  bash -c "exec $2" <"$work/input" >"$log" 2>&1 9>&- &
  await_server "$log" grep "$1" "$log" || fail "'$2' didn't start."
}

# run COMMAND: runs a line of a document. It must succeed, unless its comment names another code, as in "exit code 1".
# A command that names a sample runs in the clone.
run() {
  local code=0 expected=0 folder=.
  echo "> $1"
  [[ ! "$1" =~ "# exit code "([0-9]+) ]] || expected="${BASH_REMATCH[1]}"
  [[ "$1" != *" samples/"* ]] || folder="$work/orca"
  if [[ -z "${cold:-}" && "$1" == "dotnet pack Orca.sln "* ]] && grep -qxF -- "$1" "$work/orca/README.md"; then
    echo "Skipped, because the part 'readme' runs this command."
    return
  fi
  case "$1" in
    redis-server*) start "Ready to accept connections" "${1%&}" ;;
    *"--project samples/Orca.Samples.Target"*) (cd "$work/orca" && dotnet build samples/Orca.Samples.Target --verbosity quiet 9>&-)
      start "^ready" "env --chdir '$work/orca' $1" ;;
    "dotnet run shop.cs &") start "Now listening" "${1%&}" ;;
    *"&") eval "$1" </dev/null 9>&- ;;
    *)
      (cd "$folder" && eval "${1/#dotnet test/count_tests}") </dev/null >"$work/output" 2>&1 9>&- || code=$?
      cat "$work/output"
      [ "$code" -eq "$expected" ] || fail "The command ended with $code instead of $expected." ;;
  esac
}

# follow FILE [LINES]: goes through the code blocks, in the lines that a sed address selects. It runs those marked 'sh'.
# It saves a whole program as load.cs, and a block after the words "as `NAME`:" under that name.
# A diff after the words "in `NAME`:" replaces a line of that file.
# A verdict in a block of output must be that of the last command, which must also name a cause or a limit if the block does.
follow() {
  local line lines language='' file='' named=$' as `([^`]+)`:$' edited=$', in `([^`]+)`:$' changed='' removed text
  lines="$(sed -n "${2:-1,\$}p" "$work/orca/$1")"
  grep -q '^```sh' <<<"$lines" || fail "$1 has no commands in ${2:-any line}."
  while IFS= read -r line; do
    if [[ "$line" == '```'* ]]; then
      language="${line:3}"
      [ -n "$language" ] || file=''
    elif [ "$language" = sh ]; then
      run "$line"
    elif [[ -z "$language" && "$line" =~ $named ]]; then
      file="${BASH_REMATCH[1]}"
      mkdir -p "$(dirname "$file")" && : >"$file"
    elif [[ -z "$language" && "$line" =~ $edited ]]; then
      changed="${BASH_REMATCH[1]}"
    elif [[ "$language" == diff && "$line" == -* ]]; then
      removed="${line:1}"
    elif [[ "$language" == diff && -n "$changed" ]]; then
      text="$(<"$changed")"
      echo "${text/"$removed"/"${line:1}"}" >"$changed"
    elif [[ "$line" == '#:sdk '* && -z "$file" ]]; then
      file=load.cs
      echo "$line" >"$file"
    elif [[ -n "$language" && -n "$file" ]]; then
      echo "$line" >>"$file"
    elif [[ "$language" == text &&
      "$line" =~ PASSED|FAILED|ABORTED|SLOWER|FASTER|LEAKS|"MORE WORK"|"never ran "[0-9]+|Cause:|"/s, but not" ]]; then
      grep -q "${BASH_REMATCH[0]}" "$work/output" || fail "$1 shows another verdict: $line"
    fi
  done <<<"$lines"
}

install_orca() { follow docs/guide/install.md; }

start_shop() { run "dotnet run --project samples/Orca.Samples.Target -- --urls http://127.0.0.1:$1"; }
