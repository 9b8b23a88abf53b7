# shellcheck shell=bash
# What this part shares with bench/causes: databases and builds.
# shellcheck source=.ci/lib.sh
source "$(dirname "${BASH_SOURCE[0]}")/../../../.ci/lib.sh"
install_missing jq curl
make_work
as_owner=()

# read_options "NAME…" ARGUMENT…: sets the variable NAME for each --NAME VALUE.
read_options() {
  local known=" $1 "
  shift
  while [ $# -gt 0 ]; do
    [[ "$1" == --* && "$known" == *" ${1#--} "* ]] || { echo "Unknown option $1. See the top of $0." >&2; exit 2; }
    declare -g "${1#--}=${2?"$1 needs a value."}"
    shift 2
  done
}

build() {
  dotnet build "$1" -c Release -v q -p:RunAnalyzers=false >&2 || return
  dotnet msbuild "$1" -p:Configuration=Release -getProperty:RunCommand | tr -d '\r'
}

# keep FOLDER NAME KINDS TEXT: with --record, stores the run that Orca wrote into a folder, and the patterns of its right answer.
keep() {
  [ -n "${record:-}" ] || return 0
  local name number=1
  mkdir -p "$record"
  while name="$2.$number"; [ -e "$record/$name.json.br" ]; do number=$((number + 1)); done
  mv "$1"/*.json.br "$record/$name.json.br" || return 0
  printf '%s\t%s\t%s\n' "$name" "$3" "$4" >>"$record/answers.tsv"
}

# Each of the following starts a database, and puts its connection string into $database.
# start_partner DEPOT: the depot's TDS server, and its partner on the port $partner.
start_partner() {
  local port
  read -r port partner <<<"$(free_ports 2)"
  database="Server=127.0.0.1,$port;User ID=depot;Password=hunter4;Encrypt=false"
  serve "$work/partner.log" "$partner" "$1" --tds "$port" --partner "$partner"
}

# shellcheck disable=SC2120 # Only some callers have options for the server.
start_mariadb() {
  local port
  install_missing mariadbd=mariadb-server-core
  port="$(free_ports 1)"
  database="Server=127.0.0.1;Port=$port;User ID=root;SslMode=None"
  mkdir "$work/mariadb"
  serve "$work/mariadb.log" "$port" mariadbd --no-defaults --user="$(id -un)" --datadir="$work/mariadb" \
    --socket="$work/mariadb/socket" --bind-address=127.0.0.1 --port="$port" --skip-grant-tables "$@"
}

# Transactions need a replica set.
# shellcheck disable=SC2120
start_mongodb() {
  local port
  install_conda mongod=mongodb
  port="$(free_ports 1)"
  database="mongodb://127.0.0.1:$port/?directConnection=true"
  mkdir "$work/mongodb"
  serve "$work/mongodb.log" "$port" mongod --dbpath "$work/mongodb" --bind_ip 127.0.0.1 --port "$port" --nounixsocket --replSet depot "$@"
  "${program:?}" --initiate "$database"
}

start_postgres() {
  local port
  install_missing '/usr/lib/postgresql/*/bin/initdb=postgresql'
  postgres="$(dirname "$(compgen -G '/usr/lib/postgresql/*/bin/initdb' | tail -1)")"
  mkdir "$work/database"
  at_exit stop_postgres

  # PostgreSQL refuses to run as root.
  if [ "$(id -u)" -eq 0 ]; then
    as_owner=(runuser -u postgres --)
    chmod 755 "$work"
    chown postgres "$work/database"
  fi
  port="$(free_ports 1)"
  # shellcheck disable=SC2034
  database="Host=127.0.0.1;Port=$port;Username=postgres;Database=postgres"
  (
    cd "$work" || exit
    "${as_owner[@]}" "$postgres/initdb" -D database -U postgres -A trust --no-sync
    "${as_owner[@]}" "$postgres/pg_ctl" -D database -l database/log \
      -o "-p $port -k $work/database -c fsync=off -c max_connections=400 ${postgres_options:-}" start
  ) >/dev/null
}

stop_postgres() { (cd "$work" && "${as_owner[@]}" "$postgres/pg_ctl" -D database -m immediate stop) &>/dev/null || true; }
