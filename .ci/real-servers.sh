# shellcheck shell=bash
# For the scripts that use Orca's packages in an empty folder, against real servers. They set $root and $reports first.
# ORCA_PACKAGES names a folder with packages to use. Without it, this repository is packed.
# shellcheck source=.ci/prerequisites.sh
source "${root:?}/.ci/prerequisites.sh"
work="$(mktemp -d "${TMPDIR:-/tmp}/orca-${0##*/}.XXXXXX")"
started=() name='' status=0
export DOTNET_NOLOGO=1 DOTNET_CLI_TELEMETRY_OPTOUT=1 MSBUILDDISABLENODEREUSE=1 NO_COLOR=1 PATH="$work/tools:$PATH"
exec </dev/null

clean_up() { kill "${started[@]}" 2>/dev/null || :; wait; rm -rf "$work"; }
trap clean_up EXIT

install_missing nginx redis-server jq curl /usr/lib/python3/dist-packages/django=python3-django
mkdir -p "${reports:?}" "$work"/{feed,test}
[ -z "${ORCA_PACKAGES:-}" ] || cp "$ORCA_PACKAGES"/Orca.*.nupkg "$work/feed"
cd "$work" || exit

# install_orca PROGRAM: installs the tool, and builds a copy of PROGRAM as test/load.cs.
install_orca() {
  local project version
  if [ -z "${ORCA_PACKAGES:-}" ]; then
    {
      echo '<Solution>'
      for project in Orca.{Abstractions,Runtime,Hosting,Dashboard,Diagnostics,Pages,Sdk,SignalR,Tool}; do
        echo "<Project Path=\"$root/src/$project/$project.csproj\" />"
      done
      echo '</Solution>'
    } >packages.slnx
    dotnet pack packages.slnx --configuration Debug --output "$work/feed" -p:RunAnalyzers=false --verbosity quiet
  fi
  version="$(basename feed/Orca.Sdk.*.nupkg .nupkg | cut -d . -f 3-)"

  # NuGet caches by version, so it gets a cache that ends with the script.
  export NUGET_PACKAGES="$work/nuget"
  echo '<configuration><packageSources><add key="orca" value="feed" /></packageSources></configuration>' >nuget.config
  dotnet tool install Orca.Tool --version "$version" --tool-path tools >/dev/null
  sed -E "/^#:(sdk|package) Orca\./s/@.*/@$version/" "$1" >test/load.cs
  dotnet build test/load.cs --verbosity quiet
}

# free_ports COUNT: prints that many, on one line.
free_ports() {
  /usr/bin/python3 -c "import socket
print(*(taken.getsockname()[1] for taken in [socket.create_server(('127.0.0.1', 0)) for _ in range($1)]))"
}

# serve LOG PORT COMMAND…: starts a server, and waits until it listens.
serve() {
  "${@:3}" >>"$1" 2>&1 & started+=($!)
  for _ in $(seq 300); do (: <>"/dev/tcp/127.0.0.1/$2") 2>/dev/null && return; sleep 0.2; done
  echo "$3 didn't start:"; cat "$1"; exit 1
}

# start_swarm: starts Redis and two drones.
start_swarm() {
  local drone
  redis="$(free_ports 1)"
  serve redis.log "$redis" redis-server --port "$redis" --bind 127.0.0.1 --save ""
  for drone in one two; do
    orca drone --redis "127.0.0.1:$redis" --name "$drone" --allow load --cache "$work/cache" >"$reports/drone-$drone.log" 2>&1 &
    started+=($!)
  done
}

# lead here|swarm ARGUMENT…: runs load.cs in its own process, or on $quorum drones. Default: two.
lead() {
  case "$1" in
    here) dotnet run load.cs "${@:2}" ;;
    swarm) orca run load.cs --redis "127.0.0.1:$redis" --quorum "${quorum:-2}" --push "$work/feed" "${@:2}" ;;
  esac
}

# begin NAME: empties the folder of the run that follows. record EXIT-CODE COMMAND…: runs it, and checks its exit code.
begin() { name="$1"; rm -rf "${reports:?}/$name" && mkdir -p "$reports/$name"; }
record() {
  code=0
  "${@:2}" --out "$reports/$name" >"$reports/$name/output.txt" 2>&1 || code=$?
  [ "$code" -eq "$1" ] || fail "exit code $code, not $1"
}

# report JQ-ARGUMENT…: reads the report of the last run.
report() { jq -r "$@" "$reports/$name"/*/report.json; }
fail() { echo "FAILED: $name: $1. See $reports/$name/output.txt"; status=1; }
finish() { exit "$status"; }
