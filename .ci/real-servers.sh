# shellcheck shell=bash
# For the parts that use Orca's packages in an empty folder, against real servers. They continue after a failed check.
# Each run's report and output stay in $reports. Default: artifacts/PART
# shellcheck source=.ci/lib.sh
source "$(dirname "${BASH_SOURCE[0]}")/lib.sh"
make_work
reports="$(realpath -m "${reports:-$root/artifacts/${here##*/}}")" name='' keep_going=yes
export NO_COLOR=1

install_missing nginx redis-server jq curl /usr/lib/python3/dist-packages/django=python3-django
mkdir -p "$reports" "$work/test"
cd "$work" || exit

# install_orca PROGRAM: installs the tool, and builds a copy of PROGRAM as test/load.cs.
install_orca() {
  use_packages
  add_feeds feed
  install_tool
  sed -E "/^#:(sdk|package) Orca\./s/@.*/@${version:?}/" "$1" >test/load.cs
  dotnet build test/load.cs --verbosity quiet
}

# start_etcd: sets its port $etcd.
start_etcd() {
  local peer
  install_recent etcd etcd=etcd-server
  read -r etcd peer <<<"$(free_ports 2)"
  serve etcd.log "$etcd" etcd --{listen,advertise}-client-urls="http://127.0.0.1:$etcd" \
    --{listen,initial-advertise}-peer-urls="http://127.0.0.1:$peer" --initial-cluster "default=http://127.0.0.1:$peer"
}

# start_swarm: starts Redis and two drones.
start_swarm() {
  local drone
  redis="$(free_ports 1)"
  start_redis "$redis"
  for drone in one two; do start_drone "$drone"; done
}
start_drone() { orca drone --redis "127.0.0.1:$redis" --name "$1" --allow load --cache "$work/cache" >"$reports/drone-$1.log" 2>&1 & }

# lead here|swarm ARGUMENT…: runs load.cs in its own process, or on $quorum drones. Default: two.
lead() {
  case "$1" in
    here) dotnet run load.cs "${@:2}" ;;
    swarm) orca run load.cs --redis "127.0.0.1:$redis" --quorum "${quorum:-2}" --push "$work/feed" "${@:2}" ;;
  esac
}
