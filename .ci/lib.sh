# shellcheck shell=bash
# What all scripts of CI share. $root is the repository, and $here is the folder of the script.
# shellcheck disable=SC2034 # The scripts read the variables.
root="$(cd "$(dirname "${BASH_SOURCE[0]}")/.." && pwd)" here="$(cd "$(dirname "$0")" && pwd)" exit_steps=()
export DOTNET_NOLOGO=1 DOTNET_CLI_TELEMETRY_OPTOUT=1 MSBUILDDISABLENODEREUSE=1

# shellcheck source=.ci/cache.sh
source "$root/.ci/cache.sh"
# shellcheck source=.ci/results.sh
source "$root/.ci/results.sh"
# shellcheck source=.ci/cases.sh
source "$root/.ci/cases.sh"

# --- Start and end

# make_work: makes the temporary folder $work. The script's end stops its jobs, and removes it unless $keep_work is 'always' or 'failed'.
make_work() {
  work="$(mktemp -d "${TMPDIR:-/tmp}/orca-${here##*/}.XXXXXX")"
  failures="$work/failures"
  trap clean_up EXIT
  exec </dev/null
}

# at_exit FUNCTION: calls it with the exit code, before the jobs are stopped.
at_exit() { exit_steps+=("$1"); }

clean_up() {
  local code=$? step
  [ ! -s "$failures" ] || { code=1; echo "Failed checks: $(grep -c ^FAILED: "$failures")" >&2; }
  for step in "${exit_steps[@]}"; do "$step" "$code" || code=1; done
  stop_jobs
  [ "$code" -eq 0 ] || keep_reports
  if [[ "${keep_work:-} $code" =~ always|failed\ [1-9] ]]; then echo "The files are in $work."; else rm -rf "$work"; fi
  [ "$code" -eq 0 ] || exit "$code"
}

# keep_reports: packs the logs and reports into the results, which the workflows upload.
keep_reports() {
  mkdir -p "$results"
  find "$work" ${reports:+"$reports"} -xdev -type f -size -20M -regextype posix-extended \
    -regex '.*(\.log|\.out|/output\.txt|/(report|comparison|capacity|leaks)\.(json|html))' -print0 2>/dev/null |
    tar --create --gzip --null --files-from - --file "$results/failed-${here##*/}.tar.gz" 2>/dev/null || :
}

stop_jobs() {
  local job
  for job in $(jobs -pr); do kill "$job" 2>/dev/null || :; done
  wait
}

# --- Checks

# fail MESSAGE: ends the script, unless $keep_going is set. The failure goes to a file, so it also counts in a subshell or a job.
fail() {
  echo "FAILED: $1${reports:+ ($reports/${name:-})}" | tee -a "${failures:-/dev/null}" >&2
  [ -n "${keep_going:-}" ] || exit 1
}

# skip REASON: for a check that can't run on this machine. With CI=true, it fails.
skip() { if [ "${CI:-}" = true ]; then fail "$1"; else echo "Skipped: $1"; fi; }

# expect WHAT VALUE EXPECTED
expect() { [ "$2" = "$3" ] || fail "$1: '$2', not '$3'"; }

# matches WHAT TEXT PATTERN…
matches() {
  local pattern
  for pattern in "${@:3}"; do [[ "$2" =~ $pattern ]] || fail "$1 doesn't match \"$pattern\": $2"; done
}

# forbid MESSAGE GREP-ARGUMENT…: fails if grep finds something, or can't search.
forbid() { grep "${@:2}" || [ $? -ne 1 ] || return 0; fail "$1"; }

# edit FILE SED-SCRIPT: fails if that changes nothing.
edit() {
  local before
  before="$(cat "$1")"
  sed -i -E "$2" "$1"
  [ "$(cat "$1")" != "$before" ] || fail "'$2' changes nothing in $1"
}

# quietly COMMAND…: shows its output only if it fails.
quietly() { "$@" >"$work/step.log" 2>&1 || { cat "$work/step.log"; return 1; }; }

# await WHAT COMMAND…: repeats the command every $interval seconds until it succeeds. After five minutes, the script ends.
await() {
  local deadline=$((SECONDS + 300)) output="$work/await-$BASHPID.log"
  until "${@:2}" &>"$output"; do
    [ "$SECONDS" -lt "$deadline" ] || { fail "waited in vain for $1. $(cat "$output")"; exit 1; }
    sleep "${interval:-0.1}"
  done
}

# --- Runs, each with a folder $reports/$name

# begin NAME: empties the folder of the run that follows. record EXIT-CODE COMMAND…: runs it, and checks its exit code.
begin() { name="$1"; rm -rf "${reports:?}/$name" && mkdir -p "$reports/$name"; }
record() {
  code=0
  "${@:2}" --out "$reports/$name" >"$reports/$name/output.txt" 2>&1 || code=$?
  expect "the exit code" "$code" "$1"
}

# report JQ-ARGUMENT…: reads the report of the last run.
report() { jq -r "$@" "$reports/$name"/*/report.json || { fail "the report has no answer to ${*: -1}"; return 1; }; }

# has FILTER VALUE: what the report must have. shows PATTERN: what the console must have, however its lines are broken.
has() { expect "$1" "$(report "$1")" "$2"; }
shows() { tr -s '\n ' ' ' <"$reports/$name/output.txt" | grep -E -- "$1" >/dev/null || fail "the console doesn't show \"$1\""; }

# begins PATTERN…: the first sentence must match each. The groups of the last are then in BASH_REMATCH.
begins() { matches "the first sentence" "$(report .sentence.text)" "$@"; }

# --- Servers

# free_ports COUNT: prints that many, on one line. They are below those that outgoing connections get.
free_ports() {
  shuf --input-range 20000-31999 --head-count $(($1 + 10)) | while read -r port; do
    grep -qs "$(printf ':%04X ' "$port")" /proc/net/tcp{,6} || echo "$port"
  done | sed -n "1,$1p" | xargs
}

# await_server LOG COMMAND…: waits until the command succeeds. If the newest job ends first, this shows the log and returns 1.
await_server() {
  local deadline=$((SECONDS + 300))
  until "${@:2}" &>/dev/null; do
    { [ "$SECONDS" -lt "$deadline" ] && kill -0 $! 2>/dev/null; } || { echo "A server didn't start: $(cat "$1")" >&2; return 1; }
    sleep 0.2
  done
}

# serve LOG PORT COMMAND…: starts a server, and waits until it listens.
serve() { "${@:3}" >>"$1" 2>&1 & await_server "$1" is_open "$2"; }
is_open() { (: <>"/dev/tcp/127.0.0.1/$1"); }

# launch LOG TEXT COMMAND…: starts a server, and waits until it prints the text. Its input stays open, because the sample shop ends with it.
launch() {
  [ -p "$work/input" ] || mkfifo "$work/input"
  : >"$1"
  "${@:3}" >>"$1" 2>&1 <>"$work/input" &
  await_server "$1" grep -iF -- "$2" "$1"
}

# start_redis PORT [OPTION…]
start_redis() { serve "$work/redis.log" "$1" redis-server --port "$1" --bind 127.0.0.1 --save "" "${@:2}"; }

# redis_bytes PORT: prints the bytes that Redis has received and sent, without a line break.
redis_bytes() { redis-cli -p "$1" info stats | awk -F : '/^total_net_(in|out)put_bytes/ { sum += $2 } END { printf "%.0f", sum }'; }

# start_nginx: answers each request with 200, and writes its method and URI to $work/access.log. Sets $target.
start_nginx() {
  local port
  port="$(free_ports 1)"
  target="http://127.0.0.1:$port"
  cat >"$work/nginx.conf" <<CONF
daemon off; master_process off; pid nginx.pid;
events { }
http {
  client_body_temp_path temp; proxy_temp_path temp; fastcgi_temp_path temp; uwsgi_temp_path temp; scgi_temp_path temp;
  log_format short '\$request_method \$request_uri';
  access_log access.log short;
  server { listen 127.0.0.1:$port; return 200; }
}
CONF
  serve "$work/nginx.log" "$port" nginx -p "$work" -c nginx.conf -e stderr
}

# start_relay ADDRESS: forwards connections to that address of this machine, and sets its own as $relay.
# A leader asks no watcher if it finds a .NET process at the target's port.
start_relay() {
  local port
  install_missing node=nodejs || return
  port="$(free_ports 1)" && relay="http://127.0.0.1:$port"
  serve "$work/relay.log" "$port" node -e "net.createServer({ noDelay: true }, client =>
    stream.pipeline(client, net.connect({ host: '127.0.0.1', port: new URL('$1').port, noDelay: true }), client, () => {}))
    .listen($port, '127.0.0.1')"
}

# start_target: starts the sample shop. Sets its addresses $target and $echo.
start_target() {
  local shop
  shop="$(cached_app samples/Orca.Samples.Target)" || return
  launch "$work/target.log" "ready http=" dotnet "$shop/Orca.Samples.Target.dll" --urls http://127.0.0.1:0 --echo-port 0 || return
  read -r target echo <<<"$(sed -nE 's/^ready http=(\S+) echo=(\S+)/\1 \2/p' "$work/target.log")"
}

# --- Orca's packages

# use_packages: copies Orca's packages to $work/feed, sets their $version, and gives NuGet a separate cache for them.
# Build projects of the working tree before you call it, because another cache makes them compile again.
use_packages() {
  copy_packages "$work/feed" && link_nuget_cache "$work/nuget" || return
  version="$(basename "$work"/feed/Orca.Sdk.*.nupkg .nupkg | cut -d . -f 3-)"
  export NUGET_PACKAGES="$work/nuget"
}

# copy_packages FOLDER
copy_packages() {
  local packages
  packages="$(orca_packages)" && mkdir -p "$1" && cp "$packages"/Orca.*.nupkg "$1"
}

# link_nuget_cache FOLDER: makes a cache with links to the machine's packages, except Orca's.
# NuGet caches by version, and every build of Orca has the same one.
link_nuget_cache() {
  local machine="${NUGET_PACKAGES:-$HOME/.nuget/packages}"
  mkdir -p "$1" "$machine" && find "$machine/" -mindepth 1 -maxdepth 1 ! -name 'orca.*' -exec ln -s --target-directory "$1" {} +
}

# add_feeds FOLDER…: makes these folders of $work feeds for all below it. The folder 'feed' hides a user's own feed 'orca'.
add_feeds() {
  local folder sources=''
  for folder; do sources+="<add key=\"${folder/#feed/orca}\" value=\"$folder\" />"; done
  echo "<configuration><packageSources>$sources</packageSources></configuration>" >"$work/nuget.config"
}

# install_tool: puts the tool of $version from $work/feed on the path.
install_tool() {
  export PATH="$work/tools:$PATH"
  quietly dotnet tool install Orca.Tool --version "$version" --tool-path "$work/tools" --source "$work/feed"
}

# --- What the scripts need, unless the machine has it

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

# install_conda COMMAND[=PACKAGE]: installs a package of conda-forge into artifacts.
install_conda() {
  local folder="$root/artifacts/${1#*=}"
  PATH="$PATH:$folder/bin"
  command -v "${1%=*}" >/dev/null || micromamba create --yes --quiet --prefix "$folder" --channel conda-forge "${1#*=}"
}

# install_recent COMMAND[=PACKAGE] [COMMAND=DEBIAN-PACKAGE]: the same, or Debian's older one if micromamba is missing.
install_recent() { if command -v micromamba >/dev/null; then install_conda "$1"; else install_missing "${2:-$1}"; fi; }

install_chromium() { command -v google-chrome >/dev/null || install_missing chromium; }

# install_npm FOLDER [PACKAGE…]
install_npm() { install_missing npm && npm install --prefix "$@" --ignore-scripts --no-audit --no-fund --loglevel error >/dev/null; }

# link_npm FOLDER PACKAGE…: installs the packages once, and makes FOLDER/node_modules a link to them.
link_npm() {
  local installed
  install_missing npm || return
  installed="$(cached "npm-${2%@*}" "$(sha256sum <<<"${*:2}" | cut -c 1-16)" install_npm_into "${@:2}")" || return
  ln -s "$installed/node_modules" "$1/node_modules"
}
install_npm_into() { install_npm "${@: -1}" "${@:1:$#-1}"; }

# fetch_history COMMIT: completes a shallow clone that lacks the commit.
fetch_history() {
  git -C "$root" cat-file -e "$1^{commit}" 2>/dev/null || git -C "$root" fetch --quiet --unshallow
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
