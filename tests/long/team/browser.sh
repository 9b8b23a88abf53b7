# shellcheck shell=bash
# The cases in which a person uses the dashboard in Chromium: in a team on two replicas, and alone with a load.cs.
# shellcheck disable=SC2154,SC2034 # The script 'run' sets and reads the variables.

prepare_browser() {
  install_chromium
  [ ! -d browser ] || return 0
  mkdir browser && cp "$here"/{provider,teams,files}.mjs browser && link_npm browser playwright-core@1.66.1 oidc-provider@8.8.1
}

# browse SCRIPT ARGUMENT…
browse() { node "browser/$1.mjs" "$(command -v google-chrome || command -v chromium)" "${@:2}" || fail "'$*' failed in Chromium"; }
browse_as_team() { browse teams "$1" "$server/" "${ports[@]}"; }

# The team 'billing' hasn't started a run yet.
case_teams() {
  local issuer lone
  begin teams
  prepare_browser
  issuer="$(free_ports 1)"
  serve provider.log "$issuer" node browser/provider.mjs "$issuer" "http://127.0.0.1:$front/signin-oidc"
  replica_options=(--Authentication:Schemes:OpenIdConnect:{ClientId=load,ClientSecret=web-secret,RequireHttpsMetadata=false}
    --Authentication:Schemes:OpenIdConnect:Authority="http://127.0.0.1:$issuer")
  restart_replicas :
  launch drone.log "is idle" "${drone[@]}"
  lone=$!
  : >access.log
  browse_as_team start

  restart_replicas :
  await "the hand-over" grep "takes over the run" replica0.log replica1.log
  browse_as_team read
  expect "the runs that the target saw" "$(cut -d '?' -f 2 access.log | sort -u | wc -l)" 1

  replica_options+=(--Teams:billing:Target="$target/moved/")
  restart_replicas :
  browse_as_team delete

  replica_options=()
  restart_replicas :
  browse_as_team token
  kill "$lone" && wait "$lone"
}

case_files() {
  local port dashboard
  begin files
  prepare_browser
  port="$(free_ports 1)"
  mkdir files
  cat >files/load.cs <<CODE
#:sdk Orca.Sdk@$version
var test = LoadTest.Create(args).Target("$target/");
var quantity = test.Parameter("quantity", 1);
test.Scenario("buy", Load.Iterations(3, users: 1).For(minutes: 9), (user, ct) => user.Http.GetAsync("buy/" + quantity, ct));
await test.RunAsync();
CODE
  serve files.log "$port" env -C files orca dashboard --listen "http://127.0.0.1:$port" --token "$ORCA_TOKEN"
  dashboard=$!
  : >access.log
  browse files "http://127.0.0.1:$port/?token=$ORCA_TOKEN"
  expect "the requests" "$(uniq -c access.log | xargs)" "3 GET /buy/7"
  kill "$dashboard" && wait "$dashboard"

  record 2 orca run files/load.cs --server "$server"
  shows "'--server' uploads nothing"
  forbid "the option is called unknown" Unknown "$reports/$name/output.txt"
}
