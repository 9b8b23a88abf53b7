# shellcheck shell=bash
# Runs SecuredStoreTests against an Elasticsearch that checks privileges.

# add_user FOLDER NAME INDEXES: it has the password of 'admin', may delete in all of Orca's indexes, and may read these.
add_user() {
  local login
  login="$(grep ^admin: "$1/config/users")"
  echo "$2: { indices: [{ names: [$3], privileges: [read] }, { names: ['orca-*'], privileges: [delete] }] }" >>"$1/config/roles.yml"
  echo "$2:$2" >>"$1/config/users_roles"
  echo "$2:${login#admin:}" >>"$1/config/users"
}

test_privileges() {
  local folder port
  folder="$(mktemp -d)" port="$(free_ports 1)"
  : >artifacts/secured.log
  USERS=1 KEEP="$folder" "$ORCA_TEST_SERVERS/elasticsearch/start" "$port" >>artifacts/secured.log 2>&1 &
  await_server artifacts/secured.log grep "^ready" artifacts/secured.log
  add_user "$folder" reads_some "'orca-runs-*', 'orca-intervals-*'"
  add_user "$folder" reads_all "'orca-*'"
  interval=1 await "the new users" curl -fsS --user reads_all:orca-check "http://127.0.0.1:$port/orca-*/_count"
  ORCA_SECURED_ELASTICSEARCH="http://admin:orca-check@127.0.0.1:$port" count_tests --filter-class "*SecuredStoreTests" \
    --project tests/Orca.Integration.Tests/Orca.Integration.Tests.csproj || fail "the test of privileges"
  stop_jobs
  rm -rf "$folder"
}
